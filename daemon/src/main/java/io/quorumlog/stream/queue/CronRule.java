package io.quorumlog.stream.queue;

import static io.quorumlog.codec.text.RuleText.quote;

import java.time.Instant;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.Month;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.time.temporal.ChronoUnit;
import java.time.zone.ZoneOffsetTransition;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;

/**
 * Five cron fields and a time zone. A time that daylight saving skips runs at the end of the gap, and one that it repeats runs the
 * first time. A rule for all 24 hours runs whenever the clock shows its minute.
 *
 * <p>No library evaluates the rules, because cron-utils skips runs at daylight saving changes.
 */
final class CronRule implements Recurrence {
    /** The bit of L among the days of the month. */
    private static final int LAST_DAY = 0;

    private static final int SUNDAY = 7;

    private enum Field {
        MINUTE("minute", 0, 59, ""),
        HOUR("hour", 0, 23, ""),
        DAY("day of the month", 1, 31, ""),
        MONTH("month", 1, 12, "JAN FEB MAR APR MAY JUN JUL AUG SEP OCT NOV DEC"),
        WEEKDAY("day of the week", 0, SUNDAY, "SUN MON TUE WED THU FRI SAT");

        private final String label;
        private final int min;
        private final int max;
        private final String names;

        Field(final String label, final int min, final int max, final String names) {
            this.label = label;
            this.min = min;
            this.max = max;
            this.names = names;
        }

        /** Returns a bit for each value. */
        long parse(final String text) {
            if (text.equals("?") && (this == DAY || this == WEEKDAY)) {
                return parseRange("*");
            }
            long bits = 0;
            for (final String item : text.toUpperCase(Locale.ROOT).split(",", -1)) {
                bits |= this == DAY && item.equals("L") ? 1L << LAST_DAY : parseRange(item);
            }
            return bits;
        }

        private long parseRange(final String item) {
            final String[] rangeAndStep = item.split("/", 2);
            final String[] ends = rangeAndStep[0].split("-", 2);
            final boolean isAll = rangeAndStep[0].equals("*");
            final int first = isAll ? min : value(ends[0], item);
            int last = isAll || rangeAndStep.length == 2 ? (this == WEEKDAY ? SUNDAY - 1 : max) : first;
            if (ends.length == 2) {
                last = this == WEEKDAY && first > 0 && value(ends[1], item) == 0 ? SUNDAY : value(ends[1], item);
            }
            if (first > last) {
                throw fault(item, "a reversed range is not supported; use a list, such as 22-23,0-2");
            }
            final int step = rangeAndStep.length == 2 ? number(rangeAndStep[1]) : 1;
            if (step < 1 || step > Math.max(1, last - first)) {
                throw fault(item, "a step must fit the range; for a longer period, use every");
            }
            long bits = 0;
            for (int value = first; value <= last; value += step) {
                bits |= 1L << (this == WEEKDAY ? value % SUNDAY : value);
            }
            return bits;
        }

        private int value(final String text, final String item) {
            final int named =
                    names.isEmpty() ? -1 : List.of(names.split(" ", -1)).indexOf(text);
            final int value = named < 0 ? number(text) : min + named;
            if (value < min || value > max) {
                throw fault(item, "needs * or values from " + min + " to " + max);
            }
            return value;
        }

        private IllegalArgumentException fault(final String item, final String reason) {
            return new IllegalArgumentException("has " + quote(item) + " for the " + label + ", but " + reason);
        }

        private static int number(final String text) {
            return text.matches("[0-9]{1,4}") ? Integer.parseInt(text) : -1;
        }
    }

    private final long minutes;
    private final long hours;
    private final long days;
    private final long months;
    private final long weekdays;
    private final ZoneId zone;

