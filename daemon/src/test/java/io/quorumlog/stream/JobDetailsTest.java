package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.GroupReplies;
import io.quorumlog.stream.group.RunStarts;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** XINFO JOBS and XINFO REASONS. */
class JobDetailsTest extends QueueFixture {
    private static final String POLICY = "REDELIVER 3600000 BACKOFF 3600000 MAXDELIVER 5 DEADLETTER dead";
    private static final String RENEW = "XCLAIM s g c 0 1 JUSTID IFOWNER c";
    private static final String LONG = "x".repeat(1000);

    /** Failure records get 3 MiB of it. */
    private static final int TABLE_BYTES = 24 << 20;

    /** So many different long reasons exceed that. */
    private static final int FLOOD = 2800;

    private Matcher job(final int id, final String pattern) {
        final String reply = member.ask("XINFO JOBS s g " + id + " 1");
        assertTrue(reply.matches("\\*1 \\*8 \\$\\d+ " + id + "-0 .*"), reply);
        return Pattern.compile(pattern).matcher(reply);
    }

    /** Its attempt, reason and consumer. */
    private String failure(final int id) {
        final Matcher found = job(id, "\\*4 :\\d+ :(\\d+) \\$\\d+ (\\S+) \\$\\d+ ?(\\S*)");
        return found.find() ? found.group(1) + " " + found.group(2) + " " + found.group(3) : "unknown";
    }

    private String minutesRunning(final int id) {
        final Matcher found = job(id, "\\*2 :(\\d+) :(\\d)");
        if (!found.find()) {
            return "not running";
        }
        return (found.group(2).equals("1") ? "" : "at least ") + Long.parseLong(found.group(1)) / 60_000;
    }

    /** Each as its text, count and latest ID. */
    private List<String> reasons(final int count) {
        return Pattern.compile("\\*5 \\$\\d+ (\\d+)-0 :\\d+ :\\d+ \\$\\d+ (\\S+) :(\\d+)")
                .matcher(member.ask("XINFO REASONS s g " + count))
                .results()
                .map(each -> each.group(2) + " " + each.group(3) + " " + each.group(1))
                .toList();
    }

    private void passMinute() {
        member.idle(61);
    }

    @Test
    void equalReasonsAreGroupedAndStoredOnce() {
        startDistinct(5000, POLICY);
        member.ask(READ_ONE, READ_ONE, "XNACK s g FAIL IDS 1 1 REASON rare", "XNACK s g FATAL IDS 1 2 REASON fatal");

        askEach(5000, READ_ONE, "XNACK s g FAIL IFOWNER c IDS 1 # REASON " + LONG);

        assertEquals(List.of(LONG + " 4998 5000", "fatal 1 2", "rare 1 1"), reasons(10));
        assertEquals("1 rare c", failure(1));
        assertEquals("1 " + LONG + " c", failure(3));
    }

    @Test
    void floodWithIdsInItsTextLosesItsOwnOldestReasons() {
        restartWithTable(TABLE_BYTES);
        startDistinct(2 * FLOOD, POLICY);
        member.ask(READ_ONE, "XNACK s g FAIL IDS 1 1 REASON rare");

        askEach(2 * FLOOD, READ_ONE, "XNACK s g FAIL IFOWNER c IDS 1 # REASON order#" + LONG);

        assertEquals("1 rare c", failure(1));
        assertEquals("unknown", failure(FLOOD));
        assertTrue(failure(2 * FLOOD - 1000).startsWith("1 order"));
        assertEquals("rare 1 1", reasons(3).get(2));
    }

    @Test
    void endedJobsMakeRoomForPendingOnes() {
        restartWithTable(TABLE_BYTES);
        startDistinct(FLOOD, POLICY);
        member.ask(READ_ONE, "XNACK s g FAIL IDS 1 1 REASON order1" + LONG);

        askEach(FLOOD, READ_ONE, "XNACK s g FATAL IFOWNER c IDS 1 # REASON order#" + LONG);

        assertEquals("1 order1" + LONG + " c", failure(1));
        assertEquals("*0", member.ask("XINFO FAILURES s g 2"));
        assertEquals(1000, reasons(1000).size());
    }

    @Test
    void jobKeepsItsLastReasonInItsOwnGroup() {
        start("a", POLICY);
        member.ask(READ, "MULTI", "XNACK s g FAIL IFOWNER c IDS 1 1 REASON aborted", "XADD s 1 f v", "EXEC");
        assertEquals("unknown", failure(1));

        member.ask("XNACK s g FAIL IDS 1 1 DELAY 0 REASON first", READ);
        assertEquals("1 first c", failure(1));
        member.ask("MULTI", "XNACK s g FAIL IDS 1 1 REASON second", "EXEC");
        member.ask("XGROUP CREATE s h 0", "XREADGROUP GROUP h c STREAMS s >", "XNACK s h FAIL IDS 1 1 REASON other");
        member.ask("XNACK s g FAIL IDS 1 1 RETRYCOUNT 2 IFSTATE retrying 2");
        assertEquals("2 second c", failure(1));

        member.ask("XGROUP CREATECONSUMER s g next", "XGROUP DELCONSUMER s g c");
        assertEquals("2 second ", failure(1));
        assertEquals(List.of("second 1 1", "first 1 1"), reasons(10));
        assertFalse(member.ask("XINFO PENDING s g - 1").contains("second"));
        member.assertError("ERR", "XINFO REASONS s g 1001");
        member.assertError("NOGROUP", "XINFO JOBS s missing - 1");
    }

    @ParameterizedTest
    @ValueSource(strings = {RENEW, "XCLAIM s g c 0 1", "XCLAIM s g c 0 1 1 JUSTID"})
    void renewalsKeepTheStartUntilAnotherLeaderTakesOver(final String renewal) {
        start("a", POLICY);
        read();
        passMinute();
        assertEquals("1", minutesRunning(1));
        member.ask(renewal);
        passMinute();
        member.ask("MULTI", RENEW, "XADD s 1 f v", "EXEC");
        member.ask("MULTI", renewal, "EXEC");
        assertEquals("2", minutesRunning(1));

        member.restart();
        passMinute();
        member.ask(renewal);
        assertEquals("at least 1", minutesRunning(1));
    }

    @ParameterizedTest
    @ValueSource(strings = {"FAIL", "SILENT"})
    void nextRunStartsAgain(final String mode) {
        start("a", POLICY);
        read();
        passMinute();
        member.ask(RENEW, "XNACK s g " + mode + " IDS 1 1 DELAY 0");
        assertEquals("not running", minutesRunning(1));

        read();
        assertEquals("0", minutesRunning(1));
        member.ask(RENEW);
        assertEquals("0", minutesRunning(1));
    }

    @Test
    void runsBeyondTheLimitAreInexactUntilOthersEnd() {
        final int last = RunStarts.MAX_RUNS + 1;
        startDistinct(last, POLICY);
        askEach(100, READ);
        passMinute();
        for (int from = 1; from <= last; from += 500) {
            member.ask("XCLAIM s g c 0 " + GroupReplies.words(range(from, from + 499)) + " JUSTID IFOWNER c");
        }
        assertEquals("1", minutesRunning(1));
        assertEquals("at least 0", minutesRunning(last));

        askEach(last - 1, "XACK s g #");
        passMinute();
        member.ask("XCLAIM s g c 0 " + last);
        assertEquals("at least 1", minutesRunning(last));
    }
}
