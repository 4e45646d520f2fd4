package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A log that is to leave room on its disk never fills it, however much is appended. With {@code -Dretention.fills=20} it is
 * tried for longer.
 */
@Tag("faults")
final class RetentionIT {
    private static final int DISK_MIB = 320;
    /** How often what is appended would fill the disks. */
    private static final int FILLS = Integer.getInteger("retention.fills", 2);

    private static final int CLIENTS = 2;
    private static final int PADDING_BYTES = 32 << 10;
    private static final int COMPARED = 1_000;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3).setting("retain-free-bytes", (DISK_MIB / 2) << 20);

    @Test
    void clusterOnSmallDisksGoesOn() {
        for (int id = 1; id <= 3; id++) {
            cluster.mountDisk(id, TestDisk.Kind.EXT4, DISK_MIB);
        }
        cluster.startAll();
        final AppendLoad load = new AppendLoad(cluster, CLIENTS, PADDING_BYTES);
        try (load) {
            load.awaitMore(1);
            load.measureAnew();
            while ((long) load.acknowledged() * PADDING_BYTES < (long) FILLS * DISK_MIB << 20) {
                load.awaitMore(100);
            }
            System.out.println(
                    "retention: disks filled " + FILLS + " times, longest pause " + load.longestPauseMs() + " ms");
        }
        for (int id = 1; id <= 3; id++) {
            assertTrue(cluster.node(id).isAlive(), cluster.node(id)::output);
            assertTrue(cluster.figure(id, "first_index") > 1);
        }
        final long from = cluster.figure(cluster.awaitLeader(), "commit_index") - COMPARED;
        load.check(cluster.awaitEqualLogs(from), from);
    }
}
