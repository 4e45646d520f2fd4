package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A clock stands in 2099 for a moment. One stamp by it would be that of all later entries. */
@Tag("faults")
final class WrongClockIT {
    private static final int WRONG = 1;
    private static final long YEARS_S = 73L * 365 * 24 * 3_600;
    private static final long MINUTE_MS = 60_000;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    private int heard;

    @Test
    void clockThatIsWrongForAMomentIsSeenByTheOthersOrSaidToBeUnconfirmed() {
        final TestClock clock = cluster.giveClock(WRONG);
        cluster.setting("election-timeout-ms", 2_000);
        clock.jump(YEARS_S);
        cluster.startAll();
        awaitSaid("clock=wrong");
        cluster.lead(WRONG);
        cluster.append("by the others' time");
        clock.jump(0);
        awaitSaid("clock=right");
        cluster.lead(WRONG);
        cluster.awaitAllCount();
        final long term = cluster.term();

        try (AppendLoad load = new AppendLoad(cluster, 1)) {
            load.awaitMore(20);
            clock.jump(YEARS_S);
            awaitSaid("clock=wrong shows=20");
            load.awaitMore(20);
            clock.jump(0);
            awaitSaid("clock=right");
            load.awaitMore(20);
        }

        assertNotEquals(WRONG, cluster.awaitLeader());
        assertEquals(term + 1, cluster.term(), "it hands over once");
        assertStampsAreRight(cluster.awaitEqualLogs());

        goByTheOwnClockWhereOnlyOneOtherIsThere(clock);
    }

    private void goByTheOwnClockWhereOnlyOneOtherIsThere(final TestClock clock) {
        cluster.lead(WRONG);
        cluster.kill(3);
        clock.jump(YEARS_S);
        awaitSaid("clock=unconfirmed");
        final long wrong = cluster.append("in 2099");
        clock.jump(0);
        awaitSaid("log=ahead last-timestamp=20");
        final long later = cluster.append("later");

        try (RespClient client = cluster.client(WRONG)) {
            final List<RespClient.Entry> entries = client.readAll(wrong);
            assertTrue(entries.get(0).timestampMs() > System.currentTimeMillis() + 1_000 * (YEARS_S - 3_600));
            assertEquals(
                    entries.get(0).timestampMs(),
                    entries.get((int) (later - wrong)).timestampMs());
        }
    }

    /** Waits until the node says this behind what was awaited before. */
    private void awaitSaid(final String words) {
        ProcessCluster.untilTrue(
                "node " + WRONG + " to say " + words,
                () -> cluster.node(WRONG).output().indexOf(words, heard) >= 0);
        heard = cluster.node(WRONG).output().indexOf(words, heard) + words.length();
    }

    private static void assertStampsAreRight(final List<RespClient.Entry> entries) {
        final long latestMs = System.currentTimeMillis() + MINUTE_MS;
        for (final RespClient.Entry entry : entries) {
            assertTrue(entry.timestampMs() < latestMs, entry::toString);
        }
    }
}
