package io.quorumlog.stream.queue;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.DayOfWeek;
import java.time.Instant;
import java.time.LocalDateTime;
import java.time.OffsetDateTime;
import java.time.ZoneId;
import java.time.zone.ZoneOffsetTransition;
import java.util.Arrays;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The syntax of rules, and their times. */
class RecurrenceTest {
    private static final long MINUTE_MS = 60_000;
    private static final long SPAN_MS = 26 * 60 * MINUTE_MS;

    private static final Map<String, Predicate<LocalDateTime>> RULES = Map.of(
            "0 0 * * *", time -> time.getHour() == 0 && time.getMinute() == 0,
            "30 2 * * *", time -> time.getHour() == 2 && time.getMinute() == 30,
            "59 23 * * *", time -> time.getHour() == 23 && time.getMinute() == 59,
            "0 */2 * * *", time -> time.getHour() % 2 == 0 && time.getMinute() == 0,
            "*/15 0-3 * * *", time -> time.getHour() <= 3 && time.getMinute() % 15 == 0,
            "30 1 * * SUN",
                    time -> time.getDayOfWeek() == DayOfWeek.SUNDAY && time.getHour() == 1 && time.getMinute() == 30,
            "0 * * * *", time -> time.getMinute() == 0,
            "10,45 * * * 7", time -> time.getDayOfWeek() == DayOfWeek.SUNDAY && time.getMinute() % 35 == 10);

    private static ScheduledTime sent(final String text) {
        return ScheduledTime.sent(new UnsafeBuffer(text.getBytes(UTF_8)), 0);
    }

    private static Recurrence times(final String rule) {
        return Rule.parse(rule).times();
    }

    /** They change at midnight, by half an hour, by two hours, for Ramadan, and by a whole day. */
    @ParameterizedTest
    @CsvSource({
        "Europe/Berlin, 2027",
        "America/New_York, 2027",
        "America/Havana, 2027",
        "America/Santiago, 2027",
        "America/Sao_Paulo, 2018",
        "Australia/Lord_Howe, 2027",
        "Pacific/Chatham, 2027",
        "Antarctica/Troll, 2027",
        "Africa/Casablanca, 2022",
        "Pacific/Apia, 2011"
    })
    void cronAgreesWithAWallClockAroundEveryChange(final ZoneId zone, final int year) {
        ZoneOffsetTransition change = zone.getRules().nextTransition(Instant.parse(year + "-01-01T00:00:00Z"));
        assertEquals(year, change.getDateTimeBefore().getYear());
        for (;
                change.getDateTimeBefore().getYear() == year;
                change = zone.getRules().nextTransition(change.getInstant())) {
            final long changeMs = change.getInstant().toEpochMilli();
            RULES.keySet().forEach(fields -> compare(fields, zone, changeMs));
        }
    }

    private static void compare(final String fields, final ZoneId zone, final long changeMs) {
        final Recurrence rule = times("cron " + fields + " " + zone);
        final long endMs = changeMs + SPAN_MS;
        final NavigableSet<Long> runs = watchClock(fields, zone, changeMs - SPAN_MS, endMs);
        runs.add(endMs);
        for (long ms = changeMs - SPAN_MS; ms < endMs; ms += 15 * MINUTE_MS) {
            for (final long afterMs : new long[] {ms - 1, ms}) {
                assertEquals(
                        runs.higher(afterMs),
                        Math.min(endMs, rule.nextAfter(afterMs)),
                        () -> fields + " after " + Instant.ofEpochMilli(afterMs));
            }
        }
    }

