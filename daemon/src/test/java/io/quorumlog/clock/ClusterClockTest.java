package io.quorumlog.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.peer.ClockReading;
import io.quorumlog.membership.PeerTransport;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

/** Member 1 among others whose clocks are numbers, and who answer when the test says so. */
final class ClusterClockTest {
    private static final long SECOND_NS = 1_000_000_000L;
    private static final long HOUR_MS = 3_600_000;
    private static final long YEARS_MS = 73L * 365 * 24 * HOUR_MS;
    private static final long TRUE_MS = 1_800_000_000_000L;
    private static final long TURN_NS = 50_000_000;

    private final Map<Integer, Long> lies = new HashMap<>();
    private final List<Question> questions = new ArrayList<>();
    /** Any number: the monotonic clock begins anywhere. */
    private final long beganNs = -5 * SECOND_NS;

    private long nowNs = beganNs;
    private long lieMs;
    private ClusterClock clock;

    private record Question(int member, long askedNs, boolean hasLeapt) {}

    private final class Transport implements PeerTransport {
        private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[ClockReading.LENGTH]);
        private int claimedFor;

        @Override
        public MutableDirectBuffer claim(final int member, final int maxLength) {
            claimedFor = member;
            return isFull ? null : buffer;
        }

        @Override
        public int claimedOffset() {
            return 0;
        }

