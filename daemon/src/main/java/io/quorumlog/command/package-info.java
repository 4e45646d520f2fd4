/**
 * What a command handler works with. A handler is a static method that takes the request and the connection's
 * {@link io.quorumlog.command.CommandContext}, and returns an {@link io.quorumlog.command.Outcome}. It answers in one of
 * three ways:
 *
 * <ul>
 *   <li>at once, through {@link io.quorumlog.command.Replies};
 *   <li>after a commit or a confirmed read, through a {@link io.quorumlog.command.Completion};
 *   <li>over time, as an {@link io.quorumlog.command.ActiveCommand} that blocks or streams.
 * </ul>
 *
 * <p>No I/O, clock or threads: everything that a handler needs from the node is in
 * {@link io.quorumlog.command.ReplicatedLog}.
 */
@NullMarked
package io.quorumlog.command;

import org.jspecify.annotations.NullMarked;
