package io.quorumlog.stream;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** XGROUP SETID under ORDERBY. */
class GroupResetTest extends QueueFixture {
    private static final String PATIENT = "REDELIVER 50000 BACKOFF 99000 ORDERBY k";

    private void finish(final int messages) {
        for (int id = 1; id <= messages; id++) {
            assertEquals(List.of(id), read());
            member.ask("XACK s g " + id);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " MAXPENDING 1", " MAXPENDING 2"})
    void replayIsInTheStreamsOrder(final String limit) {
        start("aaaaa", PATIENT + limit);
        finish(3);
        member.ask("XGROUP SETID s g 0");

        assertEquals(range(1, 5), drain());
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " MAXPENDING 1"})
    void replayPrecedesAMessageThatWaitsForItsRetry(final String limit) {
        start("aaaaa", PATIENT + limit);
        finish(3);
        member.ask(READ, "XNACK s g FAIL IDS 1 4", "XGROUP SETID s g 0");

        assertEquals(range(1, 5), drain());
    }

    @ParameterizedTest
    @ValueSource(strings = {"XNACK s g SILENT IDS 1 4", "XGROUP DELCONSUMER s g c"})
    void replayWaitsForTheMessageInFlightAndPrecedesItsRedelivery(final String release) {
        start("aaaaa", PATIENT);
        finish(3);
        read();
        assertEquals(List.of(), readAfter("XGROUP SETID s g 0"));
        member.ask(release);

        assertEquals(range(1, 5), drain());
    }

    @Test
    void replayReachesAMessageThatASearchHasRefused() {
        start("abcdefghijklmnopqrstuvwxyzZ", PATIENT);
        read();
        IntStream.rangeClosed(1, 10).forEach(id -> member.ask("XACK s g " + id));
        member.ask("XGROUP DELCONSUMER s g c", "XGROUP SETID s g 0");

        assertEquals(range(1, 27), drain().stream().sorted().toList());
    }

    @Test
    void replayNeedsNoRoomForMoreWaitingMessages() {
        start("a".repeat(400), PATIENT);
        restartWithTable(64 << 10);
        finish(200);
        member.ask("XGROUP SETID s g 0");

        assertEquals(range(1, 400), drain());
    }

    @Test
    void replayIsInOrderWhilePendingMessagesFindNoRoomInTheirQueue() {
        start("a".repeat(400), "REDELIVER 99000");
        read();
        member.ask("XACK s g 1 2 3", "XGROUP DELCONSUMER s g c");
        restartWithTable(64 << 10);
        member.ask("XGROUP POLICY s g " + PATIENT, "XGROUP SETID s g 0");

        assertEquals(range(1, 400), drain());
    }

    @Test
    void replayIsInOrderWhileRequeuedMessagesFindNoRoomInTheirQueue() {
        start("a".repeat(400), PATIENT);
        restartWithTable(64 << 10);
        finish(4);
        member.ask(
                READ,
                "XGROUP DELCONSUMER s g c",
                "XGROUP SETID s g 0",
                "XNACK s g FAIL IDS 3 2 3 4 RETRYCOUNT 0 FORCE");

        assertEquals(range(1, 400), drain());
    }

    @Test
    void severalRequeuedMessagesJoinBeforeOneThatIsInFlight() {
        start("aaaaaa", PATIENT);
        finish(4);
        member.ask(READ, "XGROUP SETID s g 0", "XNACK s g FAIL IDS 2 2 3 RETRYCOUNT 0 FORCE");
        assertEquals(List.of(), readAfter(READ));
        member.ask("XGROUP DELCONSUMER s g c");

        assertEquals(range(1, 6), drain());
    }

    @Test
    void claimTakesNoTimedOutMessageAheadOfTheReplay() {
        start("aaa", ORDERED);
        finish(1);
        member.ask(READ, "XGROUP SETID s g 0");
        member.idle(3);

        assertEquals("*0", member.ask("XCLAIM s g d 1 2 JUSTID"));
        assertEquals(range(1, 3), drain());
    }

    @ParameterizedTest
    @CsvSource({
        "XNACK s g SILENT IDS 1 1, 1",
        "XNACK s g FAIL IDS 1 1 RETRYCOUNT 0, 1",
        "XNACK s g FAIL IDS 1 2 RETRYCOUNT 0 FORCE, 2"
    })
    void resetToTheEndKeepsAMessageThatWasReturnedWithoutADelivery(final String request, final int pending) {
        start("aaa", PATIENT);
        member.ask(READ, request, "XGROUP SETID s g $");

        assertEquals(pending, field("XINFO WAITING s g", "pending"));
    }

    @Test
    void trimAckedCountsSkippedWaitingMessagesAsUnread() {
        start("aaaaa", PATIENT);
        member.ask("XCFGSET s TRIMACKED 0", READ, "XGROUP SETID s g $", "XACK s g 1");
        member.idle(4);

        assertEquals(4, member.replica.figures().groups().trouble().removedUnread());
    }

    @Test
    void purgeCountsNoMessageAsLost() {
        start("aaaaa", PATIENT);
        member.ask("XCFGSET s TRIMACKED 0", READ);
        add("ab");
        member.ask("XGROUP SETID s g $ ENTRIESREAD 7", "XACK s g 1");
        member.idle(4);
        assertEquals(":0", member.ask("XLEN s"));
        assertEquals(0, member.replica.figures().groups().trouble().removedUnread());
    }

    @Test
    void trimAckedCountsNothingThatWasReceivedBeforeAnAbandonedReplay() {
        start("abcde", PATIENT);
        drain();
        add("fg");
        member.ask("XGROUP SETID s g 0", "XGROUP SETID s g $", "XCFGSET s TRIMACKED 0");
        member.idle(4);

        assertEquals(2, member.replica.figures().groups().trouble().removedUnread());
    }

    @ParameterizedTest
    @ValueSource(strings = {"5", "+", "0,5", "0,read,5"})
    void resetToAnIdLosesNoWaitingMessage(final String steps) {
        start("aaaaa", PATIENT);
        finish(1);
        for (final String step : steps.split(",", -1)) {
            member.ask(step.equals("read") ? READ : "XGROUP SETID s g " + step);
        }
        member.ask("XACK s g 1");

        assertEquals(range(2, 5), drain());
    }

    @Test
    void resetToTheEndSkipsWaitingMessagesButKeepsReceivedAndRequeuedOnes() {
        start("aaabb" + "a".repeat(3000) + "cc", PATIENT);
        assertEquals(List.of(List.of(1, 4), List.of(3006)), List.of(read(), read()));
        assertEquals(List.of(2), readAfter("XACK s g 1"));
        member.ask("XNACK s g FAIL IDS 1 1 RETRYCOUNT 0 FORCE", READ, "XNACK s g FAIL IDS 1 4", "XACK s g 3006");
        add("d");

        assertEquals("+OK", member.ask("XGROUP SETID s g $"));
        assertEquals(
                "XGROUP SETID s g $ (skipped 3003 messages that waited for their key)",
                member.audits.get(member.audits.size() - 1));
        assertTrue(member.ask("XPENDING s g").startsWith("*4 :3 $3 1-0 $3 4-0"));
        assertEquals(1, lag());
        assertEquals(List.of(1), readAfter("XACK s g 2"));
        add("e");
        assertEquals(List.of(3009), read());
    }

    @Test
    void resetToTheEndIsAtomicInATransaction() {
        start("a".repeat(1500), PATIENT);
        read();

        assertTrue(member.ask("MULTI", "XGROUP SETID s g $", "XPENDING s g", "EXEC")
                .contains("*2 +OK *4 :1 "));
    }
}
