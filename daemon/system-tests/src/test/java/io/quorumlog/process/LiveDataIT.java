package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;

/** With default settings, small disks keep all live data, although far more than their size passes through a queue. */
@NullMarked
@Tag("faults")
@Timeout(900)
final class LiveDataIT {
    private static final int DISK_MIB = 200;
    private static final int ROUNDS = 10;
    private static final int JOBS_PER_MIB = 4;
    private static final String JOB = "x".repeat((1 << 20) / JOBS_PER_MIB);
    private static final Pattern DUMPED_ENTRY = Pattern.compile("(?m)^(\\d+)@\\d+ \\S+ client \\d+ \"(.*)\"$");

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @RegisterExtension
    final ProcessCluster restored = new ProcessCluster(1).setting("join", true);

    /** The index and the payload of each plain entry. */
    private final List<String> entries = new ArrayList<>();

    private int passedMib;

    @Test
    void plainEntriesAndAPostponedJobOutlastTenDisksOfJobs() throws IOException {
        IntStream.rangeClosed(1, 3).forEach(id -> cluster.mountDisk(id, TestDisk.Kind.TMPFS, DISK_MIB));
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        postponeAJob();

        for (int round = 1; round <= ROUNDS; round++) {
            // One entry is too large for a single run.
            final String payload = "entry-" + round + "-".repeat(round == 2 ? 200_000 : 0);
            entries.add(cluster.append(payload) + " " + payload);
            while (passedMib < round * DISK_MIB) {
                final int before = passedMib;
                ProcessCluster.untilTrue("jobs to finish", () -> passJobs() > before);
            }
            if (round % 2 == 1) {
                restartLeader(round % 4 == 3);
            }
        }

        cluster.awaitAllCount();
        cluster.awaitAllFollow();
        IntStream.rangeClosed(1, 3).forEach(id -> assertLiveData(cluster, id));
        assertBackupHasLiveData();
        assertOfflineToolsFindEntries();
    }

    private void postponeAJob() {
        try (RespClient client = cluster.client(cluster.awaitLeader())) {
            for (final String command : List.of(
                    "XGROUP CREATE jobs workers 0 MKSTREAM",
                    "XGROUP POLICY jobs workers REDELIVER 10000",
                    "XCFGSET jobs TRIMACKED 0",
                    "XADD jobs 1 job postponed",
                    "XREADGROUP GROUP workers worker STREAMS jobs >",
                    "XNACK jobs workers SILENT IDS 1 1 DELAY 86400000")) {
                assertFalse(client.call((Object[]) command.split(" ", -1)) instanceof RespClient.Failure, command);
            }
        }
    }

    /** Sends and finishes a tenth of a disk of jobs, or fewer if the leader changes. Returns the total so far. */
    private int passJobs() {
        try (RespClient client = cluster.client(cluster.awaitLeader())) {
            client.timeoutMs((int) ProcessCluster.PATIENCE.toMillis());
            for (int i = 0; i < DISK_MIB / 10 && sendJobs(client) && finishJobs(client); i++) {
                passedMib++;
            }
        } catch (final UncheckedIOException leaderChanged) {
            // The policy redelivers the jobs whose replies were lost.
        }
        return passedMib;
    }

    private static boolean sendJobs(final RespClient client) {
        IntStream.range(0, JOBS_PER_MIB).forEach(i -> client.send("XADD", "jobs", "*", "job", JOB));
        return IntStream.range(0, JOBS_PER_MIB).allMatch(i -> hasSucceeded(client.receive()));
    }

    private static boolean finishJobs(final RespClient client) {
        final Object reply = client.call("XREADGROUP", "GROUP", "workers", "worker", "STREAMS", "jobs", ">");
        if (!hasSucceeded(reply)) {
            return false;
        }
        final List<Object> acknowledgement = new ArrayList<>(List.of("XACK", "jobs", "workers"));
        for (final Object job : (List<?>) element(element(reply, 0), 1)) {
            acknowledgement.add(element(job, 0));
        }
        return hasSucceeded(client.call(acknowledgement.toArray()));
    }

    private static Object element(final Object array, final int index) {
        return ((List<?>) array).get(index);
    }

    /** Only a change of the leader may fail a command. */
    private static boolean hasSucceeded(final Object reply) {
        if (reply instanceof RespClient.Failure failure) {
            assertTrue(failure.message().matches("(NOLEADER|NOTLEADER|UNCERTAIN) .*"), failure.message());
            return false;
        }
        return true;
    }

    /** The node catches up while the next jobs pass. */
    private void restartLeader(final boolean isWiped) {
        cluster.awaitAllCount();
        final int leader = cluster.awaitLeader();
        cluster.kill(leader);
        if (isWiped) {
            cluster.wipe(leader);
        }
        cluster.start(leader);
    }

    private void assertLiveData(final ProcessCluster nodes, final int id) {
        assertEquals(1, nodes.figure(id, "first_plain_index"));
        try (RespClient client = nodes.client(id)) {
            assertEquals(
                    entries,
                    client.readAll(1).stream()
                            .map(entry -> entry.index() + " " + entry.payload())
                            .toList());
            assertEquals(List.of(List.of("1-0", List.of("job", "postponed"))), client.call("XRANGE", "jobs", 1, 1));
            assertEquals("1-0", element(client.call("XPENDING", "jobs", "workers"), 1));
        }
    }

    private void assertBackupHasLiveData() throws IOException {
        final String backup = cluster.directory().resolve("backup").toString();
        ToolRun.client(cluster, "", "backup", backup).expect(0, "000001-");
        final List<String> arguments = new ArrayList<>(restored.arguments(1));
        arguments.addAll(List.of("--restore", backup));
        ToolRun.run(restored, Version.TODAY.script("node", arguments), "").expect(0, "streams           1, with");
        restored.startAll();
        assertLiveData(restored, 1);
    }

    private void assertOfflineToolsFindEntries() throws IOException {
        assertEquals(0, cluster.terminate(1));
        final ToolRun verify = ToolRun.offline(cluster, 1, "--verify");
        verify.expect(0, ROUNDS + " plain entries from index ");
        verify.expect(0, "streams           1, with");
        // The whole payloads of the jobs after the last entry would make the output large.
        final String last = entries.get(ROUNDS - 1).split(" ", 2)[0];
        final ToolRun dump = ToolRun.offline(cluster, 1, "--dump", "1", last, "--whole");
        assertEquals(0, dump.status());
        assertEquals(
                entries,
                DUMPED_ENTRY
                        .matcher(dump.output())
                        .results()
                        .map(line -> line.group(1) + " " + line.group(2))
                        .toList());
    }
}
