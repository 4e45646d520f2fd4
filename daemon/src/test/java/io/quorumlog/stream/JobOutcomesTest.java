package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.ScriptedCluster;
import io.quorumlog.replica.ScriptedCluster.Member;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** XINFO FAILURES and XINFO ACTIVITY. */
class JobOutcomesTest extends QueueFixture {
    private static final String FAILURES = "XINFO FAILURES s g";
    private static final String ACTIVITY = "XINFO ACTIVITY s g";
    private static final String POLICY = "REDELIVER 60000 MAXDELIVER 2 DEADLETTER dead";

    /** Each as its ID, attempt and reason. */
    private List<String> failures(final String request) {
        return Pattern.compile("\\*4 \\$\\d+ (\\d+)-0 :\\d+ :(\\d+) \\$\\d+ (\\S+)")
                .matcher(member.ask(request))
                .results()
                .map(each -> each.group(1) + " " + each.group(2) + " " + each.group(3))
                .toList();
    }

    private List<Long> counts() {
        return Stream.of("entries-added", "finished", "failed")
                .map(name -> field(ACTIVITY, name))
                .toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " MAXPENDING 5", " ORDERBY k"})
    void reasonsAreListedNewestFirstWithTheirAttempt(final String option) {
        start("abcd", POLICY + option);
        read();
        member.ask("XNACK s g FAIL IDS 1 1 REASON first", "XNACK s g SILENT IDS 1 2 DELAY 9000 REASON later");
        member.ask("XNACK s g FAIL IDS 1 3 DELAY 9000");
        assertEquals(List.of(1), read());
        member.ask("XNACK s g FAIL IDS 1 1 REASON last", "XNACK s g FATAL IDS 1 4 REASON fatal");

        assertEquals(List.of("4 1 fatal", "1 2 last", "1 1 first"), failures(FAILURES));
        assertEquals(2, member.number("XLEN dead"));
        final long timeMs = Long.parseLong(member.ask(FAILURES).split(" :", -1)[1]);
        assertTrue(timeMs <= member.wallMs() && timeMs > member.wallMs() - 1000, timeMs + " ms");
    }

    @Test
    void commandThatChangesNothingIsNeitherListedNorCounted() {
        start("abc", POLICY);
        read(READ_ONE);
        assertEquals(List.of(3L, 0L, 0L), counts());

        member.ask("XNACK s g FAIL IDS 1 2 REASON unread", "XNACK s g FAIL IFOWNER other IDS 1 1 REASON late");
        member.ask("XACK s g 2", "XACK s g IFOWNER other 1", "XACKDEL s g IDS 1 3");
        for (final String report : List.of("XNACK s g FAIL IFOWNER c IDS 1 1 REASON aborted", "XACK s g IFOWNER c 1")) {
            member.ask("MULTI", report, "XADD s 1 f v", "EXEC");
        }

        assertEquals(1, pending());
        assertEquals(List.of(), failures(FAILURES));
        assertEquals(List.of(3L, 0L, 0L), counts());
    }

    @Test
    void repeatedReportIsOneFailure() {
        start("ab", POLICY);
        read();
        counts();

        member.ask("XNACK s g FAIL IDS 3 1 1 2 DELAY 9000 REASON once", "XNACK s g FAIL IDS 1 1 REASON again");

        assertEquals(List.of("2 1 once", "1 1 once"), failures(FAILURES));
        assertEquals(List.of(2L, 0L, 2L), counts());
    }

    @Test
    void everyKindOfReportIsCountedOnceForItsOwnGroup() {
        start("abcdefghi", POLICY);
        member.ask("XGROUP CREATE s other 0", "XREADGROUP GROUP other c STREAMS s >", "XINFO ACTIVITY s other");
        read();
        member.ask("XACK s g 1");
        assertEquals(List.of(9L, 0L, 0L), counts());

        member.ask("XACK s g 2 3", "XACKDEL s g DELREF IDS 1 4", "MULTI", "XACK s g 5", "XADD s 10 f v", "EXEC");
        member.ask("XNACK s g FAIL IDS 1 6", "XNACK s g SILENT IDS 1 7", "XNACK s g FATAL IDS 1 8");
        member.ask("MULTI", "XNACK s g FAIL IDS 1 9 REASON once", "EXEC");

        assertEquals(List.of(10L, 4L, 3L), counts());
        assertEquals(List.of("9 1 once"), failures(FAILURES));
        assertEquals(0, field("XINFO ACTIVITY s other", "finished"));
        assertEquals(List.of(), failures("XINFO FAILURES s other"));
    }

    @Test
    void floodOfOneGroupLeavesTheReasonsOfAnother() {
        startDistinct(2000, POLICY);
        member.ask("XGROUP CREATE t g 0 MKSTREAM", "XADD t 1 f v", "XREADGROUP GROUP g c STREAMS t >");
        member.ask("XNACK t g FAIL IDS 1 1 REASON rare");

        askEach(2000, READ_ONE, "XNACK s g FAIL IDS 1 # DELAY 3600000 REASON " + "x".repeat(2000));

        assertEquals(List.of("1 1 rare"), failures("XINFO FAILURES t g"));
        assertEquals(10, failures(FAILURES).size());
        assertEquals("2000 1 " + "x".repeat(1024), failures(FAILURES).get(0));
    }

    @Test
    void manyGroupsStayWithinTheBudgets() {
        restartWithTable(8 << 20);
        start("a", POLICY);
        final long since = field(ACTIVITY, "since");
        final int groups = Math.max(1024, JobCounters.MAX_GROUPS);

        askEach(
                groups,
                "XGROUP CREATE q# g 0 MKSTREAM",
                "XADD q# 1 f v",
                "XREADGROUP GROUP g c STREAMS q# >",
                "XNACK q# g FAIL IDS 1 1 REASON " + "x".repeat(1024),
                "XINFO ACTIVITY q# g");

        assertEquals(List.of(), failures("XINFO FAILURES q1 g"));
        assertEquals(1, failures("XINFO FAILURES q" + groups + " g").size());
        assertNotEquals(since, field(ACTIVITY, "since"));
    }

    @Test
    void groupWithTheSameNameStartsWithoutReasons() {
        start("a", POLICY);
        read();
        member.ask("XNACK s g FAIL IDS 1 1 REASON old", "XGROUP DESTROY s g");
        member.assertError("NOGROUP", FAILURES);
        member.assertError("NOGROUP", ACTIVITY);

        member.ask("XGROUP CREATE s g 0");

        assertEquals("*0", member.ask(FAILURES));
    }

    @Test
    void followerNamesTheLeaderAndAFormerLeaderForgetsItsCounts() {
        start("", POLICY);
        final ScriptedCluster cluster = new ScriptedCluster(3).forwarding();
        final Member leader = cluster.awaitAllFollow();
        final Member follower = cluster.except(leader).get(0);
        follower.ask("XGROUP CREATE s g 0 MKSTREAM", "XADD s 1 f v", "XREADGROUP GROUP g c STREAMS s >");
        leader.ask(ACTIVITY);
        follower.ask("XNACK s g FAIL IDS 1 1 REASON forwarded");
        final long lastIndex = leader.log.lastIndex();

        assertTrue(leader.ask(FAILURES).endsWith(" forwarded"));
        assertTrue(leader.ask(ACTIVITY).endsWith(" failed :1"));
        for (final String request : List.of(FAILURES, ACTIVITY, "XINFO JOBS s g - 1", "XINFO REASONS s g 1")) {
            assertEquals("-NOTLEADER " + leader.id + " client:" + leader.id, follower.ask(request));
        }
        assertEquals(lastIndex, leader.log.lastIndex());
        final String transaction = follower.ask("MULTI", "XADD s 2 f v", FAILURES, "EXEC");
        assertTrue(transaction.endsWith("2-0 -ERR only the leader's own clients may send this request"), transaction);

        assertFalse(leader.ask("TRANSFER " + follower.id).startsWith("-"));
        assertTrue(cluster.awaitAllFollow().ask(FAILURES).endsWith(" forwarded"));
        assertFalse(follower.ask("TRANSFER " + leader.id).startsWith("-"));
        assertEquals(leader, cluster.awaitAllFollow());
        assertTrue(leader.ask("XINFO REASONS s g 1").endsWith(" forwarded :1"));
        assertTrue(follower.ask(FAILURES + " 1").endsWith(" forwarded"));
        assertTrue(leader.ask(ACTIVITY).endsWith(" failed :0"));
    }
}
