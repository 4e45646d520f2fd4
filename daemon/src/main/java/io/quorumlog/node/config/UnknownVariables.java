package io.quorumlog.node.config;

import io.quorumlog.codec.text.Spelling;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Pattern;

/**
 * Variables of the environment that were meant as settings, it seems, but that nobody reads: mistyped ones above all.
 * They are told and not refused, because others set variables that begin alike.
 */
public final class UnknownVariables {
    /**
     * What Kubernetes sets for each service, and a link of Docker for each container, whose name begins with
     * {@code quorumlog}. No setting's variable may have this form.
     */
    private static final Pattern OF_OTHER_CONTAINER = Pattern.compile("QUORUMLOG\\w*?_(?:SERVICE_HOST=|SERVICE_PORT[_=]"
            + "|PORT_\\d+_(?:TCP|UDP|SCTP)[_=]|PORT=(?:tcp|udp|sctp)://|NAME=/|ENV_)");

    /** Of the text client and the scripts, which may share their environment with a node. */
    private static final List<String> OF_CLIENTS = List.of(
            Setting.VARIABLE_PREFIX + "USER",
            Setting.VARIABLE_PREFIX + "PASSWORD",
            Setting.VARIABLE_PREFIX + "TLS",
            Setting.VARIABLE_PREFIX + "SERVERS");

    private UnknownVariables() {}

    /**
     * A line for each, by name.
     *
     * @param environment as of {@link System#getenv()}
     */
    public static List<String> in(final Map<String, String> environment) {
        final List<String> lines = new ArrayList<>();
        new TreeMap<>(environment).forEach((name, value) -> {
            // Hardly any other variable begins like ours.
            if (name.regionMatches(true, 0, Setting.VARIABLE_PREFIX, 0, 1)
                    && !variables().contains(name)
                    && !OF_CLIENTS.contains(name)) {
                final String meant = meant(name);
                if ((meant != null || isLikeOurs(name)) && !isOfOtherContainer(name, value)) {
                    lines.add(ConfigException.echo(name) + " is no setting, and changes nothing; "
                            + (meant == null ? "--help lists all settings" : "did you mean " + meant + "?"));
                }
            }
        });
        return lines;
    }

    private static boolean isLikeOurs(final String name) {
        return name.regionMatches(true, 0, Setting.VARIABLE_PREFIX, 0, Setting.VARIABLE_PREFIX.length() - 1);
    }

    static boolean isOfOtherContainer(final String name, final String value) {
        return OF_OTHER_CONTAINER.matcher(name + "=" + value).lookingAt();
    }

    /** The setting that was probably meant; null if there is none. */
    private static String meant(final String name) {
        final String usual = name.toUpperCase(Locale.ROOT).replace('-', '_').replace('.', '_');
        final int prefix = Setting.VARIABLE_PREFIX.length() - 1;
        if (isLikeOurs(name) && usual.length() > prefix + 1) {
            // Too little or too much was written: DATA for DATA_DIR, HTTP_PORT for HTTP.
            final String words = usual.substring(prefix) + "_";
            for (final String variable : variables()) {
                final String others = variable.substring(prefix) + "_";
                if (others.contains(words) || words.contains(others)) {
                    return variable;
                }
            }
        }
        return Spelling.closest(usual, variables());
    }

    private static List<String> variables() {
        return Arrays.stream(Setting.values()).map(Setting::environmentVariable).toList();
    }
}
