package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Members whose directories were replaced by older copies have forgotten what they promised since. */
@Tag("slow")
final class CopiedDirectoryIT {
    private static final String IS_COPY = "WARN blank=yes reason=\"data-dir is a copy";
    private static final String IS_BLANK_NO_MORE = "blank=no";
    private static final String REFUSES = "vote=refused";
    private static final int DISK_MIB = 320;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    /** What somebody does to the directory of a stopped node. */
    private interface Change {
        void make() throws IOException;
    }

    @Test
    void copiesAreKnownHoweverTheyWereMadeAndADirectoryThatMovedIsNone() throws IOException {
        final int member = cluster.follower(cluster.startAll());
        final Path data = cluster.dataDir(member);
        cluster.append("before");
        final DirectoryCopy lastNight = DirectoryCopy.of(data);
        cluster.append("after");

        restart(member, true, lastNight::layOver);
        restart(member, false, () -> {
            final Path away = cluster.directory().resolve("away");
            Files.move(data, away);
            Files.move(away, data);
        });
        restart(member, true, DirectoryCopy.of(data)::replace);
        restart(member, true, () -> {
            final String archive = cluster.directory().resolve("archive.tar").toString();
            Commands.check("tar", "-C", data.toString(), "-cf", archive, ".");
            cluster.wipe(member);
            Files.createDirectory(data);
            Commands.check("tar", "-C", data.toString(), "-xf", archive);
        });

        assertEquals(List.of("before", "after"), payloads());
    }

    /** Also under another device number and at another place, as after a reboot. */
    @Test
    @Tag("faults")
    void diskThatIsMountedElsewhereIsNoCopy() throws IOException {
        final TestDisk disk = cluster.mountDisk(1, TestDisk.Kind.EXT4, DISK_MIB);
        cluster.startAll();
        final Object device = Files.getAttribute(disk.path(), "unix:dev");

        restart(1, false, () -> disk.moveTo(cluster.directory().resolve("elsewhere")));

        assertNotEquals(device, Files.getAttribute(disk.path(), "unix:dev"));
    }

    /** The mistake: the copy votes for the one that lags behind, or that one for the copy. */
    @Test
    void memberWithLastNightsCopyAndOneThatLagsBehindElectNobodyUntilTheThirdIsBack() throws IOException {
        final int leader = cluster.startAll();
        final int restored = cluster.follower(leader);
        final int lagging = 6 - leader - restored;
        // With a shorter log than the copy's, it would be refused for that reason, which is not logged.
        awaitDurable(lagging, cluster.append("known to all"));
        cluster.kill(lagging);
        final DirectoryCopy lastNight = DirectoryCopy.of(cluster.dataDir(restored));
        cluster.append("known to the leader and the one that is restored");
        cluster.kill(restored);
        cluster.kill(leader);
        lastNight.replace();

        cluster.withShortElectionTimeout();
        cluster.start(lagging);
        cluster.start(restored);
        awaitLine(restored, IS_COPY);
        awaitLine(restored, REFUSES);
        assertEquals(0, cluster.leader());

        cluster.start(leader);
        cluster.awaitAllCount();
        cluster.append("after");
        assertEquals(List.of("known to all", "known to the leader and the one that is restored", "after"), payloads());
    }

    /**
     * The copies are of different times, and so are the files in each. The mistake: a member that remembers more ends
     * at each start, because the others elected one that remembers less.
     */
    @Test
    void copiesOfAllMembersPutBackOnAllElectTheOneThatRemembersMost() throws IOException {
        cluster.startAll();
        final long before = cluster.append("before");
        final List<DirectoryCopy> copies = new ArrayList<>();
        try (AppendLoad load = new AppendLoad(cluster, 2, 2_000)) {
            for (int id = 1; id <= 3; id++) {
                load.awaitMore(500);
                awaitDurable(id, before + 500L * id);
                copies.add(DirectoryCopy.of(cluster.dataDir(id)));
            }
            load.awaitMore(500);
        }
        cluster.killAll();
        copies.forEach(DirectoryCopy::replace);
        for (int id = 1; id <= 3; id++) {
            cluster.node(id).forgetOutput();
        }

        cluster.startAll();
        final long after = cluster.append("after");

        for (int id = 1; id <= 3; id++) {
            final String output = cluster.node(id).output();
            assertTrue(output.contains(IS_COPY), output);
        }
        final List<RespClient.Entry> log = cluster.awaitEqualLogs();
        assertEquals("before", log.get(0).payload());
        assertEquals(before, log.get(0).index());
        assertTrue(after > before + 1_500, "entries up to " + after);
    }

