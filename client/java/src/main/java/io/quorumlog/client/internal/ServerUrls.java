package io.quorumlog.client.internal;

import java.net.URL;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;

/**
 * A list of servers in which each may be a Redis URL.
 *
 * @param addresses the same list as {@code host:port,…}.
 * @param hasTls whether the URLs start with {@code rediss://}.
 */
@NullMarked
public record ServerUrls(String addresses, boolean hasTls) {
    private static final Pattern URL =
            Pattern.compile("(?i)redis(s?)://(\\[[^\\]@]*\\]|[^\\[:/@?]+)(:[0-9]+)?(?:/([0-9]*))?");
    private static final String DEFAULT_PORT = ":6379";

    /** Throws an IllegalArgumentException, which repeats no password, if the list is invalid. */
    public static ServerUrls parse(final String text) {
        final List<String> addresses = new ArrayList<>();
        final Set<Boolean> schemes = new HashSet<>();
        for (final String server : text.split(",", -1)) {
            final Matcher url = URL.matcher(server.strip());
            if (!url.matches()) {
                addresses.add(server);
                continue;
            }
            if (url.group(4) != null && !url.group(4).matches("0*")) {
                throw new IllegalArgumentException("names a database, but there is only database 0");
            }
            schemes.add(!url.group(1).isEmpty());
            addresses.add(url.group(2) + Objects.requireNonNullElse(url.group(3), DEFAULT_PORT));
        }
        if (schemes.size() > 1) {
            throw new IllegalArgumentException("mixes redis:// and rediss://; use one of them for all servers");
        }
        final String list = String.join(",", addresses);
        ServerAddress.parseList(list);
        return new ServerUrls(list, schemes.contains(true));
    }
}
