package io.quorumlog.raft;

import static io.quorumlog.raft.CoreFixture.ELECTION_TIMEOUT_MS;
import static io.quorumlog.raft.CoreFixture.HEARTBEAT_MS;
import static io.quorumlog.raft.Messages.appendReply;
import static io.quorumlog.raft.Messages.preVoteReply;
import static io.quorumlog.raft.Messages.preVoteRequest;
import static io.quorumlog.raft.Messages.transferPreVoteRequest;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.ProtocolException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Members whose messages take long: they wait for each other as long as that, and not for ever. */
class FarMembersTest {
    private static final long WAY_AND_BACK_MS = 100;

    /** Member 1 of three asks for pre-votes; 3 has the same log. */
    private final CoreFixture fixture = CoreFixture.puppets(3, 4, 1, 4);

    private String answerTo3() {
        final List<String> sent = fixture.taken(1, 3);
        return sent.stream()
                .filter(message -> message.startsWith("PreVoteReply"))
                .findFirst()
                .orElse("none");
    }

    @Test
    void rivalThatHasNeverAnsweredHasAskedBeforeItHeardOfTheOther() {
        fixture.timeout(1);

        fixture.advance(ELECTION_TIMEOUT_MS - 1);
        fixture.receive(1, preVoteRequest(3, 5, 2, 4));
        assertEquals("PreVoteReply term=4 requested=5 refused", answerTo3());

        fixture.advance(1);
        fixture.receive(1, preVoteRequest(3, 5, 2, 4));
        assertEquals("PreVoteReply term=4 requested=5 granted", answerTo3());
    }

    @Test
    void whoLeavesAnElectionToAnotherWaitsForAsLongAsItTakes() {
        fixture.timeout(1);
        fixture.advance(WAY_AND_BACK_MS);
        fixture.receive(1, preVoteReply(3, 4, 5, false));

        fixture.advance(WAY_AND_BACK_MS - 1);
        fixture.receive(1, preVoteRequest(3, 5, 2, 4));
        assertEquals("PreVoteReply term=4 requested=5 refused", answerTo3());

        fixture.advance(1);
        fixture.draws(1, 0);
        fixture.receive(1, preVoteRequest(3, 5, 2, 4));
        assertEquals("PreVoteReply term=4 requested=5 granted", answerTo3());
        fixture.advance(2 * WAY_AND_BACK_MS - 1);
        fixture.fire(1);
        assertEquals(RoleKind.FOLLOWER, fixture.role(1));
        fixture.advance(1);
        fixture.fire(1);
        assertEquals(RoleKind.PRE_CANDIDATE, fixture.role(1));
    }

    /** The mistake: a candidate that can't win asks again and again, and keeps the others from their own campaigns. */
    @Test
    void campaignIsPostponedOnceAndNotByEachRequest() {
        fixture.timeout(1);
        fixture.advance(WAY_AND_BACK_MS);
        fixture.receive(1, preVoteReply(3, 4, 5, false));
        fixture.receive(1, Messages.appendEntries(2, 4, 2, 4, 0));
        final long deadlineMs = fixture.nowMs() + 2 * ELECTION_TIMEOUT_MS + 2 * WAY_AND_BACK_MS;

        fixture.advance(ELECTION_TIMEOUT_MS);
        while (fixture.role(1) == RoleKind.FOLLOWER) {
            assertTrue(fixture.nowMs() < deadlineMs, "still waits");
            fixture.receive(1, preVoteRequest(3, 5, 2, 4));
            fixture.advance(10);
            fixture.fire(1);
        }
    }

    private List<String> named(final long ms) {
        final long askedMs = fixture.nowMs();
        while (fixture.nowMs() < askedMs + ms) {
            fixture.advance(10);
            fixture.fire(1);
        }
        fixture.takeEvents();
        fixture.receive(1, preVoteReply(3, 4, 5, false));
        final List<String> events = fixture.takeEvents().stream()
                .filter(event -> event.contains("too far away"))
                .toList();
        fixture.timeout(1); // asks anew
        return events;
    }

    @Test
    void memberThatIsTooFarAwayIsNamedOnceItWasMeasuredTwice() {
        fixture.timeout(1);

        assertEquals(List.of(), named(400), "it may have been busy");
        assertEquals(List.of("1 finds 3 too far away ms=400 fitting=800"), named(410));
        assertEquals(List.of(), named(500), "that timeout would do");
        assertEquals(List.of(), named(900));
        assertEquals(List.of("1 finds 3 too far away ms=900 fitting=1800"), named(900));
    }

    /** Answers each pre-vote request to member 3 after a delay, and returns the warnings of one minute. */
    private List<String> warningsAtRoundTrip(final long roundTripMs) {
        final Deque<Long> repliesDueMs = new ArrayDeque<>();
        final long endMs = fixture.nowMs() + 60_000;
        while (fixture.nowMs() < endMs) {
            fixture.advance(10);
            fixture.fire(1);
            fixture.taken(1, 3).forEach(request -> repliesDueMs.add(fixture.nowMs() + roundTripMs));
            while (!repliesDueMs.isEmpty() && repliesDueMs.peek() <= fixture.nowMs()) {
                repliesDueMs.remove();
                fixture.receive(1, preVoteReply(3, 4, 5, false));
            }
        }
        return fixture.takeEvents().stream()
                .filter(event -> event.contains("too far away"))
                .toList();
    }

