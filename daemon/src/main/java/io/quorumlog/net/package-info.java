/**
 * The event loop, the listening ports and the HTTP port. Only this package, its sub-packages and the store, which opens
 * files, use {@code java.nio.channels}.
 *
 * <p>Start with {@link io.quorumlog.net.EventLoop}, whose {@code doCycle} defines the order of all work. Package
 * {@code net.client} passes client input to the sessions, {@code net.peer} passes peer messages to the replica, and
 * {@code net.io} has the buffers, limits and transports that both use.
 *
 * <p>Memory is bounded whatever clients and peers do: bytes that do not fit stay in the kernel's buffers and at the
 * sender. An error on one connection closes that connection and affects no other.
 *
 * <p>{@code NetLimits}, {@code RespLimits}, {@code RequestLimits} and {@code RaftLimits} define the bounds, each with
 * its reason. {@code NetMemory} divides the memory for socket buffers, and {@code ClientHeap} the heap for connections.
 * The table's pages and large messages are outside both ({@code NativeMemory}), and {@code TableMemory} shrinks the
 * clients' budgets as the table grows.
 */
package io.quorumlog.net;
