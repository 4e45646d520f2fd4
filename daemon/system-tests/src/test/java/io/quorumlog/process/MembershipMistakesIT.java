package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Operator mistakes with disks, addresses, emptied nodes and backups, none of which may harm the cluster. */
@Tag("slow")
final class MembershipMistakesIT {
    private static final int EAGER_TIMEOUT_MS = 150;

    /** Longer than a node waits before it dials a lower ID, and than an eager one waits before it bootstraps. */
    private static final Duration OPPORTUNITY = Duration.ofSeconds(2);

    @RegisterExtension
    final ChangingCluster cluster = new ChangingCluster(4);

    private int commands;

    private void bootstrap(final int... ids) {
        cluster.setting("election-timeout-ms", ElectionTimeout.STABLE_MS);
        cluster.bootstrap(ids);
        cluster.awaitLevel(Level.NEWEST);
    }

    private ClientProcess cli(final Object... words) {
        final List<String> arguments = Stream.concat(Stream.of("--servers", cluster.servers(1)), Stream.of(words))
                .map(Object::toString)
                .toList();
        return new ClientProcess(
                "the CLI",
                Version.TODAY.script("client", arguments),
                cluster.directory().resolve("cli-" + ++commands));
    }

    private void assertFails(final String expected, final Object... words) {
        try (ClientProcess process = cli(words)) {
            final String errors = process.awaitFailure();
            assertTrue(errors.contains(expected), errors);
        }
    }

    private void add(final int id, final int machine) {
        try (ClientProcess process = cli("add", id, cluster.peerAddress(machine), cluster.clientAddress(machine))) {
            process.end();
        }
    }

    private String memberAt(final int id, final int machine) {
        return id + "=" + cluster.peerAddress(machine) + ":" + cluster.clientPort(machine);
    }

    @Test
    @Tag("faults")
    void addingANodeWithASmallDiskFailsAndDeletesNothing() {
        cluster.mountDisk(2, TestDisk.Kind.TMPFS, 250);
        cluster.setting("retain-free-bytes", "100MB");
        bootstrap(1);
        try (RespClient client = cluster.client(1)) {
            final byte[] payload = new byte[1_000_000];
            for (int i = 0; i < 330; i++) {
                assertInstanceOf(Long.class, client.call("APPEND", payload));
            }
        }
        cluster.join(2, 1, 2);

        assertFails("its disk is too small", "add", 2, cluster.peerAddress(2), cluster.clientAddress(2));

        cluster.append("still available");
        assertEquals(1, cluster.figure(1, "first_index"));
        assertEquals(1, cluster.figure(1, "voters"));
    }

    @Test
    void removedAndEmptiedNodesDoNotBootstrap() {
        removeTwoOfThree();

        cluster.pause(1);
        assertEmptyNodesWait();

        cluster.resume(1);
        for (final int id : List.of(2, 3)) {
            cluster.awaitRemoved(id);
            cluster.awaitOutput(id, "stopped node=" + id + " term=0");
        }
    }

    /** A restored member is blank. Until it campaigns, the others take it for an empty one. */
    @Test
    void emptyNodesDoNotBootstrapBesideARestoredMember() {
        bootstrap(1, 2, 3);
        cluster.awaitCommit(3, cluster.append("only in the backup"));
        final String clusterId = cluster.status(3).get("cluster_id");
        cluster.killAll();
        DirectoryCopy.of(cluster.dataDir(3)).replace();
        cluster.setting(3, "heartbeat-ms", 500).start(3);
        untilTrue("the restored member to answer", () -> !cluster.status(3).isEmpty());

        List.of(1, 2).forEach(this::startEmptyAndEager);

        assertEquals(clusterId, cluster.status(cluster.awaitLeader()).get("cluster_id"));
        // The restored member could still win after they had tried, but it refuses even their pre-votes.
        for (final int id : List.of(1, 2)) {
            final List<String> events = eventsWhileBlank(id);
            assertTrue(events.stream().noneMatch(text -> text.startsWith("role=candidate")), events::toString);
        }
    }

    /** Waits until a member has caught up. After that, it rightly campaigns if its leader stalls. */
    private List<String> eventsWhileBlank(final int id) {
        final Predicate<String> isEnd = text -> text.startsWith("blank=no");
        final List<String> events = await("node " + id + " to catch up")
                .atMost(ProcessCluster.PATIENCE)
                .until(
                        () -> MemberEvent.of(cluster, id).stream()
                                .map(MemberEvent::text)
                                .toList(),
                        texts -> texts.stream().anyMatch(isEnd));
        return events.stream().takeWhile(isEnd.negate()).toList();
    }

