/**
 * MULTI, EXEC and WATCH. {@link io.quorumlog.transaction.Transactions} is the only public class.
 *
 * <p>A {@code Transaction} queues a connection's commands. {@code TransactionCommands} admits its EXEC, and a
 * {@code TransactionRun} runs the usual handlers on a staged batch, within its {@code TransactionLimits}.
 * {@code TransactionReads} loads what an attempt has missed in the cache.
 */
@NullMarked
package io.quorumlog.transaction;

import org.jspecify.annotations.NullMarked;
