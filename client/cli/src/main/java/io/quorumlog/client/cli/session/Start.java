package io.quorumlog.client.cli.session;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.cli.text.CommandFailure;
import io.quorumlog.client.cli.text.Words;
import io.quorumlog.codec.text.TimeText;
import java.time.Instant;
import java.util.Optional;

/**
 * Where read or tail starts: at an index, at a time, or a number of entries before the end.
 *
 * @param time null unless it starts at a time.
 * @param lastEntries how many entries before the end it starts; -1 if it starts elsewhere.
 */
public record Start(long index, Instant time, long lastEntries) {
    public static final String SKIP_TRIMMED = "--skip-trimmed";

    public static Start at(long index) {
        return new Start(index, null, -1);
    }

    /** Parses an index, {@code @ms} or {@code $}; null if the word is none of them. */
    public static Start ofWord(String word) {
        if (word.equals("$")) {
            return new Start(0, null, 0);
        }
        boolean isTime = word.startsWith("@");
        long number = Words.number(isTime ? word.substring(1) : word);
        if (number < 0) {
            return null;
        }
        return isTime ? new Start(0, Instant.ofEpochMilli(number), -1) : at(number);
    }

    /** Reads {@code --since} or {@code --last}; null if neither is there. */
    public static Start ofOptions(Arguments arguments) {
        Optional<String> since = arguments.text("--since");
        Optional<String> last = arguments.text("--last");
        if (since.isPresent() && last.isPresent()) {
            throw onlyOne();
        }
        if (since.isPresent()) {
            return new Start(0, time(since.get(), Instant.now()), -1);
        }
        return last.isPresent() ? last(last.get()) : null;
    }

    public static CommandFailure onlyOne() {
        return new CommandFailure("give only one of FROM, --since and --last");
    }

    private static Start last(String value) {
        long count = Words.number(value);
        if (count < 0) {
            throw new CommandFailure("--last '" + value + "': a number of entries expected");
        }
        return new Start(0, null, count);
    }

    public static Instant time(String value, Instant now) {
        Instant time = TimeText.parse(value, now);
        if (time == null) {
            throw new CommandFailure("--since '" + value + "': expected " + TimeText.EXPECTED);
        }
        return time;
    }

    /** The index to read from; only if there is no time. */
    public long resolve(QuorumLogClient client, Freshness freshness) {
        return lastEntries < 0 ? index : LastEntries.firstIndex(client, lastEntries, freshness);
    }
}
