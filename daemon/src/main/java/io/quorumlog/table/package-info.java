/**
 * The replicated table: a sorted in-memory map whose changes and checkpoints are log entries.
 * Start with {@code ReplicatedTable}, and then read {@code Checkpointer}.
 *
 * <p>A <em>row</em> is a key and its value. A <em>batch</em> consists of consecutive entries that are committed
 * together or not at all. The leader's <em>open</em> batch still takes changes ({@code Proposer}). A transaction's
 * <em>staged</em> batch is only in memory, and can be discarded ({@code StagedBatch}).
 */
@NullMarked
package io.quorumlog.table;

import org.jspecify.annotations.NullMarked;
