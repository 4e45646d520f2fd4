package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlog.codec.record.Level;
import java.io.UncheckedIOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A capped stream runs on small, unequal disks without any retention setting. */
@Tag("faults")
final class CompactionIT {
    private static final List<Integer> DISK_MIB = List.of(260, 230, 200);
    private static final String VALUE = "x".repeat(64 << 10);
    private static final int MESSAGES_PER_MIB = 16;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    private int writtenMib;

    @Test
    void cappedStreamWritesThreeTimesTheSmallestDiskThroughALeaderKill() {
        for (int id = 1; id <= 3; id++) {
            cluster.mountDisk(id, TestDisk.Kind.TMPFS, DISK_MIB.get(id - 1));
        }
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        try (RespClient client = cluster.client(cluster.awaitLeader())) {
            assertEquals("1-0", client.call("XADD", "quiet", "1", "f", "v"));
        }

        ProcessCluster.untilTrue("the first half", () -> writeUpTo(300));
        final int killed = cluster.awaitLeader();
        cluster.kill(killed);
        cluster.start(killed);
        ProcessCluster.untilTrue("the second half", () -> writeUpTo(600));

        cluster.awaitAllFollow();
        for (int id = 1; id <= 3; id++) {
            try (RespClient client = cluster.client(id)) {
                assertEquals(List.of(List.of("1-0", List.of("f", "v"))), client.call("XRANGE", "quiet", "-", "+"));
                assertEquals(100L, client.call("XLEN", "capped"));
            }
        }
        try (ClientProcess cli = new ClientProcess(
                "the CLI",
                Version.TODAY.script("client", List.of("--servers", cluster.servers(), "compaction")),
                cluster.directory().resolve("cli"))) {
            assertEquals("auto", cli.awaitLine(1));
        }
    }

    /** Returns false if the leader has changed. */
    private boolean writeUpTo(final int mib) {
        try (RespClient client = cluster.client(cluster.awaitLeader())) {
            for (; writtenMib < mib; writtenMib++) {
                for (int i = 0; i < MESSAGES_PER_MIB; i++) {
                    client.send("XADD", "capped", "MAXLEN", "100", "*", "f", VALUE);
                }
                for (int i = 0; i < MESSAGES_PER_MIB; i++) {
                    if (client.receive() instanceof RespClient.Failure failure) {
                        assertFalse(failure.message().startsWith("OOM"), failure.message());
                        return false;
                    }
                }
            }
            return true;
        } catch (final UncheckedIOException leaderChanged) {
            return false;
        }
    }
}
