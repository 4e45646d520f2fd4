package io.quorumlog.client.cli.cluster;

import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Writes words of the POSIX shell, and reads assignments without running a shell. */
final class ShellSyntax {
    private static final Pattern SEPARATOR = Pattern.compile("[ \t\n]+|#[^\n]*");
    private static final Pattern NAME = Pattern.compile("([A-Za-z_]\\w*)=");
    /** A literal part of a word: in single quotes, in double quotes, escaped, or plain. */
    private static final Pattern PART =
            Pattern.compile("'([^']*)'|\"([^\"$`\\\\]*)\"|\\\\([^\n])|([^\\s'\"\\\\$`;&|<>()]+)");

    private ShellSyntax() {}

    static String quote(String value) {
        return "'" + value.replace("'", "'\\''") + "'";
    }

    /**
     * Parses comments and assignments of literal values.
     *
     * @throws IllegalArgumentException if the script contains anything else
     */
    static Map<String, String> parseAssignments(String script) {
        Map<String, String> values = new HashMap<>();
        Matcher matcher = SEPARATOR.matcher(script);
        while (matcher.regionStart() < script.length()) {
            if (isAt(matcher, SEPARATOR)) {
                advance(matcher);
            } else if (isAt(matcher, NAME)) {
                String name = matcher.group(1);
                advance(matcher);
                values.put(name, word(matcher));
            } else {
                throw new IllegalArgumentException("expected an assignment at offset " + matcher.regionStart());
            }
        }
        return values;
    }

    private static String word(Matcher matcher) {
        StringBuilder word = new StringBuilder();
        while (isAt(matcher, PART)) {
            for (int group = 1; group <= matcher.groupCount(); group++) {
                if (matcher.group(group) != null) {
                    word.append(matcher.group(group));
                }
            }
            advance(matcher);
        }
        return word.toString();
    }

    private static boolean isAt(Matcher matcher, Pattern pattern) {
        return matcher.usePattern(pattern).lookingAt();
    }

    private static void advance(Matcher matcher) {
        matcher.region(matcher.end(), matcher.regionEnd());
    }
}
