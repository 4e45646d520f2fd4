package io.quorumlog.stream.queue;

import io.quorumlog.codec.text.RuleText;
import io.quorumlog.codec.text.TimeText;
import io.quorumlog.stream.PolicyRows;
import io.quorumlog.stream.ScheduleKey;
import io.quorumlog.stream.ScheduleRows;
import io.quorumlog.stream.index.MessageFields;
import io.quorumlog.stream.index.StreamId;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.time.DateTimeException;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The time in a message's SCHEDULE field. Fractions of a millisecond are rounded up, so that no message is early.
 *
 * @param ms 0 means at once
 * @param isConverted whether the field holds another form than Unix milliseconds
 * @param fault why the time can't be read; otherwise null
 * @param isRule whether the field is meant as a rule, which is null if it has a fault
 */
public record ScheduledTime(
        long ms,
        boolean isConverted,
        @Nullable String fault,
        boolean isRule,
        @Nullable Rule rule) {
    public static final ScheduledTime MISSING = unreadable("is missing");
    public static final ScheduledTime REPEATED = unreadable("occurs more than once");

    /** For the error about a time that can't be read. */
    public static final String ADVICE =
            "send Unix milliseconds such as 1798761600000, a time such as 2027-01-01T00:00:00Z, or a delay such as +30s";

    /** In the year 5138. */
    private static final long MAX_MS = 100_000_000_000_000L;

    private static final int MAX_LENGTH = 40;
    private static final int MAX_RULE_LENGTH = 1024;
    private static final long YEAR_MS = TimeUnit.DAYS.toMillis(366);
    private static final long START_OF_2020_MS = 1_577_836_800_000L;
    private static final int DATE_LENGTH = "2027-01-01".length();
    private static final long NO_DELAYS = -1;
    private static final int NANOS_PER_MS = 1_000_000;

    /** Also as languages print a floating-point number. */
    private static final Pattern NUMBER = Pattern.compile("[0-9]+(\\.[0-9]*)?([eE]\\+?[0-9]+)?");

    /** Seconds, microseconds or nanoseconds. */
    private static final Pattern OTHER_UNIT = Pattern.compile("([1-9](?:[0-9]{9}|[0-9]{15}|[0-9]{18}))(?:\\.[0-9]*)?");

    private static final int DIGITS_OF_MS = 13;

    /** The offset may be Z, +02, +0200 or +02:00. */
    private static final DateTimeFormatter ISO_8601 = new DateTimeFormatterBuilder()
            .parseCaseInsensitive()
            .append(DateTimeFormatter.ISO_LOCAL_DATE_TIME)
            .parseLenient()
            .appendOffset("+HH", "Z")
            .toFormatter(Locale.ROOT)
            .withResolverStyle(DateTimeFormatter.ISO_LOCAL_DATE_TIME.getResolverStyle());

    private ScheduledTime(final long ms, final boolean isConverted, final @Nullable String fault) {
        this(ms, isConverted, fault, false, null);
    }

    /** Of a message that is already in the stream. A delay is unreadable there, because its start is unknown. */
    public static ScheduledTime stored(final DirectBuffer fields, final DirectBuffer name) {
        final DirectBuffer value = MessageFields.value(fields, name);
        if (value == null) {
            return MISSING;
        }
        return MessageFields.count(fields, name) > 1 ? REPEATED : sent(value, NO_DELAYS);
    }

    /** Of a value that a producer sends at this time. */
    public static ScheduledTime sent(final DirectBuffer value, final long nowMs) {
        final String whole = text(value);
        if (RuleText.isMeant(whole)) {
            return ofRule(whole);
        }
        final String text = value.capacity() > MAX_LENGTH ? "" : whole;
        if (NUMBER.matcher(text).matches()) {
            return ofNumber(text);
        }
        return text.startsWith("+") && nowMs != NO_DELAYS ? ofDelay(text.substring(1), nowMs) : ofDate(text);
    }

    private static String text(final DirectBuffer value) {
        return value.capacity() > MAX_RULE_LENGTH
                ? ""
                : value.getStringWithoutLengthAscii(0, value.capacity()).strip();
    }

    private static ScheduledTime ofRule(final String text) {
        try {
            return new ScheduledTime(0, false, null, true, Rule.parse(text));
        } catch (final IllegalArgumentException e) {
            return faultyRule(RuleText.quote(text) + ", which " + e.getMessage());
        }
    }

    private static ScheduledTime faultyRule(final String description) {
        return new ScheduledTime(ScheduleRows.NEVER, false, "is the rule " + description, true, null);
    }

    /** Without a key, each registration of a rule would add another series. */
    public ScheduledTime requiringKey(final boolean hasKey) {
        if (rule == null || hasKey) {
            return this;
        }
        return faultyRule(rule.text().quoted() + ", which needs REPLACEBY on the stream, and a key of its own");
    }

    RuleText.Mode mode() {
        return rule == null ? RuleText.Mode.EVERY_RUN : rule.text().mode();
    }

    /** Unix seconds before 2020 are more likely a delay of 12 to 18 days in milliseconds. */
    public ScheduledTime refusingOldSeconds(final DirectBuffer value) {
        return isConverted && ms < START_OF_2020_MS && text(value).matches("[0-9]{10}(\\.[0-9]*)?")
                ? unreadable("is Unix seconds before 2020, or a delay without a plus sign and a unit")
                : this;
    }

    /** Whether it is over a year back or twenty years ahead, and so probably a mistake. */
    public boolean isDistant(final long nowMs) {
        return (ms > 0 || isConverted) && (ms < nowMs - YEAR_MS || ms > nowMs + 20 * YEAR_MS);
    }

    public ScheduledTime notAfter(final long latestMs) {
        return latestMs < ms ? converted(latestMs) : this;
    }

    /** The rows of a message with this time. A rule starts from now, and another leader may know the zone of a faulty one. */
    public ScheduleRows.Entry entry(final StreamId id, final @Nullable ScheduleKey key, final long nowMs) {
        if (!isRule || key == null) {
            return new ScheduleRows.Entry(ms, id, key, null);
        }
        if (rule == null) {
            return new ScheduleRows.Entry(
                    ScheduleRows.heldFrom(nowMs), id, key, new ScheduleRows.Series(nowMs, 0, null));
        }
        return new ScheduleRows.Entry(rule.times().nextAfter(nowMs), id, key, rule.seriesFrom(nowMs));
    }

    private static ScheduledTime ofNumber(final String text) {
        final double ms = Math.ceil(Double.parseDouble(text));
        if (ms == 0 || (ms >= PolicyRows.FIRST_TIME_MS && ms < MAX_MS)) {
            return new ScheduledTime((long) ms, false, null);
        }
        final Matcher other = OTHER_UNIT.matcher(text);
        if (!other.matches()) {
            return unreadable("is a number, but not a Unix time between the years 2001 and 5138");
        }
        return converted(new BigDecimal(text)
                .scaleByPowerOfTen(DIGITS_OF_MS - other.group(1).length())
                .setScale(0, RoundingMode.CEILING)
                .longValueExact());
    }

    private static ScheduledTime ofDelay(final String text, final long nowMs) {
        final Duration delay = TimeText.duration(text);
        if (delay == null) {
            return unreadable("is not a delay in ms, s, m, h, d or w");
        }
        return nowMs < PolicyRows.FIRST_TIME_MS
                ? unreadable("is a delay, but the leader's clock is not set")
                : converted(nowMs + delay.toMillis());
    }

    private static ScheduledTime ofDate(final String sent) {
        // Python and PostgreSQL print a space after the date.
        final String text = sent.indexOf(' ') == DATE_LENGTH ? sent.replaceFirst(" ", "T") : sent;
        try {
            final Instant time =
                    OffsetDateTime.parse(text.replace(',', '.'), ISO_8601).toInstant();
            return converted(time.plusNanos(NANOS_PER_MS - 1).toEpochMilli());
        } catch (final DateTimeException | ArithmeticException e) {
            return unreadable("is neither a Unix time nor an ISO 8601 time with Z or an offset");
        }
    }

    private static ScheduledTime converted(final long ms) {
        return ms >= MAX_MS
                ? unreadable("is later than the limit, which is in the year 5138")
                : new ScheduledTime(ms < PolicyRows.FIRST_TIME_MS ? 0 : ms, true, null);
    }

    private static ScheduledTime unreadable(final String fault) {
        return new ScheduledTime(ScheduleRows.NEVER, false, fault);
    }
}
