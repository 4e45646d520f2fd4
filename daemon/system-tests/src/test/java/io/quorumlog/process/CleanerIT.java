package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A busy stream with MAXLEN beside a quiet one that has messages in every file. In each round but the last, the leader is
 * killed, if possible while it cleans. With {@code -Dcleaner.diskMib}, a round writes as much as a disk of that size holds.
 */
@Tag("faults")
final class CleanerIT {
    private static final int DISK_MIB = Integer.getInteger("cleaner.diskMib", 0);
    private static final int ROUNDS = Integer.getInteger("cleaner.rounds", 3);
    private static final long FILE_BYTES = 64 << 20;
    private static final long ROUND_BYTES = (DISK_MIB == 0 ? 128L : DISK_MIB) << 20;
    private static final long RETAIN_BYTES = Math.max(2 * FILE_BYTES, ROUND_BYTES / 2);
    private static final int PIPELINE = 32;
    private static final byte[] PADDING = new byte[32 << 10];

    /** Nearly the largest that the default settings allow. */
    private static final String LARGE = "x".repeat(1_015_000);

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3).setting("retain-bytes", RETAIN_BYTES);

    private final List<Object> quiet = new ArrayList<>();
    private RespClient client;
    private int leader;
    private int refusals;

    @Test
    void logStaysSmallAndTheQuietStreamLosesNothing() {
        for (int id = 1; id <= 3 && DISK_MIB > 0; id++) {
            cluster.mountDisk(id, TestDisk.Kind.EXT4, DISK_MIB);
        }
        cluster.startAll();
        cluster.awaitLevel(5);
        try {
            for (int i = 0; i < 8; i++) {
                write(LARGE + i);
            }
            for (int round = 1; round <= ROUNDS; round++) {
                writeRound(round < ROUNDS);
            }
        } finally {
            disconnect();
        }

        System.out.println("cleaner: " + ROUNDS + " rounds of " + ROUND_BYTES + " bytes, " + refusals + " refusals");
        for (int id = 1; id <= 3; id++) {
            check(id);
        }
    }

    private void writeRound(final boolean kills) {
        boolean isKillDue = kills;
        for (long left = ROUND_BYTES / (PIPELINE * PADDING.length); left > 0; left--) {
            write("value " + quiet.size());
            if (isKillDue
                    && (left == 1 || "streams".equals(cluster.status(leader).get("kept_for")))) {
                isKillDue = false;
                disconnect();
                cluster.kill(leader);
                cluster.start(leader);
            }
        }
    }

    /** Adds one message to the quiet stream, and many to the busy one. */
    private void write(final String value) {
        final String id = (quiet.size() + 1) + "-0";
        if (!tryWrite(id, value)) {
            ProcessCluster.untilTrue("message " + id, () -> tryWrite(id, value));
        }
        quiet.add(List.of(id, List.of("f", value)));
    }

    private boolean tryWrite(final String id, final String value) {
        try {
            if (client == null) {
                leader = cluster.awaitLeader();
                client = cluster.client(leader);
            }
            for (int i = 0; i < PIPELINE; i++) {
                client.send("XADD", "busy", "MAXLEN", 100, "*", "f", PADDING);
            }
            client.send("XADD", "quiet", id, "f", value);
            Object reply = null;
            for (int i = 0; i <= PIPELINE; i++) {
                reply = client.receive();
            }
            if (!(reply instanceof RespClient.Failure failure)
                    || failure.message().contains("equal or smaller")) {
                return true;
            }
            refusals += failure.message().startsWith("OOM") ? 1 : 0;
        } catch (final UncheckedIOException leaderChanged) {
            // The ID makes the repeat safe.
        }
        disconnect();
        return false;
    }

    private void disconnect() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    private void check(final int id) {
        assertTrue(cluster.node(id).isAlive(), cluster.node(id)::output);
        final Object[] found = new Object[1];
        ProcessCluster.untilTrue("a read on member " + id, () -> {
            try (RespClient reader = cluster.client(id)) {
                found[0] = reader.call("XRANGE", "quiet", "-", "+");
                return found[0] instanceof List && Long.valueOf(100).equals(reader.call("XLEN", "busy"));
            }
        });
        assertEquals(quiet.size(), ((List<?>) found[0]).size());
        assertTrue(quiet.equals(found[0]), "member " + id + " has other messages");
        ProcessCluster.untilTrue("member " + id + " to delete files", () -> {
            final long bytes = cluster.figure(id, "log_bytes");
            return bytes > 0 && bytes < RETAIN_BYTES + 3 * FILE_BYTES;
        });
    }
}
