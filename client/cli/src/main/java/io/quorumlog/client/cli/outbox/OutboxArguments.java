package io.quorumlog.client.cli.outbox;

import io.quorumlog.client.cli.session.Arguments;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.codec.text.TimeText;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The values of a subcommand's options. A wrong one causes an {@link IllegalArgumentException}. */
record OutboxArguments(Arguments parsed) {
    private static final String SCHEMA = "--schema";
    private static final List<String> UNITS = List.of("B", "KiB", "MiB", "GiB");
    private static final Pattern SIZE = Pattern.compile("(\\d{1,9})(" + String.join("|", UNITS) + ")");
    private static final String URL_HINT = "; the database's URL belongs in QUORUMLOG_OUTBOX_URL";

    /** An error omits an unexpected argument, which may be a URL with a password. */
    static OutboxArguments parse(final List<byte[]> words) {
        final Arguments parsed;
        try {
            parsed = Arguments.parse(words);
        } catch (CommandFailure e) {
            throw new IllegalArgumentException(e.getMessage() + URL_HINT, e);
        }
        if (parsed.words().size() > 2) {
            throw new IllegalArgumentException("unexpected argument" + URL_HINT);
        }
        return new OutboxArguments(parsed);
    }

    boolean has(final String name) {
        return parsed.has(name);
    }

    /** Every subcommand has this option. */
    Optional<String> schema(final Map<String, String> environment) {
        if (has(SCHEMA)) {
            return parsed.text(SCHEMA);
        }
        return Optional.ofNullable(environment.get("QUORUMLOG_OUTBOX_SCHEMA")).filter(name -> !name.isEmpty());
    }

    /** A unit is required, because 7 in place of 7d would delete the receipts. */
    Optional<Duration> duration(final String name) {
        if (!has(name)) {
            return Optional.empty();
        }
        final String text = parsed.text(name).orElseThrow();
        final Duration duration = TimeText.duration(text);
        if (duration == null) {
            throw new IllegalArgumentException(name + " '" + text + "' must be a time with a unit, such as 30s or 7d");
        }
        return Optional.of(duration);
    }

    Optional<Long> size(final String name) {
        if (!has(name)) {
            return Optional.empty();
        }
        final String text = parsed.text(name).orElseThrow();
        final Matcher size = SIZE.matcher(text);
        if (!size.matches()) {
            throw new IllegalArgumentException(name + " '" + text + "' must be a size such as 500MiB or 2GiB");
        }
        final long unitBytes = 1L << (10 * UNITS.indexOf(size.group(2)));
        return Optional.of(Long.parseLong(size.group(1)) * unitBytes);
    }
}
