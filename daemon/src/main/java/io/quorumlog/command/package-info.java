/**
 * The request pipeline's vocabulary. A {@link io.quorumlog.command.Handler} reads its arguments with an
 * {@link io.quorumlog.command.ArgumentCursor}, and returns a {@link io.quorumlog.command.Result}.
 * {@link io.quorumlog.command.Admission} decides whether it may run, and {@link io.quorumlog.command.PendingReplies} when
 * its reply may be sent. A command that blocks or streams continues as an {@link io.quorumlog.command.ActiveCommand}.
 *
 * <p>No I/O, clock or threads: everything that a handler needs from the node is in
 * {@link io.quorumlog.command.NodeContext}.
 */
@NullMarked
package io.quorumlog.command;

import org.jspecify.annotations.NullMarked;
