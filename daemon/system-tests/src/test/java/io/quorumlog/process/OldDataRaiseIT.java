package io.quorumlog.process;

import static io.quorumlog.process.Requests.assertHolds;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import java.util.zip.CRC32;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** What raises an old data directory to the oldest level that a node serves, and what leaves it alone. */
@Tag("slow")
final class OldDataRaiseIT {
    @RegisterExtension
    final ProcessCluster single = new ProcessCluster(1);

    @RegisterExtension
    final ChangingCluster three = new ChangingCluster(3);

    @Test
    void inspectionChangesNoFileButAReadOnlyNodeRaisesTheLevel() throws IOException {
        StoredRelease.V0_3.data("writers").unpackInto(single);
        Map<Path, Long> before = checksums(single.dataDir(1));

        ToolRun.offline(single, 1, "--verify").expect(0, "sound");
        ToolRun.offline(single, 1, "--dump", "1", "999").expect(0, "late");
        assertEquals(before, checksums(single.dataDir(1)));

        single.setting("read-only", true).startAll();
        assertEquals(Level.OLDEST, single.figure(1, "level"));
    }

    @ParameterizedTest
    @EnumSource(names = {"V0_1", "V0_10"})
    void survivorKeepsItsEntriesAtTheOldestLevel(StoredRelease release) throws IOException {
        release.data("killed").unpackInto(three);
        String clusterId =
                ToolRun.offline(three, 1, "--verify").output().replaceFirst("(?s).*\ncluster +(\\w+).*", "$1");

        ToolRun.offline(three, 1, "--survivor", "--cluster-id", clusterId).expect(0, "recreated");
        three.join(1, 1);
        three.awaitLeader();

        assertEquals(Level.OLDEST, three.figure(1, "level"));
        assertEquals(
                100,
                three.awaitEqualLogs().stream()
                        .filter(entry -> entry.payload().startsWith("quiet "))
                        .count());
    }

    /** At level 1, the setting had no effect. */
    @Test
    void retentionThatWouldStartDeletingEndsTheStartBeforeAnyFileChanges() throws IOException {
        StoredRelease.V0_1.data("stopped").unpackInto(single);
        Map<Path, Long> before = checksums(single.dataDir(1));

        NodeProcess node = single.setting("retain-bytes", "128MiB").start(1);

        assertEquals(2, node.awaitExit(), node::output);
        assertHolds(node.outputTail(1), "retain-bytes");
        assertHolds(node.outputTail(1), "Start all members without the retain-* settings");
        assertEquals(before, checksums(single.dataDir(1)));
    }

    private static Map<Path, Long> checksums(Path directory) throws IOException {
        Map<Path, Long> checksums = new TreeMap<>();
        try (Stream<Path> files = Files.list(directory)) {
            for (Path file : files.toList()) {
                CRC32 checksum = new CRC32();
                checksum.update(Files.readAllBytes(file));
                checksums.put(file.getFileName(), checksum.getValue());
            }
        }
        return checksums;
    }
}
