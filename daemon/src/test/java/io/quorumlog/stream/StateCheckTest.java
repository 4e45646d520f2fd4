package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.replica.GroupReplies;
import io.quorumlog.replica.ScriptedCluster;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** IFSTATE. */
class StateCheckTest extends QueueFixture {
    private static final String POLICY = "REDELIVER 60000 BACKOFF 600000 MAXDELIVER 5 DEADLETTER dead";
    private static final String RETRY = "XNACK s g FAIL IDS 1 1 RETRYCOUNT 1 IFSTATE retrying 1";
    private static final String DELETE_UNREAD = "XACKDEL s g ACKED IFSTATE unread 0 IDS ";

    /** The first job has the first of these, and so on. */
    private static final List<String> STATES = List.of(
            "in-flight 1",
            "in-flight 2",
            "retrying 1",
            "retrying 2",
            "delayed 1",
            "ready 0",
            "exhausted " + Long.MAX_VALUE,
            "ended 0",
            "waiting-for-key 0",
            "unread 0");

    private void startInEveryState() {
        start("abcdefgha", "REDELIVER 600000 BACKOFF 600000 ORDERBY k");
        assertEquals(range(1, 8), read());
        member.ask("XNACK s g FAIL IDS 2 2 4 RETRYCOUNT 1");
        assertEquals(List.of(2, 4), read());
        member.ask("XNACK s g FAIL IDS 2 3 4", "XNACK s g FAIL IDS 1 5 DELAY 600000", "XNACK s g SILENT IDS 1 6");
        member.ask("XNACK s g FAIL IDS 1 7 RETRYCOUNT " + Long.MAX_VALUE, "XACK s g 8");
        add("z");
    }

    @ParameterizedTest
    @ValueSource(strings = {"XNACK s g FAIL RETRYCOUNT 1 FORCE", "XNACK s g SILENT FORCE", "XACKDEL s g ACKED"})
    void ofAllPairsOfStatesOnlyEqualOnesChangeAJob(final String command) {
        startInEveryState();
        final boolean deletes = command.startsWith("XACKDEL");
        for (int id = STATES.size(); id >= 1; id--) {
            final String request = command + " IDS 1 " + id + " IFSTATE ";
            final String actual = STATES.get(id - 1);
            for (final String listed : STATES) {
                if (!listed.equals(actual)) {
                    assertEquals(deletes ? "*1 :-1" : ":0", member.ask(request + listed), request + listed);
                    assertTransactionFails("-CONFLICT message " + id, request + listed);
                }
            }
            assertEquals(deletes ? "*1 :1" : ":1", member.ask(request + actual), actual);
        }
        assertEquals(deletes ? 0 : STATES.size(), member.number("XLEN s"));
        assertEquals(deletes ? 0 : STATES.size(), pending());
    }

