package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The clusters and steps that the tests of one release beside the current version have in common. */
abstract class ReleaseFixture {
    static final List<Integer> ALL = List.of(1, 2, 3);

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @RegisterExtension
    final ProcessCluster other = new ProcessCluster(1);

    final Version released;
    final int releasedLevel;

    /** @param releasedLevel the highest feature level that the release supports */
    ReleaseFixture(final String commit, final int releasedLevel) {
        this.released = Version.released(commit);
        this.releasedLevel = releasedLevel;
    }

    static Object call(final ProcessCluster nodes, final int id, final String request) {
        try (RespClient client = nodes.client(id)) {
            return client.call((Object[]) request.split(" ", -1));
        }
    }

    static void run(final ProcessCluster nodes, final int id, final String... requests) {
        for (final String request : requests) {
            final Object reply = call(nodes, id, request);
            assertFalse(reply instanceof RespClient.Failure, () -> request + ": " + reply);
        }
    }

    final void run(final int id, final String... requests) {
        run(cluster, id, requests);
    }

    static void assertHolds(final Object reply, final String text) {
        assertTrue(reply.toString().contains(text), reply::toString);
    }

    /** Returns the IDs that the group {@code ledger} delivers now. */
    static List<Object> read(final ProcessCluster nodes, final int id, final String stream) {
        final Object reply = call(nodes, id, "XREADGROUP GROUP ledger worker STREAMS " + stream + " >");
        return reply == null ? List.of() : ids(element(element(reply, 0), 1));
    }

    static List<Object> ids(final Object messages) {
        return list(messages).stream().map(message -> element(message, 0)).toList();
    }

    static Object element(final Object reply, final int position) {
        return list(reply).get(position);
    }

    static List<?> list(final Object reply) {
        return assertInstanceOf(List.class, reply, reply::toString);
    }

    final void startReleased() {
        ALL.forEach(id -> cluster.giveVersion(id, released));
        cluster.startAll();
        cluster.awaitLevel(releasedLevel);
    }

    final void restart(final int id, final Version version) {
        assertEquals(0, cluster.terminate(id));
        start(id, version);
    }

    final void start(final int id, final Version version) {
        cluster.giveVersion(id, version);
        cluster.start(id);
        cluster.awaitAllFollow();
    }

    final ToolRun releasedCli(final ProcessCluster nodes, final String... words) throws IOException {
        final List<String> arguments = new ArrayList<>(List.of("--servers", nodes.servers(), "--timeout", "60"));
        arguments.addAll(List.of(words));
        return ToolRun.run(nodes, released.script("client", arguments), "");
    }

    /** Restores a backup with the current version, as the sole member of {@code nodes}. */
    static ToolRun restore(final ProcessCluster nodes, final String backup) throws IOException {
        final List<String> arguments = new ArrayList<>(nodes.arguments(1));
        arguments.addAll(List.of("--restore", backup));
        return ToolRun.run(nodes, Version.TODAY.script("node", arguments), "");
    }

    /** The release finds a member's data sound, and starts on it. */
    final void downgrade(final int id) throws IOException {
        assertEquals(0, cluster.terminate(id));
        final List<String> verify =
                List.of("--verify", "--data-dir", cluster.dataDir(id).toString());
        ToolRun.run(cluster, released.script("node", verify), "").expect(0, "sound");
        start(id, released);
    }

    /** All members must run the current version. */
    final void assertLevelWaitsForCommand() {
        final int leader = cluster.awaitAllFollow();
        assertEquals("", cluster.status(leader).get("level_rises_in_ms"));
        assertEquals(List.of((long) releasedLevel, (long) Level.NEWEST), call(cluster, leader, "LEVEL"));
    }

    /** After the next level, the release refuses a member's data, and the current version still starts on it. */
    final void assertNextLevelEndsDowngrades(final int id) {
        assertInstanceOf(Long.class, call(cluster, cluster.awaitAllFollow(), "LEVEL " + (releasedLevel + 1)));
        cluster.awaitLevel(releasedLevel + 1);
        assertEquals(0, cluster.terminate(id));
        cluster.giveVersion(id, released);
        final NodeProcess refused = cluster.start(id);
        assertEquals(1, refused.awaitExit(), refused::output);
        assertTrue(refused.outputTail(1).contains("it was written by a newer version"), refused::output);
        start(id, Version.TODAY);
    }
}
