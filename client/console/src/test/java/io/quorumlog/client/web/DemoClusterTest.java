package io.quorumlog.client.web;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.internal.Access;
import io.quorumlog.fake.FakeNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Who may kill which nodes: a clone with a script that only writes down what it was told. */
@Timeout(30)
class DemoClusterTest {
    @TempDir
    Path clone;

    private final FakeNode node = new FakeNode().ofCluster("a".repeat(32));
    private final QuorumLogClient client = QuorumLogClient.connect(node.address());
    private Process process; // stands for the node's
    private WebConsole console;
    private String fixedKey;

    @BeforeEach
    void makeClone() throws IOException {
        assumeTrue(Files.isDirectory(Path.of("/proc/self")), "whose process is whose, only Linux tells for sure");
        node.withMembers(node.address());
        Path script = Files.createDirectories(clone.resolve("scripts")).resolve("cluster");
        Files.writeString(script, """
                #!/bin/sh
                if [ "$2" = 9 ]; then echo "cluster: node 9 is not running" >&2; exit 1; fi
                echo "$@" >>"%1$s/told"
                while [ "$2" = 2 ] && [ -e "%1$s/slow" ]; do sleep 0.02; done
                """.formatted(clone));
        Files.setPosixFilePermissions(script, PosixFilePermissions.fromString("rwx------"));
        Path data = Files.createDirectories(clone.resolve("data/node-1"));
        writeCluster(port());
        process = new ProcessBuilder("sh", "-c", "read -r line", "node", "--data-dir", data.toString()).start();
        Files.writeString(data.resolve("pid"), process.pid() + "\n");
    }

    @AfterEach
    void closeAll() {
        if (console != null) {
            console.close();
        }
        client.close();
        node.close();
        if (process != null) {
            process.destroyForcibly();
        }
    }

    private int port() {
        return Integer.parseInt(node.address().substring("127.0.0.1:".length()));
    }

    private void writeCluster(int port) throws IOException {
        Files.writeString(clone.resolve("data/cluster"), "nodes=1\nclient_port=" + port + "\npeer_port=5500\n");
    }

    private WebConsole start(InetAddress address) throws IOException {
        if (console != null) {
            console.close();
        }
        console = new WebConsole(
                new WebConsole.Settings(
                        new InetSocketAddress(address, 0),
                        List.of(),
                        List.of(node.address()),
                        Access.ANONYMOUS,
                        clone.resolve("scripts"),
                        fixedKey),
                client);
        return console;
    }

    private WebConsole start() throws IOException {
        return start(InetAddress.getLoopbackAddress());
    }

    private String key() {
        return console.url().replaceFirst("[^#]*#?", "");
    }

    private List<String> told() throws IOException {
        Path told = clone.resolve("told");
        return Files.exists(told) ? Files.readAllLines(told) : List.of();
    }

    @Test
    void pageWithTheKeyKillsAndRestartsNodes() throws IOException {
        start();
        Browser page = Browser.page(console);
        try (Browser.Stream stream = page.events()) {
            stream.next("cluster", data -> data.startsWith("{\"demo\":true,"));
        }

        process.destroyForcibly().onExit().join();
        for (String action : List.of("kill", "restart", "pause", "resume")) {
            assertEquals("{}", page.post("/nodes/1/" + action, "").body());
        }
        Browser.Answer failed = page.post("/nodes/9/kill", "");

        assertEquals(List.of("kill 1", "restart 1", "pause 1", "resume 1"), told());
        assertEquals(502, failed.status());
        assertEquals("{\"text\":\"cluster: node 9 is not running\"}", failed.body());
        assertEquals(405, page.post("/nodes/1/wipe", "").status());
        assertEquals(405, page.post("/nodes/100/kill", "").status());
    }

