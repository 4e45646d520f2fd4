package io.quorumlog.codec.text;

import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/** Checks the syntax of {@code host:port} without resolving the host. */
@NullMarked
public final class Addresses {
    /** The longest host name with its final dot, a colon and a port. */
    public static final int MAX_LENGTH = 260;

    private static final String OCTET = "(?:25[0-5]|2[0-4]\\d|[01]?\\d?\\d)";
    private static final String IPV4 = OCTET + "(?:\\." + OCTET + "){3}";
    private static final String IPV6 = "\\[[0-9A-Fa-f.]*:[0-9A-Fa-f:.]*(?:%[!-~&&[^\\[\\]/,]]+)?]";
    /** Digits and dots alone are a mistyped IPv4 address, not a name. */
    private static final String NAME = "(?![0-9.]*:)\\w[\\w.-]*";

    private static final Pattern ADDRESS =
            Pattern.compile("(?:" + IPV4 + "|" + IPV6 + "|" + NAME + "):([1-9]\\d{0,4})");
    private static final int MAX_PORT = 65_535;

    private Addresses() {}

    public static boolean isValid(final String address) {
        if (address.length() > MAX_LENGTH) {
            return false;
        }
        final Matcher matcher = ADDRESS.matcher(address);
        return matcher.matches() && Integer.parseInt(matcher.group(1)) <= MAX_PORT;
    }
}
