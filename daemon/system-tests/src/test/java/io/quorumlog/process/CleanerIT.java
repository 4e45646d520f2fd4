package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * A busy stream with MAXLEN beside a quiet one that has messages in every file, and an idle group with pending messages. In
 * each round but the last, the leader is killed, if possible while it cleans. With {@code -Dcleaner.diskMib}, a round writes
 * as much as a disk of that size holds. {@code -Dcleaner.disk} chooses the {@linkplain TestDisk.Kind kind} of that disk.
 */
@Tag("faults")
final class CleanerIT {
    private static final int DISK_MIB = Integer.getInteger("cleaner.diskMib", 0);
    private static final TestDisk.Kind DISK = TestDisk.Kind.valueOf(System.getProperty("cleaner.disk", "EXT4"));
    private static final int ROUNDS = Integer.getInteger("cleaner.rounds", 3);
    private static final long FILE_BYTES = 64 << 20;
    private static final long ROUND_BYTES = (DISK_MIB == 0 ? 128L : DISK_MIB) << 20;
    private static final long RETAIN_BYTES = Math.max(2 * FILE_BYTES, ROUND_BYTES / 2);
    private static final int PIPELINE = DISK_MIB == 0 ? 16 : 128;
    private static final int BUSY_BYTES = 128 << 10;
    private static final long BUSY_LENGTH = 25;

    /** Encoded once, because the client shares the processors with the nodes. */
    private static final byte[] ADD_BUSY =
            encode("XADD", "busy", "MAXLEN", Long.toString(BUSY_LENGTH), "*", "f", "x".repeat(BUSY_BYTES));

    /** Nearly the largest that the default settings allow. */
    private static final String LARGE = "x".repeat(1_015_000);

