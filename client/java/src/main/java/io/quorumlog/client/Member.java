package io.quorumlog.client;

/**
 * A member of the cluster, as reported by one node.
 *
 * @param id the member ID, 1 to 65535.
 * @param peerAddress the {@code host:port} for peer connections.
 * @param clientAddress the {@code host:port} for clients.
 * @param role the Raft role according to the reporting node, such as {@code leader}, {@code follower} or
 *     {@code learner}.
 */
public record Member(int id, String peerAddress, String clientAddress, String role) {}
