package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.NodeProcess;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * System calls on the log's files that fail: those that make, lengthen, cut, fill and read them, and the flush after a
 * roll ({@link DiskFaultIT} has the other flushes). A node ends with one line that names file and error, and never by a
 * signal; what can be done in another way is. The others go on, and it comes back when the disk is well.
 */
@SuppressWarnings("try") // Faults last as long as their block.
@Tag("faults")
final class FailingCallsIT {
    /** More than a file holds: space is reserved, the next file made and begun, the old one cut. */
    private static final int FILE_MIB = 80;

    private static final String LOG_FILES = "19";
    private static final String NO_ROOM = "the log can't grow";
    private static final String FULL_DISK_WARNING = "\\S+Z WARN .*disk is (full|too full for new entries).*";

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @BeforeEach
    void findStrace() {
        SystemCallFaults.assumePossible();
    }

    @ParameterizedTest
    @CsvSource({
        "mapped, true, 'fallocate,pwrite64', EIO, cannot reserve \\d+ bytes: Input/output error",
        "mapped, false, 'fallocate,pwrite64', ENOSPC, the log can't grow: No space left on device; .*",
        "direct, true, 'fallocate,pwrite64', EDQUOT, the log can't grow: Disk quota exceeded; .*",
        "direct, true, pwrite64, EIO, cannot be written at offset \\d+: Input/output error",
        "direct, false, pwrite64, ENOSPC, cannot be written at offset \\d+: No space left on device",
        "mapped, true, madvise, EFAULT, cannot be written at offset \\d+: its memory mapping faulted .*",
        "mapped, false, fdatasync, EIO, flush failed: Input/output error",
        "mapped, false, ftruncate, EIO, cannot be initialized: Input/output error",
        "mapped, true, openat, ENOSPC, the log can't grow: no inodes left .*",
    })
    void aCallThatFailsEndsARunningNodeWithALine(
            final String mode, final boolean isLeader, final String calls, final String error, final String reason) {
        cluster.setting("write-mode", mode);
        final int leader = cluster.startAll();
        final int victim = isLeader ? leader : cluster.follower(leader);
        final AppendLoad load = AppendLoad.paced(cluster, 1);
        try (load) {
            load.awaitMore(50);
            final NodeProcess node = cluster.node(victim);
            final Path[] files = failingFiles(victim, calls, reason);
            try (SystemCallFaults disk = SystemCallFaults.inject(node, calls, "error=" + error, files)) {
                new LargeAppends(cluster).appendUntil(FILE_MIB, () -> !node.isAlive());
                assertEquals(1, node.awaitExit(), node::output);
            }
            endedWithALine(victim, reason);
            load.awaitMore(50);
            cluster.start(victim);
            load.awaitMore(50);
        }

        load.check(cluster.awaitEqualLogs());
        assertEquals(List.of(), Commands.filesBelow(cluster.dataDir(victim), "hs_err"));
    }

    /** The files on which the calls fail, or none for all files. */
    private Path[] failingFiles(final int id, final String calls, final String reason) {
        if (calls.equals("pwrite64")) { // Otherwise the write to FLUSHED might fail first.
            return new Path[] {cluster.dataDir(id).resolve("19700101-000001R.cq4")};
        }
        return reason.startsWith("cannot reserve") || reason.startsWith(NO_ROOM) ? nextFile(id) : new Path[0];
    }

    /** By the name under which it is prepared, and by its own. */
    private Path[] nextFile(final int id) {
        final Path data = cluster.dataDir(id);
        return new Path[] {data.resolve("19700101-000002R.precreated"), data.resolve("19700101-000002R.cq4")};
    }

