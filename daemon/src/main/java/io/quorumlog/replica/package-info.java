/**
 * The whole node without its sockets and its disk: joins the core, the log and the clients' sessions. The simulation
 * runs these production classes and no model of them, so nothing here touches a file, a socket, a thread, a clock or a
 * logger. The world comes in as method calls and goes out through {@link io.quorumlog.membership.PeerTransport},
 * {@link io.quorumlog.request.ReplyOutput}, {@link io.quorumlog.log.format.RecordStream} and
 * {@link io.quorumlog.replica.ReplicaEnvironment}.
 */
package io.quorumlog.replica;
