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
 * Finds environment variables that look like settings but are not, usually because of a typo. They cause a warning
 * rather than an error, because other software sets variables with the same prefix.
 */
public final class UnknownVariables {
    /**
     * The variables that Kubernetes sets for a service, and Docker for a linked container, whose name starts with
     * {@code quorumlog}. No setting's variable may match this pattern.
     */
    private static final Pattern CONTAINER_VARIABLE = Pattern.compile("QUORUMLOG\\w*?_(?:SERVICE_HOST=|SERVICE_PORT[_=]"
            + "|PORT_\\d+_(?:TCP|UDP|SCTP)[_=]|PORT=(?:tcp|udp|sctp)://|NAME=/|ENV_)");

    /** Variables of the CLI and the scripts, which may share their environment with a node. */
    private static final List<String> CLIENT_VARIABLES = List.of(
            Setting.VARIABLE_PREFIX + "USER",
            Setting.VARIABLE_PREFIX + "PASSWORD",
            Setting.VARIABLE_PREFIX + "TLS",
            Setting.VARIABLE_PREFIX + "CONSOLE_KEY",
            Setting.VARIABLE_PREFIX + "OUTBOX_URL",
            Setting.VARIABLE_PREFIX + "OUTBOX_SCHEMA",
            Setting.VARIABLE_PREFIX + "SERVERS");

    private UnknownVariables() {}

    /**
     * Returns one warning per unknown variable, sorted by name.
     *
     * @param environment as returned by {@link System#getenv()}
     */
    public static List<String> in(final Map<String, String> environment) {
        final List<String> lines = new ArrayList<>();
        new TreeMap<>(environment).forEach((name, value) -> {
            // Comparing the first letter rules out almost all unrelated variables.
            if (name.regionMatches(true, 0, Setting.VARIABLE_PREFIX, 0, 1)
                    && !variables().contains(name)
                    && !CLIENT_VARIABLES.contains(name)) {
                final String meant = meant(name);
                if ((meant != null || hasProductPrefix(name)) && !isContainerVariable(name, value)) {
                    lines.add(ConfigException.echo(name) + " is not a setting and is ignored; "
                            + (meant == null ? "--help lists all settings" : "did you mean " + meant + "?"));
                }
            }
        });
        return lines;
    }

    private static boolean hasProductPrefix(final String name) {
        return name.regionMatches(true, 0, Setting.VARIABLE_PREFIX, 0, Setting.VARIABLE_PREFIX.length() - 1);
    }

    static boolean isContainerVariable(final String name, final String value) {
        return CONTAINER_VARIABLE.matcher(name + "=" + value).lookingAt();
    }

    /** Returns the variable that was probably intended, or null. */
    private static String meant(final String name) {
        final String normalized =
                name.toUpperCase(Locale.ROOT).replace('-', '_').replace('.', '_');
        final int prefix = Setting.VARIABLE_PREFIX.length() - 1;
        if (hasProductPrefix(name) && normalized.length() > prefix + 1) {
            // Match missing or extra words: DATA for DATA_DIR, or HTTP_PORT for HTTP.
            final String words = normalized.substring(prefix) + "_";
            for (final String variable : variables()) {
                final String others = variable.substring(prefix) + "_";
                if (others.contains(words) || words.contains(others)) {
                    return variable;
                }
            }
        }
        return Spelling.closest(normalized, variables());
    }

    private static List<String> variables() {
        return Arrays.stream(Setting.values()).map(Setting::environmentVariable).toList();
    }
}