    /** The member no longer knows the removed nodes' hosts, so it hangs up before it tells them anything. */
    @Test
    void removedAndEmptiedNodesDoNotBootstrapWithTls() {
        final Path directory = cluster.directory().resolve("certificates");
        cluster.setting("tls-peers", "only").setting("tls-clients", "off").setting("anonymous", "any");
        for (final int id : List.of(1, 2, 3)) {
            final String host = cluster.host(id);
            Commands.check(
                    Version.ROOT.resolve("scripts/certificates").toString(), "--dir", directory.toString(), host);
            cluster.setting(id, "tls-ca", directory.resolve("ca.crt"))
                    .setting(id, "tls-cert", directory.resolve(host + ".crt"))
                    .setting(id, "tls-key", directory.resolve(host + ".key"));
        }
        // To the other two, this is the same as a cluster that has shrunk and whose setting was updated.
        bootstrap(1);

        assertEmptyNodesWait();
    }

    private void removeTwoOfThree() {
        bootstrap(1, 2, 3);
        cluster.lead(1);
        for (final int id : List.of(3, 2)) {
            cluster.change("REMOVE", id);
            cluster.awaitRemoved(id);
        }
    }

    private void startEmptyAndEager(final int id) {
        cluster.wipe(id);
        cluster.setting(id, "cluster", cluster.clusterSetting(1, 2, 3))
                .setting(id, "election-timeout-ms", EAGER_TIMEOUT_MS)
                .setting(id, "heartbeat-ms", EAGER_TIMEOUT_MS / 6)
                .start(id);
    }

    private void assertEmptyNodesWait() {
        final List<Integer> ids = List.of(2, 3);
        ids.forEach(this::startEmptyAndEager);
        untilTrue(
                "the empty nodes to connect",
                () -> cluster.status(2).getOrDefault("member_3", "").contains("connected=yes"));
        ProcessCluster.pass(OPPORTUNITY);
        for (final int id : ids) {
            assertEquals(0, cluster.figure(id, "term"));
            cluster.awaitOutput(id, "all its members are connected, but member 1 is not");
        }
    }

    @Test
    void copyStaysAwayUntilItsMemberIsMovedThere() {
        bootstrap(1, 2);
        cluster.lead(1);
        cluster.join(3, 1, 2, 3);
        cluster.change("ADD", 3, cluster.peerAddress(3), cluster.clientAddress(3));
        cluster.awaitVoters(1, 2, 3);
        cluster.terminate(3);
        Commands.check(
                "cp", "-r", cluster.dataDir(3).toString(), cluster.dataDir(4).toString());

        cluster.setting(4, "node-id", 3).setting(4, "cluster", memberAt(3, 4)).start(4);
        untilTrue("the copy to answer", () -> !cluster.status(4).isEmpty());
        ProcessCluster.pass(OPPORTUNITY);
        assertTrue(cluster.status(1).get("member_3").contains("connected=no"));
        try (RespClient copy = cluster.client(4)) {
            for (final String request :
                    List.of("SENTINEL SENTINELS quorumlog", "SENTINEL REPLICAS quorumlog", "MEMBERS", "STATUS")) {
                final String reply =
                        copy.call((Object[]) request.split(" ", -1)).toString();
                Stream.of(1, 2, 3).forEach(id -> assertFalse(reply.contains(cluster.host(id)), reply));
            }
        }

        cluster.kill(4);
        cluster.setting(4, "cluster", cluster.clusterSetting(1) + "," + memberAt(3, 4))
                .start(4);
        add(3, 4);
        cluster.awaitCommit(4, cluster.append("after the move"));
        untilTrue(
                "the moved member to advertise member 2",
                () -> cluster.status(4).getOrDefault("member_2", "").contains(cluster.clientAddress(2)));
    }

    @Test
    void addressesAreCheckedAgainstTheNodeThatHasThem() {
        bootstrap(1);
        assertFails(
                "member 1 is running with the addresses", "add", 1, cluster.peerAddress(2), cluster.clientAddress(2));

        cluster.join(2, 1, 2);
        final String wrongPort = cluster.host(2) + ":" + cluster.clientPort(3);
        assertFails("gives it other addresses", "add", 2, cluster.peerAddress(2), wrongPort);
        assertEquals(1, cluster.figure(1, "voters"));

        add(2, 2);
        cluster.awaitVoters(1, 2);
    }
}
