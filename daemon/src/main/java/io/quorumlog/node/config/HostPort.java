package io.quorumlog.node.config;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Locale;

/**
 * A host name or IP address with a port, as configured. Names are not resolved here, because their addresses can change
 * while the node runs.
 *
 * @param host without brackets
 * @param port 1 to 65535
 */
public record HostPort(String host, int port) {
    private static final int MAX_NAME_LENGTH = 253;
    private static final int MAX_LABEL_LENGTH = 63;
    private static final int MAX_ZONE_LENGTH = 63;
    /** The characters that delimit addresses in settings and replies. */
    private static final String SEPARATORS = "[]/,";

    /** Formats the address as all commands accept it, with an IPv6 address in brackets. */
    @Override
    public String toString() {
        return host.indexOf(':') >= 0 ? "[" + host + "]:" + port : host + ":" + port;
    }

    /** Compares two addresses as text, ignoring case and a trailing dot. Does not resolve names. */
    boolean isSame(final HostPort other) {
        return port == other.port
                && withoutLastDot(host)
                        .toLowerCase(Locale.ROOT)
                        .equals(withoutLastDot(other.host).toLowerCase(Locale.ROOT));
    }

    /** Removes the optional brackets around an IPv6 address. */
    static String withoutBrackets(final String host) {
        final boolean isBracketed = host.startsWith("[") && host.endsWith("]") && host.indexOf(':') > 0;
        return isBracketed ? host.substring(1, host.length() - 1) : host;
    }

    /** Whether the host is a valid IPv4 or IPv6 address, or a name that DNS or a container engine accepts. */
    static boolean isHost(final String host) {
        return host.indexOf(':') >= 0 ? isIpv6(host) : looksNumeric(host) ? isIpv4(host) : isName(host);
    }

    /** Whether the host is an IP literal rather than a name. */
    public static boolean isIpLiteral(final String host) {
        return host.indexOf(':') >= 0 || looksNumeric(host);
    }

    private static boolean isIpv6(final String host) {
        final int zone = host.indexOf('%');
        final String address = zone < 0 ? host : host.substring(0, zone);
        for (int i = 0; i < address.length(); i++) {
            final char c = address.charAt(i);
            if (Character.digit(c, 16) < 0 && c != ':' && c != '.' || c > 'f') {
                return false;
            }
        }
        if (zone >= 0 && !isZone(host.substring(zone + 1))) {
            return false;
        }
        try {
            // The JDK never resolves a string that contains a colon as a name.
            InetAddress.getByName(address);
            return true;
        } catch (final UnknownHostException notAnAddress) {
            return false;
        }
    }

    /** A host of only digits and dots must be a full IPv4 address. The JDK would read {@code 10.1} as 10.0.0.1. */
    private static boolean looksNumeric(final String host) {
        for (int i = 0; i < host.length(); i++) {
            if (!WholeNumber.isDigit(host.charAt(i)) && host.charAt(i) != '.') {
                return false;
            }
        }
        return true;
    }

    private static boolean isIpv4(final String host) {
        final String[] parts = host.split("\\.", -1);
        for (final String part : parts) {
            if (part.isEmpty() || part.length() > 3 || WholeNumber.parse(part) > 255) {
                return false;
            }
        }
        return parts.length == 4;
    }

    /** Validates an IPv6 zone: an interface number, or an interface name, which may contain almost any character. */
    private static boolean isZone(final String zone) {
        for (int i = 0; i < zone.length(); i++) {
            final char c = zone.charAt(i);
            if (c <= ' ' || c > '~' || SEPARATORS.indexOf(c) >= 0) {
                return false;
            }
        }
        return !zone.isEmpty() && zone.length() <= MAX_ZONE_LENGTH;
    }

    private static boolean isName(final String host) {
        final String name = withoutLastDot(host);
        if (name.length() > MAX_NAME_LENGTH || name.startsWith("-")) {
            return false;
        }
        for (final String label : name.split("\\.", -1)) {
            if (!isLabel(label)) {
                return false;
            }
        }
        return true;
    }

    /** A trailing dot marks a fully qualified name, which is resolved without the machine's search domains. */
    private static String withoutLastDot(final String host) {
        return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }

    private static boolean isLabel(final String label) {
        for (int i = 0; i < label.length(); i++) {
            final char c = label.charAt(i);
            final boolean isLetter = c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z';
            if (!isLetter && !WholeNumber.isDigit(c) && c != '-' && c != '_') {
                return false;
            }
        }
        return !label.isEmpty() && label.length() <= MAX_LABEL_LENGTH;
    }
}