    /** The member retries before the first reply arrives, and replies do not identify their request. */
    @ParameterizedTest
    @ValueSource(longs = {640, 650, 970, 1_300})
    void warningGivesTheWholeRoundTripWhenRequestsOverlap(final long roundTripMs) {
        assertEquals(
                List.of("1 finds 3 too far away ms=" + roundTripMs + " fitting=" + 2 * roundTripMs),
                warningsAtRoundTrip(roundTripMs));
    }

    @Test
    void lostRequestToANearbyMemberCausesNoWarning() {
        fixture.timeout(1);
        fixture.dropAll();

        assertEquals(List.of(), warningsAtRoundTrip(10));
    }

    /** 3.10: each step of a handover takes a way and back, so each has an election timeout. */
    @Test
    void handoverEndsAnElectionTimeoutAfterItsLastStep() {
        fixture.winAmongPuppets();
        fixture.receive(1, appendReply(2, 5, 3, 0));
        fixture.transfer(1, 2);

        fixture.advance(ELECTION_TIMEOUT_MS - 1);
        fixture.receive(1, appendReply(3, 5, 3, 0));
        fixture.receive(1, transferPreVoteRequest(2, 6, 3, 5));
        fixture.advance(ELECTION_TIMEOUT_MS - 1);
        fixture.receive(1, appendReply(3, 5, 3, 0));
        fixture.fire(1);
        assertTrue(fixture.core(1).isTransferring());

        fixture.receive(1, transferPreVoteRequest(2, 6, 3, 5));
        fixture.advance(1);
        fixture.fire(1);
        assertFalse(fixture.core(1).isTransferring(), "asking again is no step");
    }

    /** The mistake: a leader that slept finds requests from long ago, and begins the transfer anew with each. */
    @Test
    void leaderThatSleptAgreesToNoTransferAnyMore() {
        fixture.winAmongPuppets();
        fixture.receive(1, appendReply(2, 5, 3, 0));
        fixture.transfer(1, 2);
        fixture.dropAll();

        fixture.advance(ELECTION_TIMEOUT_MS);
        fixture.receive(1, transferPreVoteRequest(2, 6, 3, 5));

        assertEquals(List.of("PreVoteReply term=5 requested=6 refused transfer"), fixture.taken(1, 2));
    }

    /** 3.10: who was agreed to may win for as long as he has not answered the leader that took that back. */
    @Test
    void memberThatWasAgreedToMayWinUntilItFollowsAgain() {
        fixture.winAmongPuppets();
        fixture.receive(1, appendReply(2, 5, 3, 0));
        fixture.transfer(1, 2);
        fixture.receive(1, transferPreVoteRequest(2, 6, 3, 5));
        fixture.advance(ELECTION_TIMEOUT_MS - 1);
        fixture.receive(1, appendReply(3, 5, 3, 0));
        fixture.fire(1);
        fixture.dropAll();

        fixture.advance(1);
        fixture.fire(1);
        assertFalse(fixture.core(1).isTransferring());
        assertTrue(fixture.core(1).isTransferOpen());
        final String heartbeat = fixture.taken(1, 2).get(0);
        final long round = Long.parseLong(heartbeat.replaceAll(".*round=(\\d+).*", "$1"));

        fixture.receive(1, appendReply(2, 5, 3, round - 1));
        assertTrue(fixture.core(1).isTransferOpen());
        fixture.receive(1, appendReply(2, 5, 3, round));
        assertFalse(fixture.core(1).isTransferOpen());
    }

    /** Who never asked whether he may campaign can't win. */
    @Test
    void memberThatWasNotAgreedToCannotWinLater() {
        fixture.winAmongPuppets();
        fixture.receive(1, appendReply(2, 5, 3, 0));
        fixture.transfer(1, 2);

        fixture.advance(ELECTION_TIMEOUT_MS);
        fixture.receive(1, appendReply(3, 5, 3, 0));
        fixture.fire(1);

        assertFalse(fixture.core(1).isTransferOpen());
    }

    /** Only a defect or damaged memory can send it. */
    @Test
    void answerToARoundThatHasNotBegunIsRefused() {
        fixture.winAmongPuppets();
        fixture.advance(HEARTBEAT_MS);
        fixture.fire(1);
        final String heartbeat = fixture.taken(1, 2).get(0);
        final long round = Long.parseLong(heartbeat.replaceAll(".*round=(\\d+).*", "$1"));

        fixture.receive(1, appendReply(2, 5, 3, round));
        assertThrows(ProtocolException.class, () -> fixture.receive(1, appendReply(2, 5, 3, round + 1)));
    }
}
