package io.quorumlog.session;

/**
 * Where a client comes from, and what its connection has shown before the first request.
 *
 * @param address {@code host:port}, for the node's log
 * @param isLocal whether it is on this machine, by a loopback address
 * @param certificateName the user name in its certificate; null if it has shown none
 */
public record Visitor(String address, boolean isLocal, String certificateName) {}