    /** There are file systems that can't reserve; what has been written once can be written again. */
    @Test
    void whereSpaceCantBeReservedItIsFilled() {
        final int leader = cluster.startAll();
        final long term = cluster.figure(leader, "term");
        final AppendLoad load = AppendLoad.paced(cluster, 1);
        try (load;
                SystemCallFaults disk = SystemCallFaults.inject(cluster.node(leader), "fallocate", "error=EIO")) {
            new LargeAppends(cluster).append(FILE_MIB);
            load.awaitMore(50);
        }

        assertEquals(leader, cluster.awaitLeader());
        assertEquals(term, cluster.figure(leader, "term"));
        load.check(cluster.awaitEqualLogs());
    }

    @Test
    void anOldFileThatCantBeReadEndsTheNodeWithALine() {
        final int leader = cluster.startAll();
        final int victim = cluster.follower(leader);
        final AppendLoad load = AppendLoad.paced(cluster, 1);
        try (load) {
            new LargeAppends(cluster).append(FILE_MIB);
            cluster.awaitCommit(victim, cluster.figure(cluster.awaitLeader(), "commit_index"));
            final NodeProcess node = cluster.node(victim);
            final Path[] files =
                    Commands.filesBelow(cluster.dataDir(victim), LOG_FILES).toArray(Path[]::new);
            try (SystemCallFaults disk = SystemCallFaults.inject(node, "pread64,preadv2", "error=EIO", files);
                    RespClient client = cluster.client(victim)) {
                client.send("READ", 1);
                assertEquals(1, node.awaitExit(), node::output);
            }
            endedWithALine(victim, "cannot be read: Input/output error; the next start reads the whole log");
            load.awaitMore(50);
            cluster.start(victim);
            load.awaitMore(50);
        }

        load.check(cluster.awaitEqualLogs());
    }

    @Test
    void aCallThatFailsEndsAStartWithALine() {
        final int leader = cluster.startAll();
        final long term = cluster.figure(leader, "term");
        final int victim = cluster.follower(leader);
        final AppendLoad load = AppendLoad.paced(cluster, 1);
        try (load) {
            load.awaitMore(50);
            cluster.kill(victim);
            // The last fault spares the two writes of startup itself, so that it hits the first records.
            cluster.setting(victim, "write-mode", "direct");
            final Path[] files =
                    Commands.filesBelow(cluster.dataDir(victim), LOG_FILES).toArray(Path[]::new);
            for (final String call :
                    List.of("openat", "pread64", "ftruncate", "pwrite64", "fallocate,pwrite64:when=3+")) {
                cluster.node(victim).forgetOutput();
                final String[] parts = call.split(":");
                final String when = parts.length > 1 ? ":" + parts[1] : "";
                final NodeProcess node =
                        cluster.startUnder(SystemCallFaults.prefix(parts[0], "error=EIO" + when, files), victim);
                assertEquals(1, node.awaitExit(), () -> call + ": " + node.output());
                endedWithALine(victim, "cannot .*: Input/output error");
                load.awaitMore(20);
            }
            cluster.node(victim).forgetOutput();
            cluster.start(victim);
        }

        load.check(cluster.awaitEqualLogs());
        assertEquals(leader, cluster.awaitLeader());
        assertEquals(term, cluster.figure(leader, "term"));
    }

    /** Its one line names the directory, a file and the error. */
    private void endedWithALine(final int id, final String reason) {
        final NodeProcess node = cluster.node(id);
        // Without room, the node first turns to its reserve, and may warn of that before the reserve fails too.
        // If that takes a second, a leader also warns that it gives way.
        final List<String> lines = node.endLines().stream()
                .filter(line -> !(reason.startsWith(NO_ROOM) && line.matches(FULL_DISK_WARNING)))
                .toList();
        assertEquals(1, lines.size(), node::output);
        final String place =
                reason.startsWith(NO_ROOM) ? "data directory .*: " : ".*/?19700101-00000\\dR\\.(cq4|precreated): ";
        assertTrue(lines.get(0).contains(cluster.dataDir(id).toString()), lines.get(0));
        assertTrue(lines.get(0).matches("\\S+Z ERROR " + place + reason), lines.get(0));
    }
}
