package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.processes.NodeProcess;
import io.quorumlog.store.FileCycle;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Until an operator sends {@code LEVEL 6}, the nodes and file readers of version 0.3 can read all that a cluster writes. */
@Tag("slow")
final class ThirdReleaseIT {
    private static final Version RELEASED = Version.released("82b110a");
    /** More than a file takes. */
    private static final int FILE_MIB = 70;

    @TempDir
    static Path classes;

    @RegisterExtension
    final ChangingCluster cluster = new ChangingCluster(5);

    private final List<ClientProcess> loads = new ArrayList<>();

    @BeforeAll
    static void compileApplications() throws IOException {
        RELEASED.compile(ReleasedLoad.class, classes);
        RELEASED.daemonAsLibrary().compile(ReleasedTailer.class, classes);
    }

    @BeforeEach
    void keepLeadersStable() {
        cluster.setting("election-timeout-ms", ElectionTimeout.STABLE_MS);
    }

    @AfterEach
    void stopLoads() {
        loads.forEach(ClientProcess::close);
    }

    @Test
    void rollingUpgradeAndDowngradeKeepWritersStreamsGroupsAndMembers() {
        List.of(1, 2, 3).forEach(id -> cluster.giveVersion(id, RELEASED));
        cluster.bootstrap(1, 2, 3);
        cluster.awaitLevel(Level.STREAMS);
        try (ClientProcess tailer = releasedTailer(1)) {
            startLoad(RELEASED);
            startLoad(Version.TODAY);
            leadUnderLoad(1);

            // The upgrade. Each version's leader adds a member of the other version.
            replaceMember(3, 4, Version.TODAY, 1, 2, 4);
            restart(1, Version.TODAY);
            leadUnderLoad(1);
            assertLevelSixIsBlockedBy(2, 1);
            restart(2, Version.TODAY);
            assertStaysAtLevelFive(1);
            final long kept = deleteFirstFile(tailer);

            // The downgrade. Member 5 gets all its state from a checkpoint of the current version.
            replaceMember(2, 5, RELEASED, 1, 4, 5);
            cluster.kill(1);
            start(1, RELEASED);
            leadUnderLoad(5);
            restart(4, RELEASED);
            leadUnderLoad(1);

            List.of(4, 5, 1).forEach(id -> restart(id, Version.TODAY));
            assertStaysAtLevelFive(4);
            awaitTailer(tailer);
            cluster.change("LEVEL", Level.VERSION_0_4);
            cluster.awaitLevel(Level.VERSION_0_4);
            assertStopsAtFormat(Level.VERSION_0_4, tailer);
            leadUnderLoad(5);

            final List<String> acknowledged = finishLoads();
            assertIterableEquals(acknowledged.subList(0, tailer.lines().size()), tailer.lines());
            assertIterableEquals(
                    acknowledged.stream().filter(line -> index(line) >= kept).toList(),
                    cluster.awaitEqualLogs(kept).stream()
                            .map(entry -> entry.index() + " " + entry.payload())
                            .toList());
        }
        cluster.awaitVoters(1, 4, 5);
        assertReleasedNodeRefusesDirectory(1, Level.VERSION_0_4);
    }

    @Test
    void newClusterStartsAtTheNewestLevel() {
        cluster.bootstrap(1);
        assertEquals(Level.NEWEST, cluster.figure(1, "level"));
        try (ClientProcess tailer = releasedTailer(1)) {
            assertStopsAtFormat(Level.NEWEST, tailer);
        }
        assertReleasedNodeRefusesDirectory(1, Level.NEWEST);
    }

    @Test
    void clusterBootstrappedByBothVersionsStaysAtLevelFiveEvenIfAWipedMemberLeads() {
        cluster.giveVersion(3, RELEASED);
        cluster.bootstrap(1, 2, 3);
        cluster.change("LEVEL", Level.STREAMS); // in case two members bootstrapped before the third had started
        cluster.awaitLevel(Level.STREAMS);

        // Afterward, no directory is left on which version 0.3 has run.
        cluster.kill(3);
        cluster.wipe(3);
        start(3, Version.TODAY);
        List.of(1, 2, 3).forEach(this::assertStaysAtLevelFive);
        assertReleaseReadsDirectory(3);
    }

