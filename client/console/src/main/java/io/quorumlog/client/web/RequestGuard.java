package io.quorumlog.client.web;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Decides which requests are answered. Other users and machines may reach the console, and so may a page of another site
 * that is open in the same browser. None of them must read or change anything.
 *
 * <ul>
 *   <li>{@code Host} must be a name of ours. A foreign name that was made to lead to this machine is none.
 *   <li>{@code Origin}, where it is sent, must be that same host. A POST must send it.
 *   <li>A POST needs the token, which only a page of ours can have read: no answer allows another origin to read it.
 *   <li>Everything but the page's own files needs the access key.
 *   <li>What {@code Sec-Fetch-Site} says comes from another site is refused, but for a link to the page itself.
 * </ul>
 */
final class RequestGuard {
    private static final Set<String> LOCAL_NAMES = Set.of("localhost", "127.0.0.1", "[::1]");
    private static final Pattern IPV6 =
            Pattern.compile("\\[?(\\p{XDigit}*:\\p{XDigit}*:[\\p{XDigit}:.]*)(?:%[^\\]]*)?(?:\\](?::\\d+)?)?");
    private static final int TOKEN_BYTES = 16;

    private final Set<String> names;
    private final int port;
    private final String token = randomText();
    private final String key;

    /**
     * @param allowedNames by which the console may be called, beside those of this machine.
     * @param key the access key.
     */
    RequestGuard(Collection<String> allowedNames, int port, String key) {
        this.names = Stream.concat(LOCAL_NAMES.stream(), allowedNames.stream())
                .map(RequestGuard::name)
                .collect(Collectors.toUnmodifiableSet());
        this.port = port;
        this.key = key;
    }

    /** 128 random bits as 32 hexadecimal digits. */
    static String randomText() {
        byte[] random = new byte[TOKEN_BYTES];
        new SecureRandom().nextBytes(random);
        return HexFormat.of().formatHex(random);
    }

    /** What a POST must have. */
    String token() {
        return token;
    }

    void check(Request request) throws Refusal {
        String host = request.header("Host");
        if (host == null || !names.contains(name(host))) {
            throw new Refusal(
                    421,
                    "this console only accepts requests for localhost:" + port
                            + "; add a host name with --allow-host NAME");
        }
        boolean isPost = request.method().equals("POST");
        if ((isPost || request.hasHeader("Origin")) && !isOrigin(request.header("Origin"), host)) {
            throw new Refusal(403, "refused: the request does not come from the console's page");
        }
        if (isForeign(request)) {
            throw new Refusal(403, "refused: the request comes from another site");
        }
        if (!PageFiles.isName(request.path()) && !isSame(key, request.header("X-Quorumlog-Key"))) {
            throw new Refusal(
                    403,
                    "refused: the access key is missing or wrong; open the full URL that the console printed at its start");
        }
        if (isPost && !isSame(token, request.header("X-Quorumlog-Token"))) {
            throw new Refusal(403, "refused: the console was restarted; reload the page");
        }
    }

    /** A link on another site may lead to the page: it can't be framed, and another site sees nothing of it. */
    private static boolean isForeign(Request request) {
        String site = request.header("Sec-Fetch-Site");
        boolean isLink = request.path().equals("/") && "navigate".equals(request.header("Sec-Fetch-Mode"));
        return request.hasHeader("Sec-Fetch-Site") && !"same-origin".equals(site) && !"none".equals(site) && !isLink;
    }

    /** The scheme is not compared: a proxy in front may speak TLS. */
    private static boolean isOrigin(String origin, String host) {
        return origin != null
                && (origin.equalsIgnoreCase("http://" + host) || origin.equalsIgnoreCase("https://" + host));
    }

    /** Without the port, for {@code ssh -L} gives another one. */
    private static String name(String host) {
        Matcher ipv6 = IPV6.matcher(host);
        if (ipv6.matches()) {
            try {
                // Browsers shorten an address, and Java does not. Text in brackets is never looked up.
                return "[" + InetAddress.getByName("[" + ipv6.group(1) + "]").getHostAddress() + "]";
            } catch (UnknownHostException e) {
                return host;
            }
        }
        int end = host.indexOf(':');
        return (end <= 0 ? host : host.substring(0, end)).toLowerCase(Locale.ROOT);
    }

    /** Takes as long whatever the first wrong character is. */
    private static boolean isSame(String wanted, String given) {
        return given != null
                && MessageDigest.isEqual(
                        wanted.getBytes(StandardCharsets.UTF_8), given.getBytes(StandardCharsets.UTF_8));
    }
}