    /** Two copies are all that is left, as far as somebody knows. Then the third comes back, who remembers more. */
    @Test
    void copiesThatSomebodyTrustsLeadWithoutTheThirdWhichThenSaysWhatIsWrong() throws IOException {
        cluster.startAll();
        final long before = cluster.append("before");
        final List<DirectoryCopy> copies = new ArrayList<>();
        for (int id = 1; id <= 2; id++) {
            cluster.awaitCommit(id, before);
            copies.add(DirectoryCopy.of(cluster.dataDir(id)));
        }
        cluster.awaitCommit(3, cluster.append("forgotten"));
        assertEquals(0, cluster.terminate(3));
        // Both end first, or one could send the other's copy what it is to forget.
        cluster.kill(1);
        cluster.kill(2);
        cluster.withShortElectionTimeout();
        for (int id = 1; id <= 2; id++) {
            copies.get(id - 1).replace();
            cluster.node(id).forgetOutput();
            cluster.start(id);
        }
        for (int id = 1; id <= 2; id++) {
            awaitLine(id, IS_COPY);
            awaitLine(id, "link=up");
        }
        ProcessCluster.pass(Duration.ofSeconds(1)); // several election timeouts
        assertEquals(0, cluster.leader());
        final String refusal = trustCopy(1, 1);
        assertTrue(refusal.contains("another process is using it"), refusal);

        for (int id = 1; id <= 2; id++) {
            assertEquals(0, cluster.terminate(id));
            cluster.node(id).forgetOutput();
            final String said = trustCopy(id, 0);
            assertTrue(said.contains("\ntrusted "), said);
            final String again = trustCopy(id, 0);
            assertTrue(again.contains("\nunchanged "), again);
            cluster.start(id);
        }
        cluster.append("after");
        assertEquals(List.of("before", "after"), payloads());
        assertFalse(says(1, IS_COPY) || says(2, IS_COPY), cluster.node(1)::output);

        final NodeProcess third = cluster.start(3);
        assertEquals(1, third.awaitExit(), third::output);
        assertTrue(third.outputTail(1).contains("one of the two has lost state"), third::output);
    }

    private String trustCopy(final int id, final int status) {
        final Path output = cluster.directory().resolve("trust-copy.log");
        output.toFile().delete();
        try (NodeProcess process = Version.TODAY.startNode(
                output, "--trust-copy", "--data-dir", cluster.dataDir(id).toString())) {
            assertEquals(status, process.awaitExit(), process::output);
            return process.output();
        }
    }

    /** Stops a node, changes its directory, and starts it again; waits until it counts. */
    private void restart(final int id, final boolean isCopy, final Change change) throws IOException {
        assertEquals(0, cluster.terminate(id));
        cluster.node(id).forgetOutput();
        change.make();
        cluster.start(id);
        if (isCopy) {
            awaitLine(id, IS_COPY);
            awaitLine(id, IS_BLANK_NO_MORE);
        } else {
            cluster.awaitCommit(id, cluster.figure(cluster.awaitLeader(), "commit_index"));
            assertFalse(says(id, "copy"), cluster.node(id)::output);
        }
    }

    private void awaitDurable(final int id, final long index) {
        untilTrue("node " + id + " to store " + index, () -> cluster.figure(id, "durable_index") >= index);
    }

    private boolean says(final int id, final String text) {
        return cluster.node(id).output().contains(text);
    }

    private void awaitLine(final int id, final String text) {
        untilTrue("node " + id + " to say " + text, () -> says(id, text));
    }

    private List<String> payloads() {
        return cluster.awaitEqualLogs().stream().map(RespClient.Entry::payload).toList();
    }
}
