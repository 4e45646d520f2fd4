/**
 * Named streams: their rows in the replicated table, and their index in the log. Start with {@code Streams}, which selects one, and
 * {@code StreamOperations}, which changes it.
 *
 * <p>A <em>node</em> here is a node of a stream's index, whose <em>levels</em> are unrelated to feature levels. A
 * <em>snapshot</em> is a copy of the top of that index, from which a reply finds the messages that the stream had at
 * that moment. A <em>pass</em> or <em>sweep</em> is one visit of a background task to all streams, or to all rows of a
 * kind.
 */
@NullMarked
package io.quorumlog.stream;

import org.jspecify.annotations.NullMarked;
