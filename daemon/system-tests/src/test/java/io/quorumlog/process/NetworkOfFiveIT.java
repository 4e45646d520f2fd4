package io.quorumlog.process;

import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Five nodes serve appends when only one follower can reach the others. {@code PartitionTest} has more cases. */
@Tag("faults")
final class NetworkOfFiveIT {
    private static final int SIZE = 5;
    private static final Duration SETTLED = Duration.ofSeconds(4);
    private static final Duration REST = Duration.ofSeconds(2);
    private static final int MAX_TERMS_A_CUT = 2;

    @RegisterExtension
    final NetworkCluster cluster = new NetworkCluster(SIZE);

    @Test
    void majorityAroundOneMemberServes() {
        cluster.startAll();
        final int center = cluster.awaitAllFollow() % SIZE + 1;
        final AppendLoad load = AppendLoad.paced(cluster, 2);
        try (load) {
            cluster.assertServesThroughout("star", () -> keepOnlyLinksOf(center), load, SETTLED, REST, MAX_TERMS_A_CUT);
        }
        load.check(cluster.awaitEqualLogs());
    }

    private void keepOnlyLinksOf(final int center) {
        for (int one = 1; one <= SIZE; one++) {
            for (int other = one + 1; other <= SIZE; other++) {
                if (one != center && other != center) {
                    cluster.network().cut(one, other);
                }
            }
        }
    }
}
