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
 */
package io.quorumlog.net;
