package io.quorumlog.tracked;

import static io.quorumlog.tracked.Replies.element;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.TestDisk;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tracked jobs fill a disk. The queue keeps finished jobs, so that the disk stays full. */
@Tag("faults")
final class TrackedJobsFullDiskIT {
    private static final int DISK_MIB = 200;
    /** Leaves room for a few hundred jobs, whose whole outcomes would not fit. */
    private static final int OTHER_MEGABYTES = 120;

    private static final String LARGE = "x".repeat(60_000);

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @Test
    void workerFinishesAllJobsThatHaveFilledTheDisk() {
        cluster.mountDisk(1, TestDisk.Kind.TMPFS, DISK_MIB);
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        try (RetryingClient client = new RetryingClient(cluster.servers(), 0)) {
            client.call("XGROUP CREATE q workers 0 MKSTREAM");
            client.call("XGROUP POLICY q workers MAXDELIVER 2 DEADLETTER q:dead");
            client.call("XCFGSET q:scheduled SCHEDULE job-at q REPLACEBY job-key");
            client.call("XCFGSET q JOBS workers q:scheduled q:outcomes");
            for (int i = 0; i < OTHER_MEGABYTES; i++) {
                client.call("XADD other * payload " + "x".repeat(1_000_000));
            }
            int jobs = submitUntilRefused();

            for (int i = 0; i < jobs; i++) {
                Object reply = client.call("XREADGROUP GROUP workers worker COUNT 1 STREAMS q >");
                Object id = element(Replies.delivered(reply).get(0), 0);
                assertEquals(1L, client.call("XJOBDONE q workers " + id + " IFOWNER worker RESULT " + LARGE));
            }

            assertEquals(0L, element(client.call("XPENDING q workers"), 0));
            // The leader trims outcomes on a full disk, so only counters are sure to show them.
            Replies.Fields outcomes = Replies.fields(client.call("XINFO STREAM q:outcomes"));
            assertEquals(Integer.toString(jobs), outcomes.get("entries-added"));
            assertSomeDropped(client, "fields");
            assertSomeDropped(client, "result");
        }
    }

    /** Returns the number of accepted jobs. */
    private int submitUntilRefused() {
        try (RespClient client = cluster.client(1).timeoutMs((int) ProcessCluster.PATIENCE.toMillis())) {
            for (int jobs = 0; ; jobs++) {
                if (client.call("XJOBADD", "q", jobs, "FIELDS", "payload", LARGE)
                        instanceof RespClient.Failure failure) {
                    assertTrue(failure.message().matches("OOM .*disk is nearly full.*"), failure.message());
                    return jobs;
                }
            }
        }
    }

    private static void assertSomeDropped(RetryingClient client, String what) {
        String name = "quorumlog_tracked_jobs_dropped_total{what=\"" + what + "\"} ";
        String metrics = (String) client.call("METRICS");
        assertTrue(metrics.contains(name) && !metrics.contains(name + "0"), name + "is missing or 0");
    }
}
