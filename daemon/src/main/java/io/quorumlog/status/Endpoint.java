package io.quorumlog.status;

import io.quorumlog.codec.text.HostPort;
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
        final HostPort parts = HostPort.of(address);
        return new Endpoint(parts.host(), Integer.toString(parts.port()));
    }

    /** The form that messages to subscribers have. */
    @Override
    public String toString() {
        return host + ' ' + port;
    }
}
