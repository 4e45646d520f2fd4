package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.NodeProcess;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Copy tools do not flush, so the files of a restored log may be only in the page cache when the node starts. */
@Tag("faults")
final class PowerLossAfterRestoreIT {
    private static final int DISK_MIB = 320;

    /** Fills more than one log file. */
    private static final int ENTRIES = 70;

    private static final String PAYLOAD = "x".repeat(1_000_000);

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @ParameterizedTest
    @CsvSource({"EXT4, true", "XFS, false"})
    void aRestoredLogSurvivesAPowerLoss(final TestDisk.Kind kind, final boolean hasBirthFile) {
        TestDisk.assumeCanShutDown();
        cluster.mountDisk(1, kind, DISK_MIB);
        cluster.startAll();
        for (int i = 0; i < ENTRIES; i++) {
            cluster.append(PAYLOAD);
        }
        assertEquals(0, cluster.terminate(1));
        final String data = cluster.dataDir(1).toString();
        final String backup = cluster.directory().resolve("backup").toString();
        Commands.check("mv", data, backup);
        Commands.check("rsync", "-r", "--exclude=" + (hasBirthFile ? "none" : "BIRTH"), backup + "/", data);
        cluster.start(1);
        cluster.append("after the restore");

        cluster.losePower(List.of(1));
        cluster.disk(1).restore();
        final NodeProcess node = cluster.start(1);

        ProcessCluster.untilTrue("the node to lead or exit", () -> cluster.leader() == 1 || !node.isAlive());
        assertTrue(node.isAlive(), () -> node.outputTail(1));
        final List<RespClient.Entry> entries = cluster.awaitEqualLogs();
        assertEquals(
                ENTRIES,
                entries.stream()
                        .filter(entry -> entry.payload().equals(PAYLOAD))
                        .count());
        assertEquals("after the restore", entries.get(ENTRIES).payload());
    }
}
