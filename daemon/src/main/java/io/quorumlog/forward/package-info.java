/**
 * Takes stream commands to the leader, and repeats them after a failover. {@link io.quorumlog.forward.Forwarding} is the only
 * public class.
 *
 * <p>On the client's node, {@code Forwarder} owns the channel to the leader, and an {@code OriginConnection} keeps one
 * client's unanswered requests. On the leader, {@code RemoteClients} owns a {@code Channel} per member, and a
 * {@code RemoteSession} runs one client's requests.
 */
@NullMarked
package io.quorumlog.forward;

import org.jspecify.annotations.NullMarked;
