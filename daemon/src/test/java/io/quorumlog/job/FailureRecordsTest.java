package io.quorumlog.job;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.RecordKind;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Which attempts leave a failure record, and what it says. */
class FailureRecordsTest extends FailureFixture {
    @Test
    void reportedAttemptHasItsErrorStackWorkerAndTimesAfterARestart() {
        add(1);
        final long beforeMs = member.wallMs();
        take();
        member.idle(2);
        run("XCLAIM q g c 0 1 JUSTID IFOWNER c");
        member.idle(1);
        run("XNACK q g FAIL IDS 1 1 REASON boom STACK Error@main ATTEMPTS 2", "XGROUP DELCONSUMER q g c");
        member.restart();

        final ParsedReply failure = failures("1").get(0);
        assertEquals(
                List.of("attempt", "worker", "started", "ended", "timed-out", "attempts", "error", "stack"),
                failure.names());
        assertEquals(List.of("1 c boom"), history("1-0"));
        assertEquals("Error@main", failure.text("stack"));
        assertEquals(2, failure.number("attempts"));
        assertEquals(beforeMs, (double) failure.number("started"), 50);
        assertEquals(3000, (double) (failure.number("ended") - failure.number("started")), 50);
        assertTrue(ask("XINFO JOBS q g - 1 retrying FULL").endsWith(" 1 boom c 2"));
        assertTrue(ask("XINFO JOBS q g - 1").endsWith(" 1 boom "));
    }

    @Test
    void attemptThatSpansARestartHasNoStart() {
        add(1);
        take();
        member.restart();

        run("XNACK q g FAIL IDS 1 1 REASON boom");

        assertEquals(
                List.of("attempt", "worker", "ended", "timed-out", "error"),
                failures("1").get(0).names());
    }

    @Test
    void postponingRepeatedReportsAndDeletedMessagesLeaveNone() {
        policy("REDELIVER 1000");
        add(5);
        run(READ_ALL, "XDEL q 4 5");

        run("XNACK q g SILENT IDS 1 1 DELAY 9000 REASON later", "XNACK q g FAIL IDS 1 2");
        run("XNACK q g FAIL IDS 2 3 3 REASON once", "XNACK q g FAIL IDS 1 3 REASON again");
        run("XNACK q g FAIL IDS 1 4 REASON deleted");
        member.idle(2);
        run(READ_ALL);

        for (final String id : List.of("1", "2", "4", "5", "6")) {
            assertEquals(List.of(), history(id), id);
        }
        assertEquals(List.of("1 c once"), history("3"));
    }

    @Test
    void timeoutsAreRecordedAtTheRedeliveryAndAtTheDeadLetter() {
        policy("REDELIVER 1000");
        add(1);
        take();
        member.idle(5);
        assertEquals(List.of(), history("1"));

        run("XREADGROUP GROUP g d STREAMS q >", "XNACK q g FAIL IDS 1 1 REASON boom");
        run("XREADGROUP GROUP g e STREAMS q >");
        member.idle(2);

        assertEquals("1", ask("XLEN q:dead"));
        assertEquals(List.of("1 c timeout", "2 d boom", "3 e timeout"), history("1"));
        final ParsedReply first = failures("1").get(0);
        assertEquals(List.of("attempt", "worker", "started", "ended", "timed-out"), first.names());
        assertEquals(1000, first.number("ended") - first.number("started"));
        assertEquals(1, reply("XINFO FAILURES q g").elements().size());
        assertEquals(1, reply("XINFO REASONS q g 9").elements().size());
        assertFalse(reply("XRANGE q:dead - +").at(0).at(1).has("dead-letter-reason"));
    }

    @Test
    void operatorsDeadLetterRecordsATimeoutAtItsDeadline() {
        policy("REDELIVER 1000");
        add(1);
        take();
        member.idle(5);

        run("XNACK q g FATAL IDS 1 1 IFSTATE retrying 1");

        assertEquals("1", ask("XLEN q:dead"));
        assertEquals(List.of("1 c timeout"), history("1"));
        final ParsedReply failure = failures("1").get(0);
        assertEquals(1000, failure.number("ended") - failure.number("started"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"XCLAIM q g c 0 1 JUSTID IFOWNER c", "XREADGROUP GROUP g c STREAMS q >"})
    void operatorsDeadLetterEndsARunningAttemptWhenItsWorkerWasLastSeen(final String lastRequest) {
        policy("REDELIVER 600000");
        add(1);
        take();
        member.idle(20);
        run(lastRequest);
        member.idle(40);

        run("XNACK q g FATAL IDS 1 1 IFSTATE in-flight 1");

        assertEquals("1", ask("XLEN q:dead"));
        assertEquals(List.of("1 c timeout"), history("1"));
        final ParsedReply failure = failures("1").get(0);
        assertEquals(20, (failure.number("ended") - failure.number("started")) / 1000);
    }

    @Test
    void operatorsDeadLetterEndsNoAttemptInTheFutureAfterAClockJump() {
        policy("REDELIVER 600000");
        add(1);
        member.clockJumpMs = 86_400_000;
        take();
        member.clockJumpMs = 0;
        member.idle(40);

        run("XNACK q g FATAL IDS 1 1 IFSTATE in-flight 1");

        assertEquals(List.of("1 c timeout"), history("1"));
        assertEquals(member.wallMs() - 40_000.0, (double) failures("1").get(0).number("ended"), 2000);
    }

    @Test
    void deadLetterWithoutReasonRecordsNeitherAClaimNorAWorkersOwnDecision() {
        policy("REDELIVER 600000");
        add(2);
        run(READ_ALL, "XCLAIM q g d 0 1 RETRYCOUNT 0 JUSTID");

        run("XNACK q g FATAL IDS 1 1 IFSTATE in-flight 0", "XNACK q g FATAL IDS 1 2");

        assertEquals("2", ask("XLEN q:dead"));
        assertEquals(List.of(), history("1"));
        assertEquals(List.of(), history("2"));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"XCLAIM q g d 0 1", "XAUTOCLAIM q g d 0 0 JUSTID", "XREADGROUP GROUP g d CLAIM 0 STREAMS q >"})
    void claimRecordsOnlyAnAttemptThatHasTimedOut(final String claim) {
        run("XGROUP POLICY q g REDELIVER 1000");
        add(1);
        take();
        run(claim);
        assertEquals(List.of(), history("1"));

        member.idle(2);
        run("XCLAIM q g d 0 1 JUSTID IFOWNER d");
        assertEquals(List.of(), history("1"));

        member.idle(2);
        run(claim.replace(" d ", " e "));
        assertEquals(1, history("1").size());
        assertTrue(history("1").get(0).endsWith(" d timeout"));
    }