        @Override
        public void commit(final int length) {
            final ClockReading reading = Readings.read(buffer);
            if (reading.isAnswer()) {
                answers.add(reading.wallMs());
            } else {
                questions.add(new Question(claimedFor, reading.askedNs(), reading.hasLeapt()));
            }
        }
    }

    private final List<Long> answers = new ArrayList<>();
    private boolean isFull;

    private void begin(final int members) {
        final int[] peers = new int[members - 1];
        for (int i = 0; i < peers.length; i++) {
            peers[i] = i + 2;
            lies.put(peers[i], 0L);
        }
        clock = new ClusterClock(1, peers, new Transport());
        clock.time(nowNs, trueMs() + lieMs);
    }

    private void connect(final int... members) {
        for (final int member : members) {
            clock.onConnection(member, true);
        }
    }

    private long trueMs() {
        return TRUE_MS + (nowNs - beganNs) / 1_000_000;
    }

    private void pass(final long ns) {
        for (final long endNs = nowNs + ns; nowNs < endNs; ) {
            nowNs += TURN_NS;
            clock.time(nowNs, trueMs() + lieMs);
            clock.fireTimers();
        }
    }

    /** The machine slept: of all clocks only the monotonic one has stood still. */
    private long sleptMs;

    private void answer(final int... members) {
        for (final int member : members) {
            final Question asked = questions.stream()
                    .filter(question -> question.member() == member)
                    .reduce((first, last) -> last)
                    .orElseThrow();
            questions.removeIf(question -> question.member() == member);
            clock.onReading(member, Readings.answer(member, asked.askedNs(), trueMs() + sleptMs + lies.get(member)));
        }
    }

    /** What stamps are wrong by. */
    private void assertStampsLieBy(final long ms) {
        assertEquals(ms, clock.stampMs() - trueMs());
    }

    @Test
    void clockThatOthersConfirmStampsEntries() {
        lieMs = 700;
        begin(3);
        connect(2, 3);
        answer(2, 3);

        assertStampsLieBy(700);
        assertFalse(clock.isContradicted());
        assertFalse(clock.isUnconfirmed());
    }

    @Test
    void clockThatIsWrongFromTheStartStampsNothing() {
        lieMs = YEARS_MS;
        begin(3);
        connect(2);
        answer(2);
        assertStampsLieBy(0);

        connect(3);
        answer(3);
        pass(20 * SECOND_NS);

        assertStampsLieBy(0);
        assertTrue(clock.isContradicted());
        assertTrue(clock.isRight(2));
    }

    /** The mistake: a leader's clock stands in 2099 for one append, and all later entries have that stamp. */
    @Test
    void leapCountsOnlyWhenTheOthersHaveBeenAsked() {
        begin(3);
        connect(2, 3);
        answer(2, 3);
        lieMs = YEARS_MS;
        pass(TURN_NS);
        assertStampsLieBy(0);
        assertTrue(questions.stream().allMatch(Question::hasLeapt));

        answer(2);
        assertStampsLieBy(0);
        answer(3);
        assertStampsLieBy(0);
        assertTrue(clock.isContradicted());

        lieMs = 0;
        pass(TURN_NS);
        answer(2, 3);
        assertFalse(clock.isContradicted());
        assertStampsLieBy(0);
    }

    @Test
    void leapToTheRightTimeCountsWhenTheOthersSayThatItIs() {
        lieMs = -HOUR_MS;
        begin(3);
        lies.put(2, -HOUR_MS);
        connect(2, 3);
        answer(2, 3);
        assertStampsLieBy(-HOUR_MS);

        lies.put(2, 0L);
        lieMs = 0;
        pass(TURN_NS);
        assertStampsLieBy(-HOUR_MS);
        answer(2, 3);

        assertStampsLieBy(0);
    }

    @Test
    void majorityIsRightEvenIfItIsWrong() {
        begin(3);
        lies.put(2, HOUR_MS);
        lies.put(3, HOUR_MS + 10);
        connect(2, 3);
        answer(2, 3);

        assertStampsLieBy(HOUR_MS);
        assertTrue(clock.isContradicted());
    }

    /** The mistake: of five, two can't be reached and one is wrong in another way, and the leap counts. */
    @Test
    void leapDoesNotCountWhereAllDifferAndOneAgreesWithTheTimeSoFar() {
        begin(5);
        connect(2, 3);
        answer(2, 3);
        lies.put(3, -HOUR_MS);
        lieMs = YEARS_MS;
        pass(TURN_NS);
        answer(2, 3);
        assertStampsLieBy(0);
        pass(ClusterClock.ANSWER_NS);
        assertStampsLieBy(0);
        assertTrue(clock.isContradicted());

        pass(ClusterClock.RENEWAL_NS);
        answer(2, 3);
        assertStampsLieBy(0);
    }

    @Test
    void withFewerToCompareALeapCountsLater() {
        begin(3);
        connect(2, 3);
        answer(2, 3);
        clock.onConnection(3, false);
        lieMs = HOUR_MS;
        pass(TURN_NS);
        answer(2);
        assertStampsLieBy(0);

        pass(ClusterClock.ANSWER_NS);

        assertStampsLieBy(HOUR_MS);
        assertTrue(clock.isUnconfirmed());
        assertEquals(1, clock.unconfirmedLeaps());
        assertEquals(HOUR_MS, clock.unconfirmedLeapMs());
    }

    @Test
    void whatAComparisonHasShownOutlivesTheOthersConnections() {
        lieMs = YEARS_MS;
        begin(3);
        connect(2, 3);
        answer(2, 3);
        clock.onConnection(2, false);
        clock.onConnection(3, false);
        pass(20 * SECOND_NS);
        assertStampsLieBy(0);

        lieMs -= 5_000;
        pass(20 * SECOND_NS);

        assertStampsLieBy(0);
        assertTrue(clock.isContradicted());
    }

    @Test
    void clockThatWasWrongCountsAgainWithoutTheOthersIfItAgreesWithWhatTheySaid() {
        lieMs = YEARS_MS;
        begin(3);
        connect(2, 3);
        answer(2, 3);
        clock.onConnection(2, false);
        lieMs = 800;
        pass(ClusterClock.ANSWER_NS + TURN_NS);

        assertStampsLieBy(800);
        assertFalse(clock.isContradicted());
        assertEquals(0, clock.unconfirmedLeaps());
    }

    /** The mistake: the time for answers has passed when the process wakes, and nobody has read them yet. */
    @Test
    void processThatStoodStillWaitsForAnswersAllTheSame() {
        begin(3);
        connect(2, 3);
        answer(2, 3);
        lieMs = YEARS_MS;
        pass(TURN_NS);
        nowNs += 60 * SECOND_NS;
        clock.time(nowNs, trueMs() + lieMs);
        answer(2, 3);
        clock.fireTimers();
        assertStampsLieBy(0);

        answer(2, 3);
        assertStampsLieBy(0);
        assertTrue(clock.isContradicted());
    }

    /** Then it is the monotonic clock that is behind, and with it all that is known of the others. */
    @Test
    void machineThatSleptIsNotContradicted() {
        begin(3);
        connect(2, 3);
        answer(2, 3);
        lieMs = HOUR_MS;
        sleptMs = HOUR_MS;
        pass(TURN_NS);
        answer(2);
        assertStampsLieBy(0);
        answer(3);

        assertStampsLieBy(HOUR_MS);
        assertFalse(clock.isContradicted());
    }

    @Test
    void clusterOfOneGoesByItsOwnClock() {
        begin(1);
        assertStampsLieBy(0);
        lieMs = HOUR_MS;
        pass(TURN_NS);

        assertStampsLieBy(HOUR_MS);
        assertEquals(1, clock.unconfirmedLeaps());
    }

    @Test
    void answerThatMayBeOldIsNotUsedAndAskedForAnew() {
        begin(3);
        connect(2, 3);
        pass(ClusterClock.ANSWER_NS);
        lies.put(2, HOUR_MS);
        lies.put(3, HOUR_MS);
        answer(2, 3);
        assertStampsLieBy(0);
        assertFalse(clock.isKnown(2));

        pass(TURN_NS);
        answer(2, 3);
        assertStampsLieBy(HOUR_MS);
    }

    @Test
    void slowDriftIsFoundByAskingNowAndThen() {
        begin(3);
        connect(2, 3);
        answer(2, 3);
        questions.clear();
        pass(ClusterClock.RENEWAL_NS - TURN_NS);
        assertEquals(List.of(), questions);
        while (lieMs <= ClockComparison.TOLERANCE_MS) {
            lieMs += ClusterClock.LEAP_MS - 1;
            pass(TURN_NS);
        }
        pass(ClusterClock.RENEWAL_NS);
        answer(2, 3);

        assertStampsLieBy(0);
    }

    /** The mistake: a leader whose clock is about a minute off hands over each minute. */
    @Test
    void clockAtTheLimitIsNotJudgedByTurns() {
        lieMs = ClockComparison.TOLERANCE_MS + 10;
        begin(3);
        connect(2, 3);
        answer(2, 3);
        assertTrue(clock.isContradicted());
        lieMs -= 20;
        pass(ClusterClock.RENEWAL_NS);
        answer(2, 3);
        assertTrue(clock.isContradicted());

        lieMs = ClockComparison.TOLERANCE_MS / 2 - 10;
        pass(TURN_NS);
        answer(2, 3);
        assertFalse(clock.isContradicted());
    }

    @Test
    void memberWhoseClockHasLeaptIsAskedAndAnswered() {
        lieMs = HOUR_MS;
        begin(3);
        connect(2, 3);
        answer(2, 3);
        assertTrue(clock.isKnown(2));

        clock.onReading(2, Readings.question(2, 77, true));
        assertEquals(List.of(trueMs() + HOUR_MS), answers);
        assertFalse(clock.isKnown(2));
        pass(TURN_NS);
        assertEquals(List.of(2), questions.stream().map(Question::member).toList());
        assertFalse(questions.get(0).hasLeapt());
    }

    @Test
    void questionForWhichThereIsNoRoomIsAskedLater() {
        isFull = true;
        begin(3);
        connect(2, 3);
        assertEquals(List.of(), questions);
        isFull = false;
        pass(TURN_NS);

        assertEquals(2, questions.size());
    }

    @Test
    void memberOfAnEarlierVersionIsNotThereToCompare() {
        lieMs = HOUR_MS;
        begin(3);
        connect(2, 3);
        answer(2);
        assertStampsLieBy(0);
        assertFalse(clock.isUnconfirmed());

        pass(ClusterClock.ANSWER_NS);

        assertStampsLieBy(HOUR_MS);
        assertTrue(clock.isUnconfirmed());
    }
}
