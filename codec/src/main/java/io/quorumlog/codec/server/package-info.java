/**
 * The client protocol as a node speaks it: RESP and inline commands, over Agrona buffers, without I/O.
 *
 * <p>A node reads requests with {@link io.quorumlog.codec.server.RequestParser}, which can stop at any byte and hands
 * out a borrowed view, {@link io.quorumlog.codec.server.Request}; it writes replies with
 * {@link io.quorumlog.codec.server.ReplyWriter}. None of the three allocates per request. Every limit is in
 * {@link io.quorumlog.codec.server.RespLimits}. The other end is the client library's.
 *
 * <p>This package deliberately does not know which commands exist, how many arguments they take and what they answer:
 * the daemon's sessions do. The one exception is where an inline command's rest-of-line argument begins
 * (from the command table), because without it a line cannot be cut into arguments.
 */
package io.quorumlog.codec.server;