    @Test
    void claimThatGivesUpAMessageRecordsItsLastTimeoutOnce() {
        run("XGROUP POLICY q g REDELIVER 1000 MAXDELIVER 1 DEADLETTER q:dead");
        add(1);
        take();
        run("XGROUP POLICY q g REDELIVER 1000 MAXDELIVER 2 DEADLETTER q:dead");
        member.idle(2);

        exec(
                "XGROUP POLICY q g REDELIVER 1000 MAXDELIVER 1 DEADLETTER q:dead",
                "XREADGROUP GROUP g d CLAIM 0 STREAMS q >");
        member.idle(1);

        assertEquals("1", ask("XLEN q:dead"));
        assertEquals(List.of("1 c timeout"), history("1"));
    }

    @Test
    void recordSharesTheBatchOfItsCommand() {
        add(1);
        take();
        final int entries = member.count(RecordKind.TABLE);

        run("XNACK q g FAIL IDS 1 1 REASON boom STACK " + "s".repeat(8000));

        assertEquals(entries + 1, member.count(RecordKind.TABLE));
    }

    @Test
    void longTextsAreCutAndStoredOnce() {
        final String stack = IntStream.range(0, 3000).mapToObj(i -> "f" + i).collect(Collectors.joining());
        add(250);
        run(READ_ALL);

        assertEquals("250", ask("XNACK q g FAIL IDS 250 " + ids(250) + " REASON " + stack + " STACK " + stack));

        for (final String id : List.of("1", "100", "101", "250")) {
            assertEquals(stack.substring(0, 1024), failures(id).get(0).text("error"));
            assertEquals(stack.substring(0, 8192), failures(id).get(0).text("stack"));
        }
        assertTrue(recordBytes() < 250 * 100 + 10_000, recordBytes() + " bytes");
    }

    @Test
    void largestMessageGetsItsDeadLetterAndItsRecord() {
        run("XADD q 1 f " + "v".repeat(member.maxEntryBytes - 33 * 1024));
        member.ask(READ);

        run("XNACK q g FATAL IDS 1 1 REASON " + "r".repeat(1024) + " STACK " + "s".repeat(8192));

        assertEquals("1", ask("XLEN q:dead"));
        assertEquals(8192, failures("1").get(0).text("stack").length());
    }

    @Test
    void discardedTransactionLeavesNone() {
        add(1);
        take();

        assertError("EXECABORT", "", exec("XNACK q g FAIL IFOWNER c IDS 1 1 REASON aborted", "XADD q 1 f v"));
        exec("XNACK q g FAIL IFOWNER c IDS 1 1 REASON kept", "XADD q 2 f v");

        assertEquals(List.of("1 c kept"), history("1"));
    }

    @Test
    void invalidRequestsNameTheirCause() {
        add(1);
        take();

        assertRefused("ERR", "need REASON", "XNACK q g FAIL IDS 1 1 STACK s");
        assertRefused("ERR", "need REASON", "XNACK q g FAIL IDS 1 1 ATTEMPTS 2");
        assertRefused("ERR", "ATTEMPTS", "XNACK q g FAIL IDS 1 1 REASON r ATTEMPTS -1");
        assertRefused("ERR", "stream ID", "XINFO FAILURES q g x");
        assertRefused("ERR", "invalid reference", "XINFO FAILURES q g x:y");
        assertRefused("NOGROUP", "", "XINFO FAILURES q missing 1");
        assertRefused("ERR", "state", "XINFO PENDING q g - 1 FULL");
        run(plainQueue("plain"));
        assertRefused("NOGROUP", "JOBS", "XINFO FAILURES plain g key:k");
        assertEquals("running", state("queue:1-0"));
    }
}
