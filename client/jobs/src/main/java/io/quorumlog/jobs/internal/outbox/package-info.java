/** The outbox's tables, and the transfer of their rows to the cluster. Start with {@code OutboxTransfer}. */
@NullMarked
package io.quorumlog.jobs.internal.outbox;

import org.jspecify.annotations.NullMarked;
