package io.quorumlog.codec.text;

import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Parses the durations and times that people write in settings, in commands and on a command line. */
@NullMarked
public final class TimeText {
    public static final String EXPECTED = "a duration such as 10m or 1h30m, or a time such as 2026-12-24T18:00:00Z";

    private static final Pattern PART = Pattern.compile("\\G([0-9]{1,19}(?:\\.[0-9]{1,9})?) ?([A-Za-z]+) ?");

    /** Leaves room to add a Unix time without an overflow. */
    private static final long MAX_MS = Long.MAX_VALUE / 2;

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

    /**
     * Returns null unless the text is a duration with units, such as {@code 1h30m} or {@code 1.5s}. It is rounded up to
     * whole milliseconds, because 0 often turns a feature off.
     */
    public static @Nullable Duration duration(final String value) {
        final Matcher part = PART.matcher(value);
        BigDecimal ms = BigDecimal.ZERO;
        int end = 0;
        while (part.find()) {
            final long unitMs = unitMs(part.group(2));
            if (unitMs == 0) {
                return null;
            }
            ms = ms.add(new BigDecimal(part.group(1)).multiply(BigDecimal.valueOf(unitMs)));
            end = part.end();
        }
        if (end == 0 || end < value.length() || ms.compareTo(BigDecimal.valueOf(MAX_MS)) > 0) {
            return null;
        }
        return Duration.ofMillis(ms.setScale(0, RoundingMode.CEILING).longValueExact());
    }

    /** Returns 0 for an unknown unit. */
    private static long unitMs(final String unit) {
        return switch (unit.toLowerCase(Locale.ROOT)) {
            case "ms" -> 1;
            case "s" -> 1_000;
            // "1M" may mean one month. As a retention of one minute, it would delete nearly the whole log.
            case "m", "min" -> unit.equals("M") ? 0 : 60_000;
            case "h" -> 3_600_000;
            case "d" -> 86_400_000;
            case "w" -> 604_800_000;
            default -> 0;
        };
    }
}
