package io.quorumlog.client.internal;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Where a node listens for clients: a name or an address, and a port. Printed as it is parsed, IPv6 in brackets, so
 * that every address in a reply can be given to {@code --servers}.
 *
 * <p>It does not use the nodes' parser, because this library needs only the JDK.
 */
public record ServerAddress(String host, int port) {
    private static final int MAX_PORT = 65535;

    /**
     * Parses {@code host:port}, {@code 1.2.3.4:port} or {@code [v6]:port}.
     *
     * @throws IllegalArgumentException that names the text and what is allowed.
     */
    public static ServerAddress parse(String text) {
        refuseCredentials(text);
        int colon = text.lastIndexOf(':');
        if (colon <= 0) {
            throw refused(text);
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
            if (host.indexOf(':') < 0) {
                throw refused(text);
            }
        } else if (host.indexOf(':') >= 0) {
            throw refused(text);
        }
        if (host.isBlank() || host.chars().anyMatch(c -> c <= ' ' || c == '[' || c == ']' || c == '/')) {
            throw refused(text);
        }
        return new ServerAddress(host, port(text, text.substring(colon + 1)));
    }

    /** Parses a list separated by commas; at least one. */
    public static List<ServerAddress> parseList(String text) {
        refuseCredentials(text); // before the split, because a password may contain a comma
        List<ServerAddress> servers = new ArrayList<>();
        for (String server : text.split(",", -1)) {
            servers.add(parse(server.strip()));
        }
        return servers;
    }

    /** As in {@code redis://user:password@host} or {@code host,password=…}. The message repeats none of the text. */
    private static void refuseCredentials(String text) {
        if (text.indexOf('@') >= 0
                || text.toLowerCase(Locale.ROOT).matches("(?s).*(pass|pwd|auth|secret)\\w*\\s*=.*")) {
            throw new IllegalArgumentException(
                    "(not shown): an address must be host:port, without a user or a password;"
                            + " give those separately");
        }
    }

    /** Whether the host is an IP address, which needs no lookup. */
    public boolean isLiteral() {
        return host.indexOf(':') >= 0 || host.chars().allMatch(c -> c == '.' || (c >= '0' && c <= '9'));
    }

    @Override
    public String toString() {
        return (host.indexOf(':') >= 0 ? "[" + host + "]" : host) + ":" + port;
    }

    private static int port(String text, String digits) {
        if (digits.isEmpty() || digits.length() > 5 || !digits.chars().allMatch(c -> c >= '0' && c <= '9')) {
            throw refused(text);
        }
        int port = Integer.parseInt(digits);
        if (port < 1 || port > MAX_PORT) {
            throw refused(text);
        }
        return port;
    }

    private static IllegalArgumentException refused(String text) {
        // Whatever follows a port may be a password.
        return new IllegalArgumentException("'" + text.replaceFirst("(?s)^([^:\\[]+:[0-9]+[:/?]).*[^0-9:].*", "$1***")
                + "': expected host:port or [IPv6]:port, port 1 to " + MAX_PORT);
    }
}
