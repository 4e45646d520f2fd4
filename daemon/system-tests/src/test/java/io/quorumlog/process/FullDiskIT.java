package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.ServerErrorException;
import io.quorumlog.processes.FileTree;
import io.quorumlog.processes.NodeProcess;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Disks without room. What Chronicle's stores to a mapped file do where the disk has none left would be a signal and
 * the JVM's error file; a node must never come to that, and must give way to those that have room.
 */
@Tag("faults")
final class FullDiskIT {
    private static final int DISK_MIB = 320;
    private static final int CLIENTS = 2;
    /** Enough to use up in seconds what a node has reserved, too little to fill the disk itself while a test lasts. */
    private static final int PADDING_BYTES = 500;

    /** Directory, LOCK, RESERVE, native library or table file, first file, FLUSHED: with one less, no node starts. */
    private static final int FILES_OF_A_NODE = 7;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @ParameterizedTest
    @CsvSource({"mapped, TMPFS, true", "direct, EXT4, false", "mapped, EXT4, true", "mapped, XFS, true"})
    void aNodeOnAFullDiskGivesWayAndComesBackWhenThereIsRoom(
            final String mode, final TestDisk.Kind kind, final boolean isLeader) {
        cluster.setting("write-mode", mode);
        final int victim = 2;
        final TestDisk disk = cluster.mountDisk(victim, kind, DISK_MIB);
        cluster.startAll();
        cluster.lead(isLeader ? victim : 1);
        final SurgingLoad load = new SurgingLoad(cluster, CLIENTS, PADDING_BYTES);
        try (load) {
            load.surge(full -> {
                full.awaitMore(20);
                disk.fill();
                ProcessCluster.untilTrue(
                        "the warning", () -> cluster.node(victim).output().contains("this member's disk is full"));
                full.awaitMore(20);
                assertNotEquals(victim, cluster.awaitLeader());
            });
            assertEquals(0, cluster.terminate(victim));
            cluster.start(victim);
            cluster.awaitCommit(victim, 1);
            load.awaitMore(20);

            disk.free();
            load.awaitMore(20);
        }
        load.check(cluster.awaitEqualLogs());
        assertEquals(List.of(), disk.crashReports());
    }

    @Test
    @Tag("core")
    void whereAllDisksAreFullAppendsAreRefusedAndNothingIsLost() {
        for (int id = 1; id <= 3; id++) {
            cluster.mountDisk(id, TestDisk.Kind.TMPFS, DISK_MIB);
        }
        cluster.startAll();
        final AppendLoad load = AppendLoad.paced(cluster, CLIENTS);
        try (load;
                QuorumLogClient client = QuorumLogClient.connect(cluster.servers())) {
            load.awaitMore(20);
            for (int id = 1; id <= 3; id++) {
                cluster.disk(id).fill();
            }
            ProcessCluster.untilTrue("an OOM error", () -> refusal(client).startsWith("OOM"));
            for (int id = 1; id <= 3; id++) {
                try (RespClient reader = cluster.client(id)) {
                    assertEquals(1, ((List<?>) reader.call("READ", 0, "COUNT", 1)).size());
                }
            }
            for (int id = 1; id <= 3; id++) {
                cluster.disk(id).free();
            }
            ProcessCluster.untilTrue("an append", () -> refusal(client).isEmpty());
            load.awaitMore(20);
        }
        load.check(cluster.awaitEqualLogs());
        for (int id = 1; id <= 3; id++) {
            assertEquals(List.of(), cluster.disk(id).crashReports());
        }
    }

    /** Whichever file it is that finds no place. The mistake: "No space left on device", and bytes enough. */
    @Test
    void wantOfInodesIsNamed() {
        final TestDisk disk = cluster.mountDisk(1, TestDisk.Kind.TMPFS, DISK_MIB);
        for (int left = 0; left <= FILES_OF_A_NODE; left++) {
            disk.leaveInodes(left);
            final NodeProcess node = cluster.start(1);
            if (left == FILES_OF_A_NODE) {
                ProcessCluster.untilTrue("a start", () -> node.output().contains(" recovered entries=0"));
                break;
            }
            assertEquals(1, node.awaitExit(), node::output);
            final List<String> lines = node.endLines();
            assertEquals(1, lines.size(), node::output);
            assertTrue(
                    lines.get(0).matches("\\S+Z ERROR .*" + disk.path() + ".*no inodes left .* \\d+ bytes are free.*"),
                    lines.get(0));
            node.forgetOutput();
            FileTree.delete(cluster.dataDir(1));
        }
    }

    /** The error with which the cluster refuses an exactly-once append; empty if it accepts it. */
    private static String refusal(final QuorumLogClient client) {
        try {
            client.append(UUID.randomUUID().toString().getBytes(UTF_8));
            return "";
        } catch (final ServerErrorException e) {
            return String.valueOf(e.getMessage());
        }
    }
}
