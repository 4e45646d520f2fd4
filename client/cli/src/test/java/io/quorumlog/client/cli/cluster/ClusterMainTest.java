package io.quorumlog.client.cli.cluster;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The cases that need no running node. Script*IT has the others. */
final class ClusterMainTest {
    private record Outcome(int status, String out, String err) {}

    private final Map<String, String> environment = new HashMap<>();
    private String input = "";
    private Path root;
    private Path data;

    @BeforeEach
    void useEmptyClone(@TempDir Path directory) throws IOException {
        root = directory.toRealPath();
        data = root.resolve("data");
    }

    @ParameterizedTest
    @ValueSource(strings = {"0", "10", "ten", "", "-1"})
    void startRejectsAnInvalidSize(String size) throws Exception {
        assertEquals(usageError("N=" + size + ": must be a whole number from 1 to 9"), run("start", size));
        assertFalse(Files.exists(data));
    }

    @ParameterizedTest
    @CsvSource({
        "7000, 7002, CLIENT_PORT=7000 PEER_PORT=7002: must be 3 or more apart",
        "7002, 7000, CLIENT_PORT=7002 PEER_PORT=7000: must be 3 or more apart",
        "07, 7000, CLIENT_PORT=07: must be a whole number from 1 to 65527",
        "7000, 65528, PEER_PORT=65528: must be a whole number from 1 to 65527"
    })
    void startRejectsInvalidPorts(String clientPort, String peerPort, String message) throws Exception {
        environment.putAll(Map.of("CLIENT_PORT", clientPort, "PEER_PORT", peerPort));

        assertEquals(usageError(message), run("start"));
        assertFalse(Files.exists(data));
    }

    @Test
    void startNamesThePortsThatAreTaken() throws Exception {
        try (ServerSocket client = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                ServerSocket peer = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            environment.put("CLIENT_PORT", Integer.toString(client.getLocalPort()));
            environment.put("PEER_PORT", Integer.toString(peer.getLocalPort()));

            String ports = client.getLocalPort() + " " + peer.getLocalPort();
            assertEquals(
                    failure("already in use by another process: port " + ports + " of 127.0.0.1"), run("start", "1"));
        }
        assertFalse(Files.exists(data));
    }

    @Test
    void startDoesNotResizeACluster() throws Exception {
        recordTwoNodes();

        assertEquals(
                failure(data + " holds a cluster of 2 node(s); delete it with scripts/cluster wipe"),
                run("start", "3"));
    }

