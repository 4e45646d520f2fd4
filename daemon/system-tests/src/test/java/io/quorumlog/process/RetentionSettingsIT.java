package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Retention deletes what all members agree to delete, says so, and takes effect. */
@Tag("slow")
final class RetentionSettingsIT {
    private static final String LIMIT = Long.toString(128L << 20);
    private static final Map<String, String> LIMITED = Map.of("QUORUMLOG_RETAIN_BYTES", LIMIT);
    /** Enough for the limit to delete a file. */
    private static final int OVER_LIMIT_MIB = 135;
    /** Retention checks fifty times per second. */
    private static final Duration MANY_CHECKS = Duration.ofSeconds(1);

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    private void restart(final int id, final Map<String, String> environment) {
        assertEquals(0, cluster.terminate(id));
        cluster.node(id).forgetOutput();
        cluster.start(id, environment);
    }

    private void awaitLine(final int id, final String text) {
        untilTrue(
                "node " + id + " to log " + text,
                () -> cluster.node(id).output().contains(text));
    }

    private void assertNothingIsTrimmed() {
        ProcessCluster.pass(MANY_CHECKS);
        assertEquals(1, cluster.figure(cluster.awaitLeader(), "first_index"));
    }

    @Test
    void absentMemberThatKeepsEverythingCountsAcrossRestartsUntilItAgrees() {
        // Member 1 must stay the leader. A longer timeout would delay the election while member 3 is absent.
        cluster.setting("election-timeout-ms", 2_000);
        cluster.start(1, LIMITED);
        cluster.start(2);
        cluster.start(3);
        cluster.awaitAllCount();
        new LargeAppends(cluster).append(OVER_LIMIT_MIB);

        assertEquals(0, cluster.terminate(3));
        restart(2, LIMITED);
        restart(1, LIMITED);
        cluster.lead(1);
        assertNothingIsTrimmed();
        assertEquals("", cluster.status(1).get("kept_for"), "it remembers member 3, and does not wait for it");
        awaitLine(1, "WARN member 3 has retain-bytes=0, but this member has " + LIMIT);

        cluster.start(3, Map.of("QUORUMLOG_RETAIN_BYTES", "128MiB"));
        awaitLine(3, "INFO retention retain-bytes=" + LIMIT + " retain-ms=0 retain-free-bytes=0");
        awaitLine(1, "cause=retain-bytes member=1");
        awaitLine(2, "INFO trim from=1 to=");
        try (RespClient client = cluster.client(1)) {
            final String metrics = (String) client.call("METRICS");
            assertTrue(metrics.contains("quorumlog_trims_total{cause=\"retain-bytes\"} 1.0\n"), metrics);
        }
    }

    @Test
    void freeBytesOfOneMemberDeleteNothing() {
        final int follower = cluster.follower(cluster.startAll());
        new LargeAppends(cluster).append(OVER_LIMIT_MIB);

        final String beyondAnyDisk = "1" + "0".repeat(16);
        restart(
                follower,
                Map.of("QUORUMLOG_RETAIN_FREE_BYTES", beyondAnyDisk, "QUORUMLOG_RETAIN_BYTES", beyondAnyDisk));
        cluster.awaitCommit(follower, cluster.append("after"));

        assertNothingIsTrimmed();
        awaitLine(follower, "retain-free-bytes deletes nothing while any member has it off");
        awaitLine(follower, "ERROR retain-free-bytes=10000000000000000 can't be met");
        awaitLine(follower, "the log can't reach that size");
    }

    @Test
    void retentionWaitsForAMemberWhoseSettingsAreUnknown() throws IOException {
        cluster.withShortElectionTimeout();
        cluster.startAll();
        cluster.killAll();
        cluster.setting("retain-bytes", LIMIT);

        for (final int id : List.of(1, 2)) {
            Files.deleteIfExists(cluster.dataDir(id).resolve("PEERS"));
            cluster.start(id);
        }

        awaitLine(cluster.awaitLeader(), "WARN retention waits for the settings of member 3");
    }

    @Test
    void trimmedSecretLeavesEveryDiskAndIsNotCopiedToANewOne() {
        final int wiped = cluster.follower(cluster.startAll());
        final long secret = cluster.append("hunter2-secret");
        try (RespClient client = cluster.client(cluster.awaitLeader())) {
            assertEquals(secret + 1, client.call("TRIM", secret + 1));
        }
        cluster.append("harmless");
        for (int id = 1; id <= 3; id++) {
            final int each = id;
            untilTrue(
                    "the deletion on " + id, () -> cluster.figure(each, "first_index") > secret && !holdsSecret(each));
            untilTrue("STATUS of " + id, () -> "no".equals(cluster.status(each).get("trimmed_data_on_disk")));
        }

        cluster.kill(wiped);
        cluster.wipe(wiped);
        cluster.start(wiped);
        cluster.awaitCommit(wiped, cluster.append("after"));
        assertFalse(holdsSecret(wiped));
    }

    private boolean holdsSecret(final int id) {
        return Commands.run("grep", "-rqs", "hunter2", cluster.dataDir(id).toString()) == 0;
    }

    @Test
    @Tag("faults")
    void clusterOnFullDisksStartsAndTrimsOnceRetentionIsSet() {
        cluster.withShortElectionTimeout();
        IntStream.rangeClosed(1, 3).forEach(id -> cluster.mountDisk(id, TestDisk.Kind.EXT4, 320));
        cluster.startAll();
        final String payload = "x".repeat(500_000);
        untilTrue("the disks to fill", () -> {
            try (RespClient client = cluster.client(cluster.awaitLeader())) {
                return IntStream.range(0, 20)
                        .mapToObj(i -> client.call("APPEND", payload))
                        .anyMatch(reply -> reply instanceof RespClient.Failure failure
                                && failure.message().startsWith("OOM"));
            }
        });
        IntStream.rangeClosed(1, 3).forEach(cluster::kill);
        cluster.disk(1).fill(); // as the node's own log file might

        cluster.setting("retain-bytes", LIMIT);
        IntStream.rangeClosed(1, 3).forEach(cluster::start);

        final long index = cluster.append("after");
        for (int id = 1; id <= 3; id++) {
            final int each = id;
            cluster.awaitCommit(id, index);
            // A small entry may fit before the trim, which waits for the new settings of the last member.
            untilTrue("the trim on " + id, () -> cluster.figure(each, "first_index") > 1);
        }
    }
}