    /** An hourly job runs whenever the clock shows its time, and any other when the clock first reaches or passes it. */
    private static NavigableSet<Long> watchClock(
            final String fields, final ZoneId zone, final long fromMs, final long endMs) {
        final boolean isHourly = fields.split(" ", -1)[1].equals("*");
        final NavigableSet<Long> runs = new TreeSet<>();
        LocalDateTime unseen = LocalDateTime.ofInstant(Instant.ofEpochMilli(fromMs), zone);
        for (long ms = fromMs; ms < endMs; ms += MINUTE_MS) {
            final LocalDateTime shown = LocalDateTime.ofInstant(Instant.ofEpochMilli(ms), zone);
            for (unseen = isHourly ? shown : unseen; !unseen.isAfter(shown); unseen = unseen.plusMinutes(1)) {
                if (Objects.requireNonNull(RULES.get(fields)).test(unseen)) {
                    runs.add(ms);
                }
            }
        }
        return runs;
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cron 0 1 4 11 * America/Sao_Paulo | 2018-11-03T23:00-03:00 2018-11-04T01:00-02:00
            cron 0 1 * * 0 America/Sao_Paulo  | 2018-11-03T23:00-03:00 2018-11-04T01:00-02:00
            cron 0 */2 * * * Africa/Cairo     | 2025-04-24T22:00+02:00 2025-04-25T01:00+03:00 2025-04-25T02:00+03:00 2025-04-25T04:00+03:00
            cron 0 9 * * mon-FRI Asia/Kolkata | 2027-01-01T09:00+05:30 2027-01-04T09:00+05:30
            cron 0 0 * * SAT-SUN UTC          | 2027-01-01T00:00Z 2027-01-02T00:00Z 2027-01-03T00:00Z 2027-01-09T00:00Z
            cron 0 0 15,L FEB * UTC           | 2027-02-15T00:00Z 2027-02-28T00:00Z 2028-02-15T00:00Z 2028-02-29T00:00Z
            cron 0 0 29 2 * UTC               | 2096-02-29T00:00Z 2104-02-29T00:00Z
            cron 5/30 0 31 */3 * UTC          | 2027-01-31T00:05Z 2027-01-31T00:35Z 2027-07-31T00:05Z
            every 1h30m                       | 2027-01-01T00:01Z 2027-01-01T01:30Z 2027-01-01T03:00Z
            every 366d                        | 1970-06-01T00:00Z 1971-01-02T00:00Z
            """)
    void eachTimeLeadsToTheNext(final String rule, final String times) {
        final long[] ms = Arrays.stream(times.split(" ", -1))
                .mapToLong(time -> OffsetDateTime.parse(time).toInstant().toEpochMilli())
                .toArray();
        for (int i = 1; i < ms.length; i++) {
            assertEquals(ms[i], times(rule).nextAfter(ms[i - 1]));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            time zone   | cron; cron 0 9 * * *; cron 0 0 9 * * *; cron @daily; cron 0 9 * * * skip-if-waiting; cron 0 9 * * * Berlin; cron 0 9 * * * Zürich
            both kinds  | cron 0 9 1 * MON UTC; cron 0 9 */2 * MON UTC
            reversed    | cron 0 22-2 * * * UTC; cron 0 0 * * FRI-MON UTC
            a step      | cron */60 * * * * UTC; cron */0 * * * * UTC; cron 0 1-3/5 * * * UTC; cron */ * * * * UTC
            never comes | cron 0 0 30 2 * UTC; cron 0 0 31 4,6 * UTC
            values from | cron 60 * * * * UTC; cron 0 0 0 * * UTC; cron 1, * * * * UTC; cron ? 0 * * * UTC; cron 0 0 * * L UTC; cron *-5 * * * * UTC
            1s to 366d  | every; every 5; every 999ms; every 367d; every 5 m; every -5s; every 999999999999999999d; every 99999999999999999999d
            the word    | everyday; crontab 0 9 * * * UTC
            """)
    void slipsAreRefused(final String fault, final String rules) {
        for (final String rule : rules.split("; ", -1)) {
            assertTrue(String.valueOf(sent(rule).fault()).contains(fault), rule + ": " + sent(rule));
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            cron @yearly UTC                   | cron 0 0 1 1 * UTC
            cron @annually UTC                 | cron 0 0 1 1 * UTC
            cron @monthly UTC                  | cron 0 0 1 * * UTC
            cron @weekly UTC                   | cron 0 0 * * 0 UTC
            cron @daily utc skip-if-waiting    | cron 0 0 * * * UTC
            CRON @Midnight Asia/Tokyo          | cron 0 0 * * * Asia/Tokyo
            cron @hourly UTC                   | cron 0 * * * * UTC
            cron 0 9 * * * utc                 | cron 0 9 * * * UTC
            cron 19 14 * * ? UTC               | cron 19 14 * * * UTC
            cron 0 9 ? * mon-FRI/2,SUN UTC     | cron 0 9 * * 0,1,3,5 UTC
            cron 0 0 9 * * 1 UTC               | cron 0 9 * * MON UTC
            cron 0 0 4 ? * * UTC               | cron 0 4 * * * UTC
            cron 0 0/3 * 1/1 * ? UTC           | cron */3 * * * * UTC
            cron 0 0 4 ? * * * UTC             | cron 0 4 * * * UTC
            cron 0 30 9 ? * MON-FRI * UTC      | cron 30 9 * * 1-5 UTC
            cron 0 12 * * ? * UTC              | cron 0 12 * * * UTC
            cron 0 15 10 L * ? UTC             | cron 15 10 L * * UTC
            every 60s SKIP-IF-UNFINISHED       | every 1m
            """)
    void otherFormOfARuleHasTheSameTimes(final String rule, final String basic) {
        assertEquals(times(basic).identity(), times(rule).identity());
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            cron */5 * * * * * UTC        | '*/5' for the second
            cron 0 12 ? * MON 2027 UTC    | '2027' for the year
            cron 0 0 4 ? * * 2027 UTC     | '2027' for the year
            cron 30 0 4 ? * * * UTC       | '30' for the second
            cron 0 0 9 ? * 2 * UTC        | '2' for the day of the week, but needs names
            cron 0 9 ? * 2 * UTC          | '2' for the day of the week, but needs names
            cron 0 0 9 ? * 2 UTC          | '2' for the day of the week, but needs names
            cron 0 9 ? * MON-5 UTC        | 'MON-5' for the day of the week, but needs names
            cron 0 9 ? * */2 UTC          | '*/2' for the day of the week, but needs names
            cron 0 30 17 ? * 2#3 UTC      | '2#3' for the day of the week
            cron 0 15 10 ? * 6L UTC       | '6L' for the day of the week
            cron 0 0 12 1W * ? UTC        | '1W' for the day of the month
            cron 0 0 L-3 * * UTC          | 'L-3' for the day of the month
            cron 0 0 * ? * UTC            | '?' for the month
            cron 0 0 0 31 2 ? UTC         | never comes
            cron 0 9 * * UTC              | but has 4
            cron @reboot UTC              | '@reboot', but only
            cron @every 5m UTC            | '@every 5m', but only
            cron @daily europe/berlin     | has 'europe/berlin'
            every 5 m                     | has '5 m'
            every 5m skip-if-busy         | 'skip-if-busy', but only
            every skip-if-waiting 5m      | only its last word
            """)
    void errorQuotesTheRuleAndNamesThePart(final String rule, final String part) {
        final String fault = String.valueOf(sent(rule).fault());
        assertTrue(fault.startsWith("is the rule '" + rule + "', which ") && fault.contains(part), fault);
    }

    @ParameterizedTest
    @ValueSource(strings = {"1w", "1.5h", "5min", "1H", "7d", "1h30m skip-if-waiting"})
    void periodIsReadLikeOtherDurations(final String period) {
        assertEquals(null, sent("every " + period).fault());
    }

    @Test
    void errorIsOneShortLine() {
        final String fault = String.valueOf(
                sent("cron\r\n\0" + "1".repeat(900) + " * * * * UTC").fault());
        assertTrue(fault.matches("\\p{Print}{1,300}"), fault);
    }

    /** Their hashes are stored. */
    @Test
    void identitiesNeverChange() {
        assertEquals("300000", times("every 5m").identity());
        assertEquals(
                "1 512 4294967294 8190 62 Europe/Berlin",
                times("cron 0 9 * * MON-FRI Europe/Berlin").identity());
    }

    @Test
    void dateMayHaveASpaceButNeedsItsOffset() {
        assertEquals(1_800_000_000_000L, sent("2027-01-15 10:00:00+02").ms());
        assertEquals(
                1_800_000_000_124L, sent("2027-01-15 08:00:00.123456+00:00").ms());
        assertNotNull(sent("2027-01-15 08:00:00").fault());
    }
}