    /** Version 0.3 has marked this cluster as new, and no other member can contradict that. */
    @Test
    void singleNodeWithoutClientEntriesStaysAtLevelFive() {
        bootstrapReleasedNode(Level.STREAMS);
        restart(1, Version.TODAY);
        assertStaysAtLevelFive(1);
        assertReleaseReadsDirectory(1);
    }

    @Test
    @Tag("faults")
    void levelRisesOnlyToFiveAfterADay() {
        try (TestClock clock = TestClock.make(cluster.directory().resolve("clock"))) {
            bootstrapReleasedNode(Level.MEMBERSHIP);
            stop(1);
            final Map<String, String> environment = new HashMap<>(clock.environment());
            environment.put("DONT_FAKE_MONOTONIC", "0");
            cluster.giveVersion(1, Version.TODAY);
            cluster.start(1, environment);
            cluster.awaitLeader();
            assertEquals(Level.MEMBERSHIP, cluster.figure(1, "level"));

            clock.jump(Duration.ofHours(25).toSeconds());
            cluster.awaitLevel(Level.STREAMS);
            assertStaysAtLevelFive(1);
            cluster.kill(1);
        }
    }

    private void bootstrapReleasedNode(final int level) {
        // A single node of version 0.3 waits for an election timeout at every start.
        cluster.setting("election-timeout-ms", 300).setting("cluster", cluster.clusterSetting(1));
        cluster.giveVersion(1, RELEASED);
        cluster.start(1, Map.of("QUORUMLOG_MAX_LEVEL", Integer.toString(level)));
        cluster.awaitLeader();
    }

    /** With this leader, no rise is in the log or scheduled, although all members are connected and support level 6. */
    private void assertStaysAtLevelFive(final int leader) {
        leadAll(leader);
        final Map<String, String> status = cluster.status(leader);
        assertEquals("", status.get("level_rises_in_ms"));
        cluster.awaitCommit(leader, Long.parseLong(status.get("last_index")));
        assertEquals(List.of((long) Level.STREAMS, (long) Level.NEWEST), call(leader, "LEVEL"));
    }

    private void assertLevelSixIsBlockedBy(final int member, final int leader) {
        leadAll(leader);
        final String refusal = assertInstanceOf(RespClient.Failure.class, call(leader, "LEVEL", Level.VERSION_0_4))
                .message();
        assertTrue(refusal.startsWith("ERR member " + member + " supports only level 5"), refusal);
    }

    private void assertReleaseReadsDirectory(final int id) {
        final long index = cluster.append("entry");
        try (ClientProcess tailer = releasedTailer(id)) {
            assertEquals(index + " entry", tailer.awaitLine(1));
        }
        restart(id, RELEASED);
        assertEquals(index, cluster.awaitEqualLogs().get(0).index());
    }

    private static void assertStopsAtFormat(final int format, final ClientProcess tailer) {
        final String errors = tailer.awaitFailure();
        assertTrue(errors.contains(" " + format + ": it was written by a newer version; upgrade the reader"), errors);
    }

    private void assertReleasedNodeRefusesDirectory(final int id, final int format) {
        stop(id);
        cluster.giveVersion(id, RELEASED);
        final NodeProcess refused = cluster.start(id);
        assertEquals(1, refused.awaitExit(), refused::output);
        assertTrue(
                refused.outputTail(1).endsWith(" " + format + ": it was written by a newer version; run that version"),
                refused::output);
        start(id, Version.TODAY);
    }

