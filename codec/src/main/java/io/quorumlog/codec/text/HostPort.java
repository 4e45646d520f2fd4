package io.quorumlog.codec.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A host name or IP address with a port. Names are never resolved here, because their addresses can change while a node
 * runs.
 *
 * @param host without brackets
 * @param port 1 to 65535
 */
@NullMarked
public record HostPort(String host, int port) {
    public static final String EXPECTED =
            "host:port, with a name, an IPv4 address or an IPv6 address in [brackets], and a port from 1 to 65535";

    public static final int MAX_PORT = 65_535;

    /** The longest host name with its final dot, a colon and a port. */
    public static final int MAX_LENGTH = 260;

    private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|[01]?\\d?\\d)";
    private static final String IPV4 = OCTET + "(?:\\." + OCTET + "){3}";
    private static final String IPV6 = "[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*(?:%[!-~&&[^\\[\\]/,]]+)?";
    /** Digits and dots alone are a mistyped IPv4 address, not a name. The JDK would read 10.1 as 10.0.0.1. */
    private static final String NAME = "(?![0-9.]*:)\\w[\\w.-]*";

    private static final Pattern ADDRESS =
            Pattern.compile("(?:(" + IPV4 + "|" + NAME + ")|\\[(" + IPV6 + ")]):0*([1-9]\\d{0,4})");

    private static final Pattern DNS_LENGTHS = Pattern.compile("(?=.{1,253}$)[^.]{1,63}(?:\\.[^.]{1,63})*");
    private static final String GROUPS = "(?:\\p{XDigit}{1,4}(?::\\p{XDigit}{1,4})*)";
    private static final int MAX_ZONE_LENGTH = 63;

    /** Parses an address that a user gives. Returns null if it is invalid, or if no machine can have its host. */
    public static @Nullable HostPort parse(final String text) {
        final HostPort address = split(text);
        return address != null && address.hasPossibleHost() ? address : null;
    }

    /** Whether a log entry or a handshake may hold this text. Only its syntax counts, so that every log stays readable. */
    public static boolean isValid(final String stored) {
        final HostPort address = split(stored);
        return address != null && address.toString().equals(stored);
    }

    /** Splits an address that {@link #isValid is valid}. */
    public static HostPort of(final String stored) {
        final HostPort address = split(stored);
        if (address == null) {
            throw new IllegalArgumentException("'" + stored + "' must be " + EXPECTED);
        }
        return address;
    }

    private static @Nullable HostPort split(final String text) {
        final Matcher parts = ADDRESS.matcher(text);
        if (text.length() > MAX_LENGTH || !parts.matches()) {
            return null;
        }
        final int port = Integer.parseInt(parts.group(3));
        return port > MAX_PORT ? null : new HostPort(parts.group(1) != null ? parts.group(1) : parts.group(2), port);
    }

    private boolean hasPossibleHost() {
        if (!host.contains(":")) {
            return DNS_LENGTHS.matcher(withoutLastDot()).matches();
        }
        final String[] addressAndZone = host.split("%", 2);
        return isIpv6(addressAndZone[0])
                && (addressAndZone.length == 1 || addressAndZone[1].length() <= MAX_ZONE_LENGTH);
    }

    /** It has eight groups, or fewer around one {@code ::}. The JDK's parser is in {@code java.net}, which no codec uses. */
    private static boolean isIpv6(final String address) {
        final String groups = address.replaceFirst("(?<=:)" + IPV4 + "$", "0:0");
        final long count = Stream.of(groups.split(":", -1))
                .filter(group -> !group.isEmpty())
                .count();
        return count == 8 ? groups.matches(GROUPS) : count < 8 && groups.matches(GROUPS + "?::" + GROUPS + "?");
    }

    /** Whether a valid host is an IP address rather than a name. */
    public static boolean isIpLiteral(final String host) {
        return host.contains(":") || host.matches(IPV4);
    }

    /** Compares two addresses as text, ignoring case and a trailing dot. */
    public boolean isSame(final HostPort other) {
        return port == other.port && withoutLastDot().equalsIgnoreCase(other.withoutLastDot());
    }

    /** A trailing dot marks a fully qualified name, which is resolved without the machine's search domains. */
    private String withoutLastDot() {
        return host.endsWith(".") ? host.substring(0, host.length() - 1) : host;
    }

    /** Formats the address as all commands accept it, with an IPv6 address in brackets. */
    @Override
    public String toString() {
        return host.contains(":") ? "[" + host + "]:" + port : host + ":" + port;
    }
}
