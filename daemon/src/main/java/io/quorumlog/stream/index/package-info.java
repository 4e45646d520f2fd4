/** A stream's row, and the tree of pointers by which its messages are found in the log. */
@NullMarked
package io.quorumlog.stream.index;

import org.jspecify.annotations.NullMarked;