    CronRule(final List<String> words) {
        require(!words.isEmpty(), "needs five fields and a time zone");
        zone = CronForms.zone(words.get(words.size() - 1));
        final List<String> fields = CronForms.fiveFields(words.subList(0, words.size() - 1));
        final String day = fields.get(2);
        final String weekday = fields.get(4);
        minutes = Field.MINUTE.parse(fields.get(0));
        hours = Field.HOUR.parse(fields.get(1));
        days = Field.DAY.parse(day);
        months = Field.MONTH.parse(fields.get(3));
        weekdays = Field.WEEKDAY.parse(weekday);
        if (day.equals("?") && !isAnyDay(weekday) && !hasOnlyNames(weekday)) {
            throw Field.WEEKDAY.fault(
                    weekday, "needs names such as MON beside ?, because Quartz numbers the days differently");
        }
        require(
                isAnyDay(day) || isAnyDay(weekday),
                "restricts both kinds of day, which other programs read in two ways; make one of them *");
        require(
                Arrays.stream(Month.values())
                        .anyMatch(month ->
                                has(months, month.getValue()) && Long.numberOfTrailingZeros(days) <= month.maxLength()),
                "names a date that never comes");
    }

    private static boolean isAnyDay(final String field) {
        return field.equals("*") || field.equals("?");
    }

    private static boolean hasOnlyNames(final String field) {
        final String withoutSteps = field.replaceAll("/[0-9]+", "");
        return withoutSteps.matches("[A-Za-z,-]+");
    }

    private static void require(final boolean holds, final String fault) {
        if (!holds) {
            throw new IllegalArgumentException(fault);
        }
    }

    private static boolean has(final long bits, final int value) {
        return (bits & (1L << value)) != 0;
    }

    @Override
    public String identity() {
        return minutes + " " + hours + " " + days + " " + months + " " + weekdays + " "
                + zone.normalized().getId();
    }

    @Override
    public long nextAfter(final long timeMs) {
        final Instant after = Instant.ofEpochMilli(timeMs);
        return (Long.bitCount(hours) == 24 ? nextShownByClock(after) : nextOncePerLocalTime(after)).toEpochMilli();
    }

    private Instant nextOncePerLocalTime(final Instant after) {
        for (LocalDateTime local = nextLocal(LocalDateTime.ofInstant(after, zone)); ; local = nextLocal(local)) {
            final ZoneOffsetTransition change = zone.getRules().getTransition(local);
            final Instant run = change != null && change.isGap()
                    ? change.getInstant()
                    : local.atZone(zone).toInstant();
            if (run.isAfter(after)) {
                return run;
            }
        }
    }

    /** Searches one span with a constant offset after another. */
    private Instant nextShownByClock(final Instant after) {
        for (Instant from = after.plusMillis(1); ; ) {
            final ZoneOffset offset = zone.getRules().getOffset(from);
            final Instant run = nextLocal(LocalDateTime.ofInstant(from.minusMillis(1), offset))
                    .toInstant(offset);
            final ZoneOffsetTransition change = zone.getRules().nextTransition(from);
            if (change == null || run.isBefore(change.getInstant())) {
                return run;
            }
            from = change.getInstant();
        }
    }

    private LocalDateTime nextLocal(final LocalDateTime after) {
        LocalDateTime time = after.truncatedTo(ChronoUnit.MINUTES).plusMinutes(1);
        while (true) {
            if (!runsOn(time.toLocalDate())) {
                time = time.truncatedTo(ChronoUnit.DAYS).plusDays(1);
            } else if (!has(hours, time.getHour())) {
                time = time.truncatedTo(ChronoUnit.HOURS).plusHours(1);
            } else if (!has(minutes, time.getMinute())) {
                time = time.plusMinutes(1);
            } else {
                return time;
            }
        }
    }

    private boolean runsOn(final LocalDate date) {
        return has(months, date.getMonthValue())
                && has(weekdays, date.getDayOfWeek().getValue() % SUNDAY)
                && (has(days, date.getDayOfMonth())
                        || (has(days, LAST_DAY) && date.getDayOfMonth() == date.lengthOfMonth()));
    }
}
