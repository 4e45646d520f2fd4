package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.NodeProcess;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The power fails under a node's disk: what was not flushed is gone, and what was acknowledged must not be. */
@Tag("faults")
final class PowerLossIT {
    private static final int DISK_MIB = 320;
    private static final int ROUNDS = 3;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @BeforeEach
    void findTools() {
        TestDisk.assumeCanShutDown();
    }

    private void mountDisks() {
        mountDisks(TestDisk.Kind.EXT4);
    }

    private void mountDisks(final TestDisk.Kind kind) {
        for (int id = 1; id <= 3; id++) {
            cluster.mountDisk(id, kind, DISK_MIB);
        }
    }

    @ParameterizedTest
    @CsvSource({"direct, fsync", "mapped, page-cache"})
    void aNodeWhosePowerFailsComesBackAndHoldsWhatTheOthersHold(final String mode, final String durability) {
        cluster.setting("write-mode", mode);
        mountDisks();
        cluster.setting("durability", durability).startAll();
        final SurgingLoad load = new SurgingLoad(cluster, 1, 200);
        try (load) {
            for (int round = 0; round < ROUNDS; round++) {
                final boolean isLeader = round % 2 == 0;
                final AtomicInteger chosen = new AtomicInteger();
                load.surge(full -> {
                    full.awaitMore(50);
                    final int leader = cluster.awaitLeader();
                    chosen.set(isLeader ? leader : cluster.follower(leader));
                    cluster.losePower(List.of(chosen.get()));
                });
                final int victim = chosen.get();
                cluster.node(victim).forgetOutput();
                load.awaitMore(50);
                cluster.disk(victim).restore();
                cluster.start(victim);
                awaitSound(victim);
            }
            load.awaitMore(50);
        }

        load.check(cluster.awaitEqualLogs());
        assertNoneRefusedToStart();
    }

    /** Zeros are written ahead of the log, and the larger ones soon come to where those ended. */
    @ParameterizedTest
    @CsvSource({"mapped, EXT4, 200", "direct, EXT4, 5000", "direct, XFS, 200", "mapped, XFS, 5000"})
    @Tag("core")
    void whenThePowerFailsEverywhereNothingAcknowledgedIsLost(
            final String mode, final TestDisk.Kind kind, final int paddingBytes) {
        cluster.setting("write-mode", mode);
        mountDisks(kind);
        cluster.startAll();
        final AppendLoad load = new AppendLoad(cluster, 3, paddingBytes);
        try (load) {
            for (int round = 0; round < ROUNDS; round++) {
                load.awaitMore(100);
                cluster.losePower(List.of(1, 2, 3));
                for (int id = 1; id <= 3; id++) {
                    cluster.disk(id).restore();
                    cluster.node(id).forgetOutput();
                    cluster.start(id);
                }
            }
            load.awaitMore(50);
        }

        load.check(cluster.awaitEqualLogs());
        assertNoneRefusedToStart();
    }

    @ParameterizedTest
    @CsvSource({"mapped, true", "direct, false"})
    void aNodeWhoseDiskGoesAwayEndsWithALine(final String mode, final boolean isLeader) {
        cluster.setting("write-mode", mode);
        mountDisks();
        final int leader = cluster.startAll();
        final int victim = isLeader ? leader : cluster.follower(leader);
        final SurgingLoad load = new SurgingLoad(cluster, 2, 200);
        try (load) {
            load.surge(full -> {
                full.awaitMore(50);
                cluster.disk(victim).losePower();
                final NodeProcess node = cluster.node(victim);
                assertEquals(1, node.awaitExit(), node::output);
                final List<String> lines = node.endLines();
                assertEquals(1, lines.size(), node::output);
                assertTrue(lines.get(0).contains("Z ERROR "), lines.get(0));
                assertTrue(lines.get(0).contains(cluster.dataDir(victim).toString()), lines.get(0));
                node.forgetOutput();
            });
            load.awaitMore(50);
            cluster.disk(victim).restore();
            cluster.start(victim);
        }

        load.check(cluster.awaitEqualLogs());
        assertNoneRefusedToStart();
    }

    /**
     * The mistake: what a failed flush has not stored counts as stored all the same, or after the next one that
     * succeeds. The third member is asleep when it happens, so that whatever is acknowledged needs the sick disk; and
     * the second is gone when that disk's member comes back, so that what it stored is all there is.
     */
    @ParameterizedTest
    @CsvSource({"mapped, true", "direct, false"})
    void whatWasAcknowledgedBeforeAFlushFailedOutlivesThePowerLossThatFollows(
            final String mode, final boolean isLeader) {
        cluster.withShortElectionTimeout();
        SystemCallFaults.assumePossible();
        cluster.setting("write-mode", mode);
        mountDisks();
        cluster.startAll();
        final int sick = 1;
        final int other = 2;
        final int asleep = 3;
        cluster.lead(isLeader ? sick : other);
        final SurgingLoad load = new SurgingLoad(cluster, 2, 200);
        try (load) {
            load.surge(full -> {
                full.awaitMore(50);
                cluster.pause(asleep);
                full.awaitMore(50);
                final NodeProcess node = cluster.node(sick);
                try (SystemCallFaults disk =
                        SystemCallFaults.inject(node, SystemCallFaults.FLUSHES, "error=EIO:when=20+")) {
                    assertEquals(1, node.awaitExit(), node::output);
                }
                assertEquals(1, node.endLines().size(), node::output);
                assertTrue(node.endLines().get(0).contains("flush failed: Input/output error"), node::output);
                cluster.disk(sick).losePower();
                cluster.losePower(List.of(other));
                cluster.node(other).forgetOutput();
                node.forgetOutput();
            });
            cluster.resume(asleep);
            cluster.disk(sick).restore();
            cluster.start(sick);
            load.awaitMore(50);
            cluster.disk(other).restore();
            cluster.start(other);
            load.awaitMore(50);
        }

        load.check(cluster.awaitEqualLogs());
        assertNoneRefusedToStart();
    }

    /** Waits until a node answers; it shows nothing that can't be. */
    private void awaitSound(final int id) {
        ProcessCluster.untilTrue("node " + id + " to answer", () -> {
            final Map<String, String> status = cluster.status(id);
            if (status.isEmpty()) {
                assertTrue(cluster.node(id).isAlive(), () -> cluster.node(id).outputTail(20));
                return false;
            }
            assertTrue(
                    Long.parseLong(status.get("commit_index")) <= Long.parseLong(status.get("last_index")),
                    status::toString);
            return true;
        });
    }

    private void assertNoneRefusedToStart() {
        for (int id = 1; id <= 3; id++) {
            assertEquals(List.of(), cluster.node(id).endLines());
            assertEquals(List.of(), cluster.disk(id).crashReports());
        }
    }
}
