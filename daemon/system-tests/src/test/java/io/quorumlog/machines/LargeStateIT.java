package io.quorumlog.machines;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.record.Level;
import io.quorumlog.machines.StoredMachine.MessageId;
import io.quorumlog.process.ProcessCluster;
import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A large state is saved and loaded, and ten times as many commands make neither its streams nor a replica larger. */
@Tag("slow")
final class LargeStateIT {
    private static final int MB = 1_000_000;
    private static final int STATE_MB = Integer.getInteger("state.mb", 8);
    private static final int ROWS = STATE_MB * (MB / LargeReplica.ROW_BYTES);

    /** The trial of a snapshot needs a second copy of the state. */
    private static final int HEAP_MIB = 2 * STATE_MB + 64;

    private static final int FIRST_PASSES = 2;
    private static final Duration LONGEST_STEP = ProcessCluster.PATIENCE.plusSeconds(STATE_MB);

    /** The number of batches varies, and a replica keeps the checksums of a few thousand. */
    private static final long TOLERANCE_BYTES = MB;

    /** Without compaction, a node keeps trimmed messages on its disk. */
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3).setting("initial-compaction", "on");

    private final Queue<Long> answers = new ConcurrentLinkedQueue<>();

    private record Sizes(long log, long allStreams, long memory) {}

    @Test
    void sizesDependOnTheStateAndNotOnTheNumberOfCommands() {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        try (QuorumLogClient client = QuorumLogClient.connect(cluster.servers());
                Program writer = start("writer")) {
            StoredMachine stored = new StoredMachine(client, LargeReplica.NAME);
            Sizes before = overwriteAndMeasure(writer, FIRST_PASSES, stored);
            Sizes after = overwriteAndMeasure(writer, 9 * FIRST_PASSES, stored);

            String both = before + ", and then " + after;
            assertTrue(after.log() <= before.log() + TOLERANCE_BYTES, both);
            assertTrue(after.allStreams() <= before.allStreams() + TOLERANCE_BYTES, both);
            assertTrue(after.memory() <= before.memory() + TOLERANCE_BYTES, both);
            assertNewReplicaLoads(ask(writer, LargeReplica.CHECKSUM));
        }
    }

    /**
     * The log grows and shrinks between snapshots, so both measurements need the same phase. The last pass therefore starts at
     * a requested snapshot, and has just enough bytes to make the next one due.
     */
    private Sizes overwriteAndMeasure(Program writer, int passes, StoredMachine stored) {
        long startNs = System.nanoTime();
        long timeouts = 0;
        for (int pass = 1; pass < passes; pass++) {
            timeouts += ask(writer, LargeReplica.OVERWRITE);
        }
        System.out.println("large state: " + (passes - 1L) * ROWS + " commands in " + since(startNs) + ", then "
                + stored.bytes(stored.log()) + " bytes in the log");
        MessageId request = stored.requestSnapshot();
        await("the requested snapshot")
                .atMost(LONGEST_STEP)
                .until(() -> stored.newestSnapshot().isAfter(request));
        MessageId requested = stored.newestSnapshot();

        timeouts += ask(writer, LargeReplica.OVERWRITE);
        await("the next snapshot to trim the log")
                .atMost(LONGEST_STEP)
                .until(() -> !requested.isAfter(stored.firstInLog()));

        Sizes sizes = new Sizes(stored.bytes(stored.log()), stored.totalBytes(), ask(writer, LargeReplica.MEMORY));
        System.out.println("large state: " + STATE_MB + " MB, " + timeouts + " timeouts, " + sizes + ", and "
                + cluster.figure(cluster.awaitLeader(), "log_bytes") + " bytes in the leader's files");
        return sizes;
    }

    private void assertNewReplicaLoads(long checksum) {
        long startNs = System.nanoTime();
        try (Program reader = start("reader")) {
            assertEquals(checksum, ask(reader, LargeReplica.CHECKSUM));
            System.out.println("large state: a new process started and loaded it in " + since(startNs));
        }
    }

    private Program start(String name) {
        return new Program(
                Program.builder(LargeReplica.class, HEAP_MIB, cluster.servers(), Integer.toString(ROWS)),
                cluster.directory().resolve(name),
                line -> answers.add(Long.parseLong(line)));
    }

    private long ask(Program program, String request) {
        program.type(request);
        await("the answer to " + request).atMost(LONGEST_STEP).until(() -> {
            program.assertRunning();
            return !answers.isEmpty();
        });
        return answers.remove();
    }

    private static String since(long startNs) {
        return Duration.ofNanos(System.nanoTime() - startNs).toMillis() + " ms";
    }
}