    private void assertTransactionFails(final String error, final String request) {
        final String reply = member.ask("MULTI", "XADD other * f v", request, "EXEC");
        assertTrue(reply.contains(error), request + ": " + reply);
        assertEquals(0, member.number("XLEN other"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " MAXPENDING 1", " ORDERBY k"})
    void twoRetriesMakeOneAttempt(final String option) {
        start("a", POLICY + option);
        read();
        assertEquals(List.of(), readAfter("XNACK s g FAIL IDS 1 1"));

        member.ask(RETRY);
        assertEquals(List.of(1), readAfter(RETRY));
        assertEquals(List.of(), readAfter(RETRY));
        member.ask("XNACK s g FAIL IDS 1 1");
        assertEquals(List.of(), readAfter(RETRY));
    }

    @ParameterizedTest
    @ValueSource(strings = {"retrying 1", "exhausted 2"})
    void crashedJobStaysIsolated(final String state) {
        start("ab", "REDELIVER 1500 MAXDELIVER 2 DEADLETTER dead MAXPENDING 5");
        read();
        member.ask("XCLAIM s g c 0 1 2 RETRYCOUNT " + state.charAt(state.length() - 1));
        member.ask("XGROUP PAUSE s g", "XINFO ACTIVITY s g");
        member.idle(2);

        assertEquals(1, member.number("XNACK s g FAIL IDS 2 1 1 RETRYCOUNT 1 IFSTATE " + state));
        assertEquals(0, field("XINFO ACTIVITY s g", "failed"));
        assertEquals(1, member.number("XNACK s g FATAL IDS 1 2 IFSTATE " + state));
        assertEquals(1, member.number("XLEN dead"));

        member.ask("XGROUP RESUME s g");
        assertEquals(List.of(), read("XREADGROUP GROUP g c SKIPISOLATED STREAMS s >"));
        assertEquals(List.of(1), read("XREADGROUP GROUP g c ISOLATED STREAMS s >"));
    }

    @Test
    void requeueLeavesAnOriginalThatRunsAgain() {
        final String requeue = "XNACK s g FAIL IDS 1 1 RETRYCOUNT 0 FORCE IFSTATE ended 0";
        start("a", POLICY);
        read();
        member.ask("XNACK s g FATAL IDS 1 1", "MULTI", requeue, "EXEC");
        assertEquals(List.of(1), read());

        assertEquals(List.of(), readAfter(requeue));
    }

    @Test
    void deletionTakesNothingFromAnotherGroup() {
        start("abcde", POLICY);
        member.ask("XGROUP CREATE s other 0", "XREADGROUP GROUP other c COUNT 4 STREAMS s >", "XACK s other 2 4");
        member.ask(READ_ONE, READ_ONE, "XNACK s g FAIL IDS 2 1 2", "XINFO ACTIVITY s g");

        assertEquals("*3 :2 :2 :2", member.ask("XACKDEL s g ACKED IFSTATE retrying 1 IDS 3 1 2 2"));
        assertEquals("*5 :2 :2 :2 :2 :-1", member.ask(DELETE_UNREAD + "5 3 4 4 5 6"));

        assertEquals(0, pending());
        assertEquals(0, field("XINFO ACTIVITY s g", "finished"));
        assertEquals(List.of(1, 2, 3, 4, 5), read("XRANGE s - +"));
        assertEquals(List.of(1, 3), read("XREADGROUP GROUP other c STREAMS s 0"));
        assertEquals(List.of(3, 4, 5), read());
    }

    @Test
    void repeatedIdIsDeletedOnce() {
        start("abcde", POLICY);
        member.ask(READ_ONE, READ_ONE, "XNACK s g FAIL IDS 2 1 2");

        assertEquals("*2 :1 :-1", member.ask("XACKDEL s g ACKED IFSTATE retrying 1 IDS 2 2 2"));
        assertEquals("*2 :1 :-1", member.ask(DELETE_UNREAD + "2 4 4"));
        assertEquals(List.of(1, 3, 5), read("XRANGE s - +"));
    }

    @Test
    void deletedJobFreesItsKey() {
        start("aaa", POLICY + " ORDERBY k");
        member.ask(READ, "XNACK s g FAIL IDS 1 1");

        assertEquals(List.of(), readAfter("XACKDEL s g ACKED IFSTATE waiting-for-key 0 IDS 1 2"));
        assertEquals(List.of(3), readAfter("XACKDEL s g ACKED IFSTATE retrying 1 IDS 1 1"));
    }

    @Test
    void longRequestChecksEveryPart() {
        startDistinct(600, POLICY);
        final String all = "600 " + GroupReplies.words(range(1, 600));
        member.ask("XREADGROUP GROUP g c COUNT 300 STREAMS s >");
        askEach(250, "XNACK s g FAIL IDS 1 #");

        assertEquals(250, member.number("XNACK s g FAIL RETRYCOUNT 1 IFSTATE retrying 1 IDS " + all));
        assertEquals("*600" + " :-1".repeat(300) + " :1".repeat(300), member.ask(DELETE_UNREAD + all));
        assertEquals(range(1, 250), drain());
    }

    @Test
    void followerForwardsTheCheck() {
        start("", POLICY);
        final ScriptedCluster cluster = new ScriptedCluster(3).forwarding();
        final ScriptedCluster.Member follower =
                cluster.except(cluster.awaitAllFollow()).get(0);
        follower.ask("XGROUP CREATE s g 0 MKSTREAM", "XADD s 1 f v", "XADD s 2 f v", READ_ONE);

        assertEquals(":0", follower.ask(RETRY));
        assertEquals("*2 :-1 :1", follower.ask(DELETE_UNREAD + "2 1 2"));
    }

    @Test
    void mistakesAreRefusedAndAbortTheirTransaction() {
        start("a", POLICY);
        for (final String request : List.of(
                RETRY + " IFOWNER c",
                RETRY + " DELAY 1",
                RETRY + " IFSTATE ready 0",
                "XNACK s g FAIL IDS 1 1 IFSTATE running 1",
                "XNACK s g FAIL IDS 1 1 IFSTATE ready -1",
                "XNACK s g FAIL IDS 1 1 IFSTATE ready",
                "XACKDEL s g DELREF IDS 1 1 IFSTATE unread 0",
                DELETE_UNREAD + "1 1 IFOWNER c",
                "XDELEX s ACKED IDS 1 1 IFSTATE unread 0")) {
            member.assertError("ERR", request);
            assertTransactionFails("-EXECABORT", request);
        }
        assertTransactionFails("-CONFLICT", "XACKDEL s missing ACKED IFSTATE unread 0 IDS 1 1");
    }
}
