package io.quorumlog.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.peer.ClockReading;
import io.quorumlog.membership.PeerTransport;
import io.quorumlog.replica.ReplicaPort;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import java.util.stream.IntStream;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What member 1 says and does about its clock, as one of three or alone. Others answer at once. */
final class ClockWatchTest {
    private static final long SECOND_NS = 1_000_000_000L;
    private static final long TRUE_MS = 1_800_000_000_000L;
    private static final long HOUR_MS = 3_600_000;

    private final List<String> lines = new ArrayList<>();
    private final List<List<Integer>> handovers = new ArrayList<>();
    private boolean leads;
    private boolean hasMajority = true;
    private boolean canHandOver = true;
    private long lastTimestampMs;
    private long confirmedLieMs;

    private long nowNs = -1_000_000 * SECOND_NS;
    private long lieMs;
    private final long[] othersLieMs = new long[4];
    private ClusterClock clock;
    private ClockWatch watch;

    private void begin(final int... peers) {
        clock = new ClusterClock(1, peers, new AnsweringPeers());
        final ReplicaPort replica = (ReplicaPort) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {ReplicaPort.class}, this::callReplica);
        watch = new ClockWatch(clock, replica, new ClockNews() {
            @Override
            public void onTrouble(final String line) {
                lines.add("WARN " + line);
            }

            @Override
            public void onRelief(final String line) {
                lines.add("INFO " + line);
            }
        });
        turn();
    }

    private Object callReplica(final Object proxy, final Method method, final Object... arguments) {
        return switch (method.getName()) {
            case "isLeader" -> leads;
            case "lastTimestampMs" -> lastTimestampMs;
            case "onClockMajority" -> hasMajority = (boolean) arguments[0];
            case "onClockConfirmed" -> confirmedLieMs = (long) arguments[0] - trueMs();
            case "handOver" -> {
                handovers.add(IntStream.of(2, 3)
                        .filter((IntPredicate) arguments[0])
                        .boxed()
                        .toList());
                yield canHandOver;
            }
            default -> throw new UnsupportedOperationException(method.getName());
        };
    }

    private final class AnsweringPeers implements PeerTransport {
        private final UnsafeBuffer buffer = new UnsafeBuffer(new byte[ClockReading.LENGTH]);
        private int claimedFor;

        @Override
        public MutableDirectBuffer claim(final int member, final int maxLength) {
            claimedFor = member;
            return buffer;
        }

        @Override
        public int claimedOffset() {
            return 0;
        }

        @Override
        public void commit(final int length) {
            final int member = claimedFor;
            final long askedNs = Readings.read(buffer).askedNs();
            answers.add(
                    () -> clock.onReading(member, Readings.answer(member, askedNs, trueMs() + othersLieMs[member])));
        }
    }

    private final List<Runnable> answers = new ArrayList<>();

    private long trueMs() {
        return TRUE_MS + 1_000_001_000L + nowNs / 1_000_000;
    }

    private void turn() {
        nowNs += SECOND_NS / 2;
        clock.time(nowNs, trueMs() + lieMs);
        clock.fireTimers();
        final List<Runnable> due = new ArrayList<>(answers);
        answers.clear();
        due.forEach(Runnable::run);
        watch.onIteration(nowNs);
    }

    private void turns(final int count) {
        for (int i = 0; i < count; i++) {
            turn();
        }
    }

    private void connectAll() {
        clock.onConnection(2, true);
        clock.onConnection(3, true);
        turn();
    }

    private void assertSaid(final String... beginnings) {
        assertEquals(beginnings.length, lines.size(), lines::toString);
        for (int i = 0; i < beginnings.length; i++) {
            assertTrue(lines.get(i).startsWith(beginnings[i]), lines::toString);
        }
        lines.clear();
    }

    @Test
    void nothingIsSaidWhereClocksAgree() {
        leads = true;
        lastTimestampMs = TRUE_MS + 50_000;
        begin(2, 3);
        connectAll();
        turns(200);

        assertSaid();
        assertEquals(List.of(), handovers);
    }

    @ParameterizedTest
    @CsvSource({"2, 2, 2, 2", "2, 2, 0, 0", "2, 0, 0, 0", "0, 2, 2, 2"})
    void jumpIsConfirmedOnlyByTwoOtherMembers(final int own, final int second, final int third, final int confirmed) {
        begin(2, 3);
        connectAll();
        lieMs = own * HOUR_MS;
        othersLieMs[2] = second * HOUR_MS;
        othersLieMs[3] = third * HOUR_MS;
        turns(own == 0 ? 200 : 1);

        assertEquals(confirmed * HOUR_MS, confirmedLieMs);
    }

    @Test
    void leaderWithAWrongClockNamesTheClocksAndHandsOverOnce() {
        leads = true;
        begin(2, 3);
        connectAll();
        lieMs = HOUR_MS;
        turns(200);

        assertEquals(List.of(List.of(2, 3)), handovers);
        assertSaid(
                "WARN clock=wrong shows=2027-01-15T09:00:02Z others=\"2=2027-01-15T08:00:02Z 3=2027-01-15T08:00:02Z\"");

        lieMs = 0;
        turns(3);
        assertSaid("INFO clock=right");
        lieMs = -HOUR_MS;
        turns(3);
        assertEquals(2, handovers.size());
    }

    @Test
    void followerWithAWrongClockHandsOverWhenItLeads() {
        lieMs = HOUR_MS;
        begin(2, 3);
        connectAll();
        assertSaid("WARN clock=wrong");
        assertEquals(List.of(), handovers);

        leads = true;
        canHandOver = false;
        turns(4);
        canHandOver = true;
        turns(20);
        assertEquals(3, handovers.size());
    }

    @Test
    void leaderSaysNothingWhereTheOnlyOneToCompareAgrees() {
        leads = true;
        begin(2, 3);
        clock.onConnection(2, true);
        turns(200);

        assertSaid();
    }

    @Test
    void leaderWithTooFewToCompareSaysSoOnce() {
        leads = true;
        othersLieMs[2] = HOUR_MS;
        begin(2, 3);
        clock.onConnection(2, true);
        turns(200);

        assertSaid("WARN clock=unconfirmed");
        assertEquals(List.of(), handovers);
    }

    @Test
    void clusterOfOneSaysOnlyThatItsClockHasLeapt() {
        leads = true;
        begin();
        turns(20);
        assertSaid();

        lieMs = HOUR_MS;
        turns(20);
        assertSaid("WARN clock=unconfirmed shows=2027-01-15T09:00:12Z others=\"\" reason=\"the clock jumped by 3600 s");
    }

    @Test
    void logWhoseLastStampLiesInTheFutureIsNamedOnceWithThatTime() {
        lastTimestampMs = 4_070_908_800_000L;
        begin(2, 3);
        assertSaid();
        connectAll();
        turns(200);

        assertSaid("WARN log=ahead last-timestamp=2099-01-01T00:00:00Z time=2027-01-15T08:00:02Z");
    }

    @ParameterizedTest
    @CsvSource({"0, 0, 0, true", "0, 0, 1, true", "-1, 0, 0, true", "-1, 0, 1, false"})
    void majorityMustAgreeWithTheStamps(
            final int ownHours, final int secondHours, final int thirdHours, final boolean agrees) {
        lieMs = ownHours * HOUR_MS;
        othersLieMs[2] = secondHours * HOUR_MS;
        othersLieMs[3] = thirdHours * HOUR_MS;
        begin(2, 3);
        assertFalse(hasMajority);
        connectAll();
        turns(20);
        assertEquals(agrees, hasMajority);
    }

    @Test
    void oneOfOneIsAMajorityButTwoOfFourAreNot() {
        begin();
        assertTrue(hasMajority);
        begin(2, 3, 4);
        othersLieMs[3] = HOUR_MS;
        connectAll();
        turns(20);
        assertFalse(hasMajority);
        othersLieMs[3] = 0;
        turns(200);
        assertTrue(hasMajority);
    }
}
