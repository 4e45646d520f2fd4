package io.quorumlog.status;

import org.jspecify.annotations.Nullable;

/**
 * Where clients reach a member, as host and port, because client libraries want the two apart. An IPv6 address has no
 * brackets here.
 */
public record Endpoint(String host, String port) {
    private static final Endpoint NOWHERE = new Endpoint("", "0");

    /** Parses {@code host:port}. Null or an empty string gives an empty host and port 0. */
    public static Endpoint of(final @Nullable String address) {
        if (address == null || address.isEmpty()) {
            return NOWHERE;
        }
        final int colon = address.lastIndexOf(':');
        final String host = address.substring(0, colon);
        final boolean isBracketed = host.startsWith("[") && host.endsWith("]");
        return new Endpoint(isBracketed ? host.substring(1, host.length() - 1) : host, address.substring(colon + 1));
    }

    /** The form that messages to subscribers have. */
    @Override
    public String toString() {
        return host + ' ' + port;
    }
}
