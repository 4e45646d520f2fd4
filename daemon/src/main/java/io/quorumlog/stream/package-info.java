/**
 * Named streams: their rows in the replicated table, and their index in the log. Start with {@code Streams}, which selects one, and
 * {@code StreamOperations}, which changes it.
 */
@NullMarked
package io.quorumlog.stream;

import org.jspecify.annotations.NullMarked;
