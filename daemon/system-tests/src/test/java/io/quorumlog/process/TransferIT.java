package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Leadership is offered to one who can't take it: that is said soon, appends go on, and it does not happen later. */
@Tag("faults")
final class TransferIT {
    private static final int MAX_PAUSE_MS = 2_000;

    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(() -> new NetworkCluster(3), ProcessCluster::startAll);

    /** The cases in which TCP delivers messages late. {@code TransferTest} has the others. */
    private enum Target {
        /** It holds the whole log: what it is to hear of the transfer waits in its socket. */
        PAUSED_AND_UP_TO_DATE,
        CUT_OFF,
        /** It holds the whole log, and hears that it is to lead. */
        IS_NOT_HEARD_AND_UP_TO_DATE
    }

    @ParameterizedTest
    @EnumSource
    void transferToOneWhoCannotLeadFailsSoonAndForGood(final Target target) {
        final NetworkCluster cluster = (NetworkCluster) SHARED.get();
        final int leader = cluster.awaitAllFollow();
        final int follower = cluster.follower(leader);
        final String matched = ",match_index=" + cluster.append("before " + target) + ",";
        ProcessCluster.untilTrue(
                "the target to acknowledge the whole log",
                () -> cluster.status(leader)
                        .getOrDefault("member_" + follower, "")
                        .contains(matched));
        final long term = cluster.term();
        final boolean isIdle = target.name().endsWith("_AND_UP_TO_DATE");
        final AppendLoad load = AppendLoad.paced(cluster, isIdle ? 0 : 2);
        try (load;
                RespClient client = cluster.client(leader)) {
            load.awaitMore(isIdle ? 0 : 50);
            switch (target) {
                case PAUSED_AND_UP_TO_DATE -> cluster.pause(follower);
                case CUT_OFF -> cluster.network().isolate(follower);
                case IS_NOT_HEARD_AND_UP_TO_DATE -> cluster.network().mute(follower);
            }
            load.awaitMore(isIdle ? 0 : 20); // more than were in flight, so the target now lags behind
            load.measureAnew();
            final long beganNs = System.nanoTime();
            final Object reply = client.call("TRANSFER", follower);
            final long tookMs = (System.nanoTime() - beganNs) / 1_000_000;
            if (isIdle) {
                assertInstanceOf(Long.class, client.call("APPEND", "after " + target));
            } else {
                load.awaitMore(50);
                assertTrue(load.longestPauseMs() < MAX_PAUSE_MS, load.longestPauseMs() + " ms");
            }
            assertInstanceOf(RespClient.Failure.class, reply);
            assertTrue(tookMs < MAX_PAUSE_MS, tookMs + " ms");

            switch (target) {
                case PAUSED_AND_UP_TO_DATE -> cluster.resume(follower);
                default -> cluster.network().heal();
            }
            assertEquals(leader, cluster.awaitAllFollow());
            ProcessCluster.pass(Duration.ofSeconds(1));
            assertEquals(term, cluster.term());
        }
        if (!isIdle) {
            load.check(cluster.awaitEqualLogs());
        }
    }
}
