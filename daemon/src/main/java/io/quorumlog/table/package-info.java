/**
 * The replicated table: a sorted in-memory map whose changes and checkpoints are log entries.
 * Start with {@code ReplicatedTable}, and then read {@code Checkpointer}.
 */
@NullMarked
package io.quorumlog.table;

import org.jspecify.annotations.NullMarked;
