package io.quorumlog.jobs.internal.values;

import java.util.List;
import java.util.regex.Pattern;

/** Masks the credentials in URLs, which HTTP clients and database drivers quote in their errors. */
public final class Credentials {
    /** Each pattern keeps its first group. A failed search never passes the start of the next one, so the time is linear. */
    private static final List<Pattern> PATTERNS = List.of(
            // A password among a JDBC URL's properties. This comes first, because the next pattern stops at an @ in it.
            Pattern.compile("(?i)(;(?:password|pwd)=)[^\\x00-\\x20\">]*[^\\x00-\\x20\">'),.:;\\]]"),
            // A user without a password or with a dummy one, which is often a token. JSON may escape each slash.
            Pattern.compile("(:\\\\?/\\\\?/)[^\\x00-\\x20/:?\"]+(?=(?::(?:[xX]|x-oauth-basic|api_token)?)?@)"),
            // A password, even with an unescaped slash. Digits before a path, a query or a quote are a port.
            Pattern.compile(
                    "(:\\\\?/\\\\?/[^\\x00-\\x20/:?\"\\[]*:)(?![0-9]+\\\\?[/?\"'])(?:[^\\x00-\\x20/]+|[^\\x00-\\x20:]+)(?=@)"),
            // A query's value, without the punctuation after it. Many errors quote only the path, so it needs no
            // scheme. In SQL, a placeholder is followed by a comma or a parenthesis. After a #, other names may be
            // methods.
            Pattern.compile(
                    "([?&](?![,)])[^\\x00-\\x20?&=\"]+=|#[a-z_]*token=)[^\\x00-\\x20&\">]*[^\\x00-\\x20&\">'),.:;\\]]"));

    private Credentials() {}

    /** Call it before a text is cut, because a password is recognized by the {@code @} after it. */
    public static String mask(final String text) {
        String masked = text;
        for (final Pattern pattern : PATTERNS) {
            masked = pattern.matcher(masked).replaceAll("$1***");
        }
        return masked;
    }
}
