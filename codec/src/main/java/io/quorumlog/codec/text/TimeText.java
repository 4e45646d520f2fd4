package io.quorumlog.codec.text;

import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Parses the times that people give on a command line. */
@NullMarked
public final class TimeText {
    public static final String EXPECTED = "a duration such as 10m or 1h30m, or a time such as 2026-12-24T18:00:00Z";

    private static final Pattern DURATION = Pattern.compile("(?:[0-9]{1,9}(?:ms|s|m|h|d)){1,5}");
    private static final Pattern DURATION_PART = Pattern.compile("([0-9]+)(ms|s|m|h|d)");

    private TimeText() {}

    /** A duration counts back from now. Returns null if the text is invalid. */
    public static @Nullable Instant parse(final String value, final Instant now) {
        final Duration duration = duration(value);
        if (duration != null) {
            return now.minus(duration);
        }
        try {
            return OffsetDateTime.parse(value).toInstant();
        } catch (DateTimeException e) {
            return null;
        }
    }

    /** Returns null unless the text is a duration with units, such as 1h30m. */
    public static @Nullable Duration duration(final String value) {
        if (!DURATION.matcher(value).matches()) {
            return null;
        }
        Duration sum = Duration.ZERO;
        for (Matcher part = DURATION_PART.matcher(value); part.find(); ) {
            sum = sum.plus(unit(part.group(2)).multipliedBy(Long.parseLong(part.group(1))));
        }
        return sum;
    }

    private static Duration unit(final String name) {
        return switch (name) {
            case "ms" -> Duration.ofMillis(1);
            case "s" -> Duration.ofSeconds(1);
            case "m" -> Duration.ofMinutes(1);
            case "h" -> Duration.ofHours(1);
            default -> Duration.ofDays(1);
        };
    }
}
