/**
 * The request pipeline's vocabulary. A {@link io.quorumlog.request.Handler} reads its arguments with an
 * {@link io.quorumlog.request.ArgumentCursor}, and returns a {@link io.quorumlog.request.Result}.
 * {@link io.quorumlog.connection.Admission} decides whether it may run, and {@link io.quorumlog.connection.PendingReplies} when
 * its reply may be sent. A command that blocks or streams continues as an {@link io.quorumlog.connection.ActiveCommand}.
 *
 * <p>No I/O, clock or threads: everything that a handler needs from the node is in
 * {@link io.quorumlog.connection.NodeContext}.
 */
@NullMarked
package io.quorumlog.command;

import org.jspecify.annotations.NullMarked;
