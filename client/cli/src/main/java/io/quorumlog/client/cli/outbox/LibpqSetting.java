package io.quorumlog.client.cli.outbox;

import java.util.List;

/**
 * A connection setting as psql would read it. No message quotes its value, which may be part of a password.
 *
 * @param origin tells the user where it is set
 */
record LibpqSetting(String keyword, String value, String origin, boolean isInUrl) {
    static LibpqSetting inUrl(final String keyword, final String value) {
        return new LibpqSetting(keyword, value, "the URL's parameter " + keyword, true);
    }

    boolean is(final String... values) {
        return List.of(values).contains(value);
    }

    /** Returns the choice that the value names. */
    String oneOf(final String... choices) {
        for (final String choice : choices) {
            if (choice.equalsIgnoreCase(value)) {
                return choice;
            }
        }
        throw refusal("must be one of " + String.join(", ", choices));
    }

    IllegalArgumentException refusal(final String reason) {
        return new IllegalArgumentException(origin + " " + reason);
    }

    String ignored(final String advice) {
        return origin + " is ignored; " + advice;
    }
}