    /** Makes the leader, member 1, write a new file, a checkpoint, and copies of live messages. Returns the first index. */
    private long deleteFirstFile(final ClientProcess tailer) {
        final Path file = cluster.dataDir(1).resolve(FileCycle.fileName(FileCycle.FIRST));
        new LargeAppends(cluster).append(FILE_MIB);
        final long kept = cluster.figure(1, "last_index") + 1;
        awaitTailer(tailer);
        cluster.change("TRIM", kept);
        untilTrue("the first file to be deleted", () -> Files.notExists(file));
        return kept;
    }

    private void replaceMember(final int oldId, final int newId, final Version version, final int... members) {
        cluster.giveVersion(newId, version);
        cluster.join(newId, members);
        cluster.change("REPLACE", oldId, newId, cluster.peerAddress(newId), cluster.clientAddress(newId));
        cluster.awaitRemoved(oldId);
        cluster.awaitVoters(members);
    }

    private void restart(final int id, final Version version) {
        stop(id);
        start(id, version);
    }

    private void stop(final int id) {
        assertEquals(0, cluster.terminate(id), cluster.node(id)::output);
    }

    private void start(final int id, final Version version) {
        cluster.giveVersion(id, version);
        final NodeProcess node = cluster.start(id);
        untilTrue("node " + id + " to count", () -> {
            assertTrue(node.isAlive(), node::output);
            return cluster.counts(id);
        });
        cluster.awaitCommit(id, cluster.figure(cluster.awaitLeader(), "commit_index"));
    }

    private void leadAll(final int id) {
        cluster.lead(id);
        untilTrue(
                "all members to be connected",
                () -> cluster.status(id).values().stream().noneMatch(value -> value.contains("connected=no")));
    }

    private void leadUnderLoad(final int id) {
        cluster.lead(id);
        loads.forEach(ThirdReleaseIT::awaitWholeRound);
    }

    /** Returns the line of an entry that was sent after this call. */
    private static String awaitWholeRound(final ClientProcess load) {
        return load.awaitLine(load.lines().size() + 3 * ReleasedLoad.LINES_PER_ROUND);
    }

    private void awaitTailer(final ClientProcess tailer) {
        loads.forEach(ThirdReleaseIT::awaitWholeRound);
        tailer.awaitLine(loads.stream().mapToInt(load -> load.lines().size()).sum());
    }

    private void startLoad(final Version library) {
        final String name = "load-" + library;
        loads.add(launch(name, library.program(classes, ReleasedLoad.class, cluster.servers(1, 2, 3), name)));
    }

    /** Returns the acknowledged entries in log order. */
    private List<String> finishLoads() {
        loads.forEach(load -> load.type(""));
        loads.forEach(ClientProcess::end);
        return loads.stream()
                .flatMap(load -> load.lines().stream())
                .sorted(Comparator.comparingLong(ThirdReleaseIT::index))
                .toList();
    }

    private static long index(final String line) {
        return Long.parseLong(line.substring(0, line.indexOf(' ')));
    }

    private ClientProcess releasedTailer(final int id) {
        return launch(
                "tailer",
                RELEASED.daemonAsLibrary()
                        .program(
                                classes,
                                ReleasedTailer.class,
                                cluster.dataDir(id).toString()),
                "-Dchronicle.analytics.disable=true",
                "--add-opens=java.base/java.lang.reflect=ALL-UNNAMED",
                "--add-exports=java.base/sun.nio.ch=ALL-UNNAMED",
                "--add-exports=java.base/jdk.internal.ref=ALL-UNNAMED");
    }

    private ClientProcess launch(final String name, final ProcessBuilder program, final String... jvmFlags) {
        program.command().addAll(1, List.of(Version.QUICK_COMPILER, "-XX:+UseSerialGC"));
        program.command().addAll(1, List.of(jvmFlags));
        return new ClientProcess(name, program, cluster.directory().resolve(name));
    }

    private Object call(final int id, final Object... command) {
        try (RespClient client = cluster.client(id)) {
            return client.call(command);
        }
    }
}
