package io.quorumlog.clock;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.peer.ClockReading;
import io.quorumlog.membership.PeerTransport;
import java.util.List;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Timestamps decide what expires, so only voters can overrule a member's clock. */
class LearnerClocksTest {
    private static final long TRUE_MS = 1_800_000_000_000L;
    private static final long DAY_MS = 86_400_000;

    private static final class LastFrame implements PeerTransport {
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[ClockReading.LENGTH]);

        @Override
        public MutableDirectBuffer claim(final int member, final int maxLength) {
            return buffer;
        }

        @Override
        public int claimedOffset() {
            return 0;
        }

        @Override
        public void commit(final int length) {}
    }

    @ParameterizedTest
    @CsvSource({"1,30,0", "1,-30,0", "3,30,30", "3,-30,-30"})
    void twoClocksThatAgreeCountOnlyIfTheyVote(final int voters, final int theirDays, final int stampedDays) {
        final LastFrame sent = new LastFrame();
        final ClusterClock clock = new ClusterClock(1, new int[] {2, 3}, sent);
        clock.setVoters(id -> id <= voters);
        clock.time(1, TRUE_MS);

        for (final int id : List.of(2, 3)) {
            clock.onConnection(id, true);
            clock.onReading(
                    id, Readings.answer(id, Readings.read(sent.buffer).askedNs(), TRUE_MS + theirDays * DAY_MS));
        }

        assertEquals(TRUE_MS + stampedDays * DAY_MS, clock.stampMs());
    }
}
