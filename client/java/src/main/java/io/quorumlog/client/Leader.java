package io.quorumlog.client;

/**
 * The cluster's leader.
 *
 * @param id the member ID, 1 to 65535.
 * @param clientAddress the {@code host:port} for clients, in the format of {@link QuorumLogClient.Builder#servers}.
 */
public record Leader(int id, String clientAddress) {}
