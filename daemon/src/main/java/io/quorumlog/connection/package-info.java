/**
 * One client's state, and the order of its replies. {@link io.quorumlog.connection.CommandContext} is the connection,
 * and {@link io.quorumlog.connection.NodeContext} is what all connections share. Both reach the member through
 * {@link io.quorumlog.connection.Ports}.
 *
 * <p>{@link io.quorumlog.connection.Admission} decides whether a request may run,
 * {@link io.quorumlog.connection.Prefetch} loads what it needs, and {@link io.quorumlog.connection.PendingReplies}
 * decides when its reply may be sent. A command that blocks or streams continues as an
 * {@link io.quorumlog.connection.ActiveCommand}.
 *
 * <p>A <em>slot</em> is the place of one unanswered request in its connection's queue. A <em>library</em> is a Redis
 * client library, as opposed to the Java client. It looks for a new leader only after a disconnect.
 */
@NullMarked
package io.quorumlog.connection;

import org.jspecify.annotations.NullMarked;