    @Test
    void anErrorIsOneLineWhateverWasTyped() throws Exception {
        assertEquals(usageError("N=a?b?: must be a whole number from 1 to 9"), run("start", "a\nb\033"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"kill", "pause", "resume", "restart"})
    void nodeCommandsNeedAClusterAndOneOfItsIds(String command) throws Exception {
        assertEquals(
                failure("there is no cluster in " + data + "; create one with scripts/cluster start"),
                run(command, "1"));

        recordTwoNodes();
        assertEquals(usageError("ID=3: must be a whole number from 1 to 2"), run(command, "3"));
    }

    @Test
    void stoppedNodesAreListedAndCannotBeSignalled() throws Exception {
        recordTwoNodes();

        String down = " down pid=- role=- term=- commit_index=- leader=-\n";
        assertEquals(new Outcome(0, "1" + down + "2" + down, ""), run("status"));
        assertEquals(new Outcome(0, "0\n", ""), run("count-running"));
        assertEquals(failure("node 2 is not running"), run("pause", "2"));
    }

    @ParameterizedTest
    @CsvSource({"y, true", "' YES ', true", "'', false", "n, false", "yes please, false"})
    void wipeAsksFirst(String answer, boolean isWiped) throws Exception {
        recordTwoNodes();
        input = answer + "\n";

        Outcome outcome = run("wipe");

        assertEquals("Stop all nodes and delete " + data + "? [y/N] \n", outcome.out());
        assertEquals(isWiped ? 0 : 1, outcome.status());
        assertEquals(isWiped, !Files.exists(data));
    }

    @Test
    void wipeRefusesWhileADirectoryIsLocked() throws Exception {
        Path used = Files.createDirectories(data.resolve("mine"));
        try (FileChannel lock =
                FileChannel.open(used.resolve("LOCK"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            assertTrue(lock.lock().isValid());

            assertEquals(
                    failure("a node that scripts/cluster did not start is using " + used + "; nothing was deleted"),
                    run("wipe", "--yes"));
        }
        assertEquals(new Outcome(0, "", ""), run("wipe", "--yes"));
        assertFalse(Files.exists(data));
    }

    @Test
    void wipeDoesNotFollowLinksInsideANodeDirectory() throws Exception {
        Path other = Files.createDirectory(root.resolve("other"));
        Path photo = Files.createFile(other.resolve("photo"));
        Files.createSymbolicLink(Files.createDirectories(data.resolve("node-1")).resolve("link"), other);

        assertEquals(new Outcome(0, "", ""), run("wipe", "--yes"));

        assertFalse(Files.exists(data));
        assertTrue(Files.exists(photo));
    }

    @Test
    void commandsUseTheCurrentMembers() throws Exception {
        recordMembers("last_id=12\nmembers=2 3 11\n");
        Files.createFile(Files.createDirectories(data.resolve("node-3")).resolve("REMOVED"));

        String down = " down pid=- role=- term=- commit_index=- leader=-\n";
        assertEquals(new Outcome(0, "2" + down + "11" + down, ""), run("status"));
        assertEquals(failure("node 11 is not running"), run("kill", "11"));
        assertEquals(usageError("ID=3: that node was removed; the nodes are 2, 11"), run("restart", "3"));
        assertEquals(usageError("ID=13: must be one of 2, 11"), run("remove", "13"));
        assertEquals(new Outcome(0, "Node 1 was already removed. The members are 2, 11.\n", ""), run("remove", "1"));
    }

    @Test
    void portsAreFixedOnceMembersHaveChanged() throws Exception {
        recordMembers("last_id=3\nmembers=2 3\n");
        environment.put("CLIENT_PORT", "7100");

        assertEquals(
                failure("CLIENT_PORT=7100 PEER_PORT=8000: after add or remove, the log records the ports, so they must"
                        + " stay 7000 and 8000; to start over, run scripts/cluster wipe"),
                run("start"));
    }

    @Test
    void aStoppedClusterIsNotChanged() throws Exception {
        recordTwoNodes();
        String before = Files.readString(data.resolve("cluster"));

        Outcome refused = failure("no node is running; start the cluster with scripts/cluster start");
        assertEquals(refused, run("add"));
        assertEquals(refused, run("remove", "2"));
        assertEquals(before, Files.readString(data.resolve("cluster")));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            9 | 9  | 8000  | the cluster already has 9 nodes, which is the maximum
            1 | 99 | 8000  | all IDs up to 99 have been used
            2 | 2  | 7002  | node 3 would need port 7002, which belongs to another node
            1 | 9  | 65527 | node 10 would need port 65536, which is out of range
            """)
    void addNeedsAnIdAndPorts(int nodes, int lastId, int peerPort, String message) throws Exception {
        new DataDirectory(data).writeTopology(new Topology(Topology.idsUpTo(nodes), 0, lastId, true, 7000, peerPort));

        Outcome outcome = run("add");

        assertEquals(1, outcome.status());
        assertTrue(outcome.err().startsWith("cluster: " + message), outcome.err());
    }

    @Test
    void wipeDeletesAddedAndRemovedNodesBehindALink() throws Exception {
        Path disk = Files.createDirectory(root.resolve("disk"));
        Files.createSymbolicLink(data, disk);
        recordMembers("last_id=11\nmembers=11\n");
        for (int id = 10; id <= 12; id++) {
            Files.createDirectory(disk.resolve("node-" + id));
        }

        assertEquals(new Outcome(0, "", ""), run("wipe", "--yes"));

        assertFalse(Files.exists(disk.resolve("node-10")) || Files.exists(disk.resolve("node-11")));
        assertTrue(Files.exists(disk.resolve("node-12")), "the cluster never had this node");
    }

    private void recordMembers(String lines) throws IOException {
        recordTwoNodes();
        Files.writeString(data.resolve("cluster"), lines, StandardOpenOption.APPEND);
    }

    private void recordTwoNodes() throws IOException {
        new DataDirectory(data).writeTopology(new Topology(2, 7000, 8000));
    }

    private static Outcome failure(String message) {
        return new Outcome(1, "", "cluster: " + message + "\n");
    }

    private static Outcome usageError(String message) {
        return new Outcome(2, "", "cluster: " + message + "; see scripts/cluster help\n");
    }

    private Outcome run(String... args) throws InterruptedException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        Terminal terminal = new Terminal(
                "cluster",
                new ByteArrayInputStream(input.getBytes(UTF_8)),
                false,
                new PrintStream(out, true, UTF_8),
                new PrintStream(err, true, UTF_8));
        Installation installation = new Installation(root, root.resolve("daemon.jar"), List.of());
        int status = new ClusterMain(installation, new Environment(environment), terminal).run(List.of(args));
        return new Outcome(status, out.toString(UTF_8), err.toString(UTF_8));
    }
}
