package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.FileTree;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores backups of a running node that lack its first log file, or have holes in it. */
@Tag("slow")
final class BackupDuringTrimIT {
    private static final String FIRST_FILE = "19700101-000001R.cq4";
    private static final String SECOND_FILE = "19700101-000002R.cq4";
    private static final int MIB = 1024 * 1024;
    private static final List<String> LIVE =
            IntStream.range(0, 60).mapToObj(i -> "live " + i).toList();

    @RegisterExtension
    final ProcessCluster single = new ProcessCluster(1);

    @RegisterExtension
    final ProcessCluster three = new ProcessCluster(3);

    /** Returns the index of the first live entry, which is in the second file. */
    private static long fill(final ProcessCluster cluster) {
        final String filler = "x".repeat(MIB);
        for (int i = 0; i < 65; i++) {
            cluster.append(filler);
        }
        return LIVE.stream().map(cluster::append).toList().get(0);
    }

    private static void assertServesLiveEntries(final ProcessCluster cluster, final long first) {
        cluster.awaitLeader();
        assertEquals(
                LIVE,
                cluster.awaitEqualLogs(first).stream()
                        .map(RespClient.Entry::payload)
                        .toList());
    }

    /** Trims while tar waits for its pipe within the first file, and replaces the node's data with that archive. */
    private void restoreArchiveTakenDuringTrim(final long first, final boolean hasTrimEntry) throws IOException {
        final Path data = single.dataDir(1);
        final Path archive = single.directory().resolve("backup.tar");
        final List<String> command = new ArrayList<>(List.of("tar", "-C", data.toString(), "-cf", "-", "BIRTH"));
        command.addAll(hasTrimEntry ? List.of(FIRST_FILE, SECOND_FILE) : List.of(SECOND_FILE, FIRST_FILE));
        final Process tar = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (InputStream pipe = tar.getInputStream();
                OutputStream output = Files.newOutputStream(archive);
                RandomAccessFile trimmed =
                        new RandomAccessFile(data.resolve(FIRST_FILE).toFile(), "r");
                RespClient client = single.client(1)) {
            output.write(pipe.readNBytes(3 * MIB + (hasTrimEntry ? 0 : (int) Files.size(data.resolve(SECOND_FILE)))));
            assertEquals(first, client.call("TRIM", first));
            ProcessCluster.untilTrue("a hole in the trimmed file", () -> {
                trimmed.seek(60L * MIB);
                return trimmed.read() == 0;
            });
            pipe.transferTo(output);
        } finally {
            tar.destroyForcibly();
        }
        single.kill(1);
        FileTree.delete(data);
        Commands.check("tar", "-C", Files.createDirectory(data).toString(), "-xf", archive.toString());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void holesInATrimmedFileCostNoLiveEntry(final boolean hasTrimEntry) throws IOException {
        single.startAll();
        final long first = fill(single);
        restoreArchiveTakenDuringTrim(first, hasTrimEntry);

        single.start(1);

        assertServesLiveEntries(single, first);
        assertEquals(!hasTrimEntry, single.node(1).output().contains("count as trimmed"), single.node(1)::output);
    }

    @Test
    void survivorKeepsLiveEntriesAndCountsTheMessagesInTheHole() throws IOException {
        single.startAll();
        final String clusterId = single.status(1).get("cluster_id");
        for (int i = 0; i < 8; i++) {
            single.append("x".repeat(MIB));
        }
        assertEquals("1-0", call("XADD", "s", "1-0", "f", "in the hole"));
        final long first = fill(single);
        assertEquals("2-0", call("XADD", "s", "2-0", "f", "intact"));
        restoreArchiveTakenDuringTrim(first, false);

        ToolRun.offline(single, 1, "--verify").expect(1, "only --survivor keeps them");
        ToolRun.offline(single, 1, "--survivor", "--cluster-id", clusterId).expect(0, "1 of 2 live messages");
        single.start(1);

        assertServesLiveEntries(single, first);
        assertEquals(1L, call("XLEN", "s"));
    }

    private Object call(final Object... words) {
        try (RespClient client = single.client(1)) {
            return client.call(words);
        }
    }

    @Test
    void incompleteCopyNeverCountsInAClusterThatHasNotTrimmed() throws IOException {
        final int leader = three.startAll();
        final int member = three.follower(leader);
        final long first = fill(three);
        assertServesLiveEntries(three, first);
        final DirectoryCopy copy = DirectoryCopy.of(three.dataDir(member));
        three.kill(member);
        copy.replace();
        Files.delete(three.dataDir(member).resolve(FIRST_FILE));

        // A service manager restarts a node that exits.
        for (int start = 0; start < 2; start++) {
            final NodeProcess node = three.start(member);
            assertEquals(1, node.awaitExit(), node::output);
            assertTrue(node.outputTail(1).contains("has not trimmed"), node::output);
        }

        try (RespClient client = three.client(leader)) {
            assertEquals(first, client.call("TRIM", first));
        }
        three.start(member);
        three.awaitAllCount();
        assertServesLiveEntries(three, first);
    }
}
