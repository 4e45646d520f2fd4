package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Processes die at any moment; what was acknowledged stays. */
final class CrashIT {
    private static final int ROUNDS = 4;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @ParameterizedTest
    @CsvSource({"mapped, fsync", "mapped, page-cache", "direct, fsync", "direct, page-cache"})
    @Tag("slow")
    void killingAnyNodeUnderLoadLosesNothing(final String mode, final String durability) {
        cluster.setting("write-mode", mode).setting("durability", durability);
        cluster.startAll();
        final Random random = new Random(7);
        final SurgingLoad load = new SurgingLoad(cluster, 3, 0);
        try (load) {
            for (int round = 0; round < ROUNDS; round++) {
                final boolean isLeader = round % 2 == 0;
                final AtomicInteger victim = new AtomicInteger();
                load.surge(full -> {
                    full.awaitMore(50);
                    victim.set(isLeader ? cluster.awaitLeader() : 1 + random.nextInt(3));
                    cluster.kill(victim.get());
                });
                load.awaitMore(50);
                cluster.start(victim.get());
            }
            load.awaitMore(50);
        }

        load.check(cluster.awaitEqualLogs());
    }

    @Test
    @Tag("slow")
    @Tag("core")
    void killingAllNodesAtOnceUnderLoadLosesNothing() {
        cluster.startAll();
        final AppendLoad load = new AppendLoad(cluster, 3);
        try (load) {
            for (int round = 0; round < ROUNDS; round++) {
                load.awaitMore(50);
                cluster.killAll();
                for (int id = 1; id <= 3; id++) {
                    cluster.start(id);
                }
            }
            load.awaitMore(50);
        }

        load.check(cluster.awaitEqualLogs());
    }

    @Test
    @Tag("slow")
    void aNodeThatIsKilledAgainAndAgainWhileItStartsNeedsNoHelp() {
        cluster.startAll();
        final long index = cluster.append("before");
        final Random random = new Random(11);
        for (int round = 0; round < 10; round++) {
            cluster.kill(1);
            cluster.start(1);
            try {
                Thread.sleep(random.nextInt(1_500)); // any age will do
            } catch (final InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        cluster.awaitCommit(1, index);
        assertTrue(cluster.node(1).isAlive());
    }
}
