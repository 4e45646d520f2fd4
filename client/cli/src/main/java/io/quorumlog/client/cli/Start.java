package io.quorumlog.client.cli;

import io.quorumlog.client.QuorumLogClient;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Where read or tail starts: at an index, at a time, or a number of entries before the end.
 *
 * @param time null unless it starts at a time.
 * @param lastEntries how many entries before the end it starts; -1 if it starts elsewhere.
 */
record Start(long index, Instant time, long lastEntries) {
    static final String SINCE = "--since";
    static final String LAST = "--last";

    private static final Pattern DURATION = Pattern.compile("(?:[0-9]{1,9}(?:ms|s|m|h|d)){1,5}");
    private static final Pattern DURATION_PART = Pattern.compile("([0-9]+)(ms|s|m|h|d)");

    static Start at(long index) {
        return new Start(index, null, -1);
    }

    /** Parses an index, {@code @ms} or {@code $}; null if the word is none of them. */
    static Start ofWord(String word) {
        if (word.equals("$")) {
            return new Start(0, null, 0);
        }
        boolean isTime = word.startsWith("@");
        long number = CommandRunner.number(isTime ? word.substring(1) : word);
        if (number < 0) {
            return null;
        }
        return isTime ? new Start(0, Instant.ofEpochMilli(number), -1) : at(number);
    }

    /** Removes {@code --since} or {@code --last} and its value from the words; null if neither is there. */
    static Start takeOption(List<String> words) {
        Start start = null;
        for (int i = 0; i < words.size(); i++) {
            String option = words.get(i);
            if (!option.equals(SINCE) && !option.equals(LAST)) {
                continue;
            }
            if (start != null) {
                throw onlyOne();
            }
            String value = i + 1 < words.size() ? words.remove(i + 1) : "";
            words.remove(i--);
            start = option.equals(SINCE) ? new Start(0, time(value, Instant.now()), -1) : last(value);
        }
        return start;
    }

    static CommandRunner.CommandFailure onlyOne() {
        return new CommandRunner.CommandFailure("give only one of FROM, --since and --last");
    }

    private static Start last(String value) {
        long count = CommandRunner.number(value);
        if (count < 0) {
            throw new CommandRunner.CommandFailure("--last '" + value + "': a number of entries expected");
        }
        return new Start(0, null, count);
    }

    static Instant time(String value, Instant now) {
        if (DURATION.matcher(value).matches()) {
            Instant time = now;
            for (Matcher part = DURATION_PART.matcher(value); part.find(); ) {
                time = time.minus(unit(part.group(2)).multipliedBy(Long.parseLong(part.group(1))));
            }
            return time;
        }
        try {
            return OffsetDateTime.parse(value).toInstant();
        } catch (DateTimeException e) {
            throw new CommandRunner.CommandFailure("--since '" + value
                    + "': expected a duration such as 10m or 1h30m, or a time such as 2026-12-24T18:00:00Z");
        }
    }

    private static Duration unit(String name) {
        return switch (name) {
            case "ms" -> Duration.ofMillis(1);
            case "s" -> Duration.ofSeconds(1);
            case "m" -> Duration.ofMinutes(1);
            case "h" -> Duration.ofHours(1);
            default -> Duration.ofDays(1);
        };
    }

    /** The index to read from; only if there is no time. */
    long resolve(QuorumLogClient client) {
        return lastEntries < 0 ? index : LastEntries.firstIndex(client, lastEntries);
    }
}
