package io.quorumlog.auth;

import org.jspecify.annotations.Nullable;

/**
 * What is known about a client before its first request.
 *
 * @param address {@code host:port}, for the node's log
 * @param isLocal whether it connects from a loopback address
 * @param certificateName the user name in its certificate; null without a certificate
 */
public record ClientInfo(
        String address, boolean isLocal, @Nullable String certificateName) {}