    @Test
    void nodeIsNotRestartedTwice() throws Exception {
        start();
        final Browser page = Browser.page(console);
        try (Browser.Stream stream = page.events()) {
            stream.next("cluster", data -> data.startsWith("{\"demo\":true,"));
        }
        final Path slow = Files.createFile(clone.resolve("slow"));
        final FutureTask<Browser.Answer> first = new FutureTask<>(() -> page.post("/nodes/2/restart", ""));
        Thread.ofVirtual().start(first);
        await().forever().until(() -> !told().isEmpty());

        assertEquals(409, page.post("/nodes/1/restart", "").status(), "it is running");
        assertEquals(409, page.post("/nodes/2/restart", "").status(), "it is being restarted");
        assertEquals(200, page.post("/nodes/3/restart", "").status());

        Files.delete(slow);
        assertEquals(200, first.get().status());
        assertEquals(200, page.post("/nodes/2/kill", "").status());
        assertEquals(List.of("restart 2", "restart 3", "kill 2"), told());
    }

    @Test
    void nodesCanBeControlledAfterMembersHaveChanged() throws IOException {
        Files.writeString(
                clone.resolve("data/cluster"),
                "nodes=1\nclient_port=" + port() + "\npeer_port=5500\nlast_id=12\nmembers=1\njoining=12\n");
        start();
        Browser page = Browser.page(console);
        try (Browser.Stream stream = page.events()) {
            stream.next("cluster", data -> data.startsWith("{\"demo\":true,"));
        }

        assertEquals("{}", page.post("/nodes/12/kill", "").body());
        assertEquals(List.of("kill 12"), told());
    }

    @Test
    void fixedKeyReplacesTheKeptOne() throws IOException {
        start();
        String kept = key();
        fixedKey = "k".repeat(32);
        start();

        assertEquals(fixedKey, key());
        assertEquals(
                403,
                Browser.page(console)
                        .with("X-Quorumlog-Key", kept)
                        .post("/nodes/1/kill", "")
                        .status());
        assertEquals(List.of(), told());
    }

    @Test
    void keyOutlivesTheConsoleAndIsItsOwnersAlone() throws IOException {
        start();
        String key = key();
        start();

        assertTrue(key.matches("[0-9a-f]{32}"), key);
        assertEquals(key, key());
        assertEquals(
                "rw-------",
                PosixFilePermissions.toString(Files.getPosixFilePermissions(clone.resolve("data/console-key"))));
    }

    @Test
    void killedClusterCanStillBeRestarted() throws IOException {
        start();
        Browser page = Browser.page(console);
        try (Browser.Stream stream = page.events()) {
            stream.next("cluster", data -> data.startsWith("{\"demo\":true,"));
            process.destroyForcibly().onExit().join();
            node.close();
            stream.next("cluster", data -> data.contains("\"problem\":\"connection refused\""));
        }

        assertEquals(200, page.post("/nodes/1/restart", "").status());
    }

    @Test
    void otherClustersAreLeftAlone() throws IOException {
        writeCluster(port() == 1025 ? 1026 : port() - 1);
        assertKillsNothing(start());

        writeCluster(port());
        process.destroyForcibly().onExit().join();
        assertKillsNothing(start());
    }

    @Test
    void consoleForOtherMachinesKillsNothing() throws IOException {
        assertKillsNothing(start(InetAddress.getByName("0.0.0.0")));
    }

    private void assertKillsNothing(WebConsole started) throws IOException {
        Browser page = Browser.page(started);
        try (Browser.Stream stream = page.events()) {
            stream.next("cluster", data -> data.startsWith("{\"demo\":false,") && data.contains("\"answers\":true"));
        }
        assertEquals(403, page.post("/nodes/1/kill", "").status());
        assertEquals(List.of(), told());
    }

    /** The ports are the clone's, but behind one of them somebody else's node answers by now. */
    @Test
    void membersMustBeTheClonesOwn() throws IOException {
        start();
        node.withMembers(node.address(), "127.0.0.1:1");

        assertKillsNothing(console);
    }
}