    /** The group receives five messages, and acknowledges the second. */
    private static final List<Object> PENDING = List.of(4L, "1-0", "5-0", List.of(List.of("c", "4")));

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3).setting("retain-bytes", RETAIN_BYTES);

    private final List<Object> quiet = new ArrayList<>();
    private RespClient client;
    private int leader;
    private long busyBytes;
    private int refusals;
    private int kills;
    private int killsWhileCleaning;

    @Test
    void logStaysSmallAndTheQuietStreamLosesNothing() {
        for (int id = 1; id <= 3 && DISK_MIB > 0; id++) {
            cluster.withProductionFlags().mountDisk(id, DISK, DISK_MIB);
        }
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        final long startNs = System.nanoTime();
        try {
            for (int i = 0; i < 8; i++) {
                write(LARGE + i);
                if (quiet.size() == 5) {
                    startIdleGroup();
                }
            }
            for (int round = 1; round <= ROUNDS; round++) {
                writeRound(round);
            }
        } finally {
            disconnect();
        }
        final long seconds = TimeUnit.NANOSECONDS.toSeconds(System.nanoTime() - startNs);

        for (int id = 1; id <= 3; id++) {
            check(id);
        }
        resumeIdleGroup();
        System.out.printf(
                Locale.ROOT,
                "cleaner: %,d bytes acknowledged in %d s on %s; %d leader kills, %d of them while cleaning; %d -OOM"
                        + " replies; all 3 members have the %,d quiet messages, the idle group's 4 pending ones and a log"
                        + " below %d MiB; the group then received all its messages%n",
                busyBytes,
                seconds,
                DISK_MIB == 0 ? "shared disks" : DISK + " disks of " + DISK_MIB + " MiB",
                kills,
                killsWhileCleaning,
                refusals,
                quiet.size(),
                (RETAIN_BYTES + 3 * FILE_BYTES) >> 20);
    }

    private static byte[] encode(final String... words) {
        final StringBuilder request = new StringBuilder("*" + words.length + "\r\n");
        for (final String word : words) {
            request.append('$')
                    .append(word.length())
                    .append("\r\n")
                    .append(word)
                    .append("\r\n");
        }
        return request.toString().getBytes(US_ASCII);
    }

    private void startIdleGroup() {
        askLeader(reply -> "OK".equals(reply) || isError(reply, "BUSYGROUP"), "XGROUP", "CREATE", "quiet", "idle", 0);
        deliverAll();
        askLeader(Long.class::isInstance, "XACK", "quiet", "idle", "2-0");
    }

    /** Whether or not a reply is lost, all messages are pending afterwards. */
    private void deliverAll() {
        askLeader(reply -> reply == null, "XREADGROUP", "GROUP", "idle", "c", "STREAMS", "quiet", ">");
    }

    private void writeRound(final int round) {
        while (busyBytes < round * ROUND_BYTES) {
            write("value " + quiet.size());
            if (round < ROUNDS && kills < round) {
                final boolean isCleaning =
                        "streams".equals(cluster.status(leader).get("kept_for"));
                if (isCleaning || busyBytes >= round * ROUND_BYTES) {
                    kills++;
                    killsWhileCleaning += isCleaning ? 1 : 0;
                    disconnect();
                    cluster.kill(leader);
                    cluster.start(leader);
                }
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
                client.sendRaw(ADD_BUSY);
            }
            client.send("XADD", "quiet", id, "f", value);
            for (int i = 0; i < PIPELINE; i++) {
                busyBytes += receive() instanceof String ? BUSY_BYTES : 0;
            }
            final Object reply = receive();
            if (id.equals(reply) || isError(reply, "equal or smaller")) {
                return true;
            }
        } catch (final UncheckedIOException leaderChanged) {
            // The ID makes the repeat safe.
        }
        disconnect();
        return false;
    }

    private Object receive() {
        final Object reply = client.receive();
        refusals += isError(reply, "OOM") ? 1 : 0;
        return reply;
    }

    private static boolean isError(final Object reply, final String text) {
        return reply instanceof RespClient.Failure failure && failure.message().contains(text);
    }

    private void disconnect() {
        if (client != null) {
            client.close();
            client = null;
        }
    }

    private Object askLeader(final Predicate<Object> isDone, final Object... request) {
        return ask(0, isDone, request);
    }

    /** Repeats a request, to a member or for 0 to the leader, until it gets such a reply. */
    private Object ask(final int id, final Predicate<Object> isDone, final Object... request) {
        final Object[] reply = new Object[1];
        ProcessCluster.untilTrue("a reply to " + List.of(request), () -> {
            try (RespClient asker = cluster.client(id == 0 ? cluster.awaitLeader() : id)) {
                reply[0] = asker.call(request);
                return isDone.test(reply[0]);
            }
        });
        return reply[0];
    }

    private void check(final int id) {
        assertTrue(cluster.node(id).isAlive(), cluster.node(id)::output);
        assertQuiet(quiet, (List<?>) ask(id, List.class::isInstance, "XRANGE", "quiet", "-", "+"), "member " + id);
        assertEquals(BUSY_LENGTH, ask(id, Long.class::isInstance, "XLEN", "busy"));
        assertEquals(PENDING, ask(id, List.class::isInstance, "XPENDING", "quiet", "idle"));
        ProcessCluster.untilTrue("member " + id + " to delete files", () -> {
            final long bytes = cluster.figure(id, "log_bytes");
            return bytes > 0 && bytes < RETAIN_BYTES + 3 * FILE_BYTES;
        });
    }

    private void resumeIdleGroup() {
        deliverAll();
        final List<Object> received = new ArrayList<>();
        for (List<?> page = pendingAfter("0"); !page.isEmpty(); ) {
            received.addAll(page);
            page = pendingAfter(((List<?>) page.get(page.size() - 1)).get(0));
        }
        final List<Object> unacknowledged = new ArrayList<>(quiet);
        unacknowledged.remove(1);
        assertQuiet(unacknowledged, received, "the group");
    }

    private List<?> pendingAfter(final Object id) {
        final List<?> streams =
                (List<?>) askLeader(List.class::isInstance, "XREADGROUP", "GROUP", "idle", "c", "STREAMS", "quiet", id);
        return (List<?>) ((List<?>) streams.get(0)).get(1);
    }

    /** The messages are too large to print. */
    private static void assertQuiet(final List<?> expected, final List<?> found, final String owner) {
        assertEquals(expected.size(), found.size(), owner);
        assertTrue(expected.equals(found), owner + " has other messages");
    }
}
