/** The commands for exactly-once writers and atomic batches. */
@NullMarked
package io.quorumlog.command.writer;

import org.jspecify.annotations.NullMarked;
