/**
 * A stream's row, and the tree of pointers by which its messages are found in the log.
 * Start with {@code StreamRow}, and then read {@code StreamTree}.
 */
@NullMarked
package io.quorumlog.stream.index;

import org.jspecify.annotations.NullMarked;
