package io.quorumlog.process;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.backup.Chain;
import io.quorumlog.certificates.TestCertificates;
import io.quorumlog.codec.record.Level;
import io.quorumlog.kubernetes.Image;
import io.quorumlog.processes.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@Tag("slow")
class BackupIT {
    private static final String LARGE = "x".repeat(900_000);

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @RegisterExtension
    final ProcessCluster restored = new ProcessCluster(3).setting("join", true);

    private String directory() {
        return cluster.directory().resolve("backup").toString();
    }

    private ToolRun backup(final String... flags) throws IOException {
        return ToolRun.client(
                cluster,
                "",
                Stream.concat(Stream.of("backup", directory()), Stream.of(flags))
                        .toArray(String[]::new));
    }

    private ToolRun restore(final String... flags) throws IOException {
        final List<String> arguments = new ArrayList<>(restored.arguments(1));
        arguments.addAll(List.of("--restore", directory()));
        arguments.addAll(List.of(flags));
        return ToolRun.run(restored, Version.TODAY.script("node", arguments), "");
    }

    private static void startAsVoters(final ProcessCluster nodes) {
        Stream.of(3, 2, 1).forEach(nodes::start);
        nodes.awaitAllCount();
        ProcessCluster.untilTrue("three voters", () -> {
            try (RespClient client = nodes.client(1)) {
                return !client.call("MEMBERS").toString().contains("learner");
            }
        });
        nodes.awaitAllFollow();
        nodes.kill(1);
    }

    private int start() {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        return cluster.awaitLeader();
    }

    private void fill(final RespClient client, final int count) {
        IntStream.range(0, count).forEach(i -> assertInstanceOf(Long.class, client.call("APPEND", LARGE)));
    }

    @Test
    @Tag("core")
    void flushAllIsUndoneWithEveryEarlierMessage() throws IOException {
        final int leader = start();
        try (RespClient client = cluster.client(leader)) {
            final Object first = client.call("XADD", "s", "IDMP", "p", "i", "*", "f", LARGE);
            client.call("XGROUP", "CREATE", "s", "g", 0);
            client.call("XREADGROUP", "GROUP", "g", "c", "STREAMS", "s", ">");
            client.call("EXPIRE", "s", 1000);
            client.call("XCFGSET", "s", "MAXAGE", 900_000);
            client.call("XGROUP", "POLICY", "s", "g", "MAXDELIVER", 5, "DEADLETTER", "dead");
            final Object writer = ((List<?>) client.call("WRITER", "w")).get(0);
            client.call("APPENDONCE", writer, 1, "plain");
            backup().expect(0, "000001-");
            client.sendRaw("XADD s * f v\r\n".repeat(500) + "FLUSHALL\r\nXADD s * f late\r\n");
            IntStream.range(0, 502).forEach(i -> assertInstanceOf(String.class, client.receive()));
            final Object plain = client.call("READ", 0);
            cluster.kill(leader);
            assertTrue(backup().output().matches("(?s).*000001-.*copied \\d{5} of.*"));
            backup("--verify").expect(0, "intact");
            restore("--before", "2001-01-01T00:00:00Z").expect(1, "does not have that point");
            restore("--before", "0ms").expect(1, "does not have that point");
            final String point = restore("--list").output().replaceFirst("(?s).*--before (\\d+)  all streams.*", "$1");
            restore("--before", point).expect(0, "stream 's': MAXAGE deletes any message before");
            FileTree.delete(restored.dataDir(1));
            restore("--before", point, "--no-expiry").expect(0, "1, with 501 messages");
            restore().expect(1, "needs an empty directory");
            ToolRun.offline(restored, 1, "--verify").expect(0, "501 live messages, all found");
            startAsVoters(restored);
            try (RespClient again = restored.client(restored.awaitLeader())) {
                assertEquals(first, again.call("XADD", "s", "IDMP", "p", "i", "*", "f", "v"));
                assertEquals(List.of(501L, -1L), List.of(again.call("XLEN", "s"), again.call("TTL", "s")));
                assertEquals(List.of(1L, first, first, List.of(List.of("c", "1"))), again.call("XPENDING", "s", "g"));
                assertEquals(0L, ((List<?>) again.call("XINFO", "CONFIG", "s")).get(1));
                assertEquals("dead", ((List<?>) again.call("XGROUP", "POLICY", "s", "g")).get(7));
                assertEquals(plain, again.call("READ", 0));
                assertInstanceOf(RespClient.Failure.class, again.call("APPENDONCE", writer, 2, "stale"));
                assertEquals(1L, ((List<?>) again.call("WRITER", "w")).get(1));
            }
        }
        ToolRun.client(restored, "", "backup", directory()).expect(1, "use another directory");
    }

    @Test
    void gapStartsANewChainWhichSurvivesKills() throws IOException {
        final int leader = start();
        long beforeTrim;
        try (RespClient client = cluster.client(leader)) {
            client.call("XADD", "s", 1, "f", "moved by the cleaner");
            backup().expect(0, "000001-");
            fill(client, 160);
            beforeTrim = (Long) client.call("APPEND", "kept");
            client.call("TRIM", beforeTrim);
            for (int id = 1; id <= 3; id++) {
                try (RespClient member = cluster.client(id)) {
                    ProcessCluster.untilTrue(
                            "a deleted file", () -> member.call("RECORDS", 20) instanceof RespClient.Failure);
                }
            }
            fill(client, 250);
        }
        final ProcessBuilder cli =
                Version.TODAY.script("client", List.of("--servers", cluster.servers(), "backup", directory()));
        try (ClientProcess run =
                new ClientProcess("backup", cli, cluster.directory().resolve("first"))) {
            awaitFile(Path.of(directory(), "unfinished", "00000002.records"));
            run.kill();
        }
        assertEquals(
                1,
                backup("--verify")
                        .output()
                        .lines()
                        .filter(line -> line.contains("intact"))
                        .count());
        try (ClientProcess run =
                new ClientProcess("backup", cli, cluster.directory().resolve("second"))) {
            awaitFile(Path.of(directory(), "unfinished", "00000003.records"));
            cluster.kill(leader);
            cluster.kill(leader == 1 ? 2 : 1);
            run.end();
        }
        backup("--verify").expect(0, "000002-");
        restore("--before", "" + beforeTrim).expect(1, "does not have that point");
        final List<String> arguments = new ArrayList<>(restored.arguments(1));
        arguments.addAll(List.of("--restore", directory()));
        try (ClientProcess run = new ClientProcess(
                "restore",
                Version.TODAY.script("node", arguments),
                cluster.directory().resolve("third"))) {
            awaitFile(restored.dataDir(1).resolve("BIRTH"));
            run.kill();
        }
        ToolRun.run(restored, Version.TODAY.script("node", restored.arguments(1)), "")
                .expect(1, "its restore did not finish");
        restore().expect(0, "1, with 1 messages");
        ToolRun.offline(restored, 1, "--verify").expect(0, "251 of clients");
        startAsVoters(restored);
        try (RespClient again = restored.client(restored.awaitLeader())) {
            assertEquals(
                    "[[1-0, [f, moved by the cleaner]]]",
                    again.call("XRANGE", "s", "-", "+").toString());
        }
    }

    private static void awaitFile(final Path file) {
        await(file.toString())
                .atMost(ProcessCluster.PATIENCE)
                .pollInterval(Duration.ofMillis(2))
                .until(() -> Files.exists(file));
    }

    @Test
    @Tag("faults")
    void fullDiskLeavesTheEarlierBackupWhole() throws IOException {
        try (RespClient client = cluster.client(start());
                TestDisk disk = TestDisk.make(TestDisk.Kind.EXT4, 32, Path.of(directory()))) {
            client.call("XADD", "s", 1, "f", "v");
            backup().expect(0, disk.path().toString());
            client.call("XADD", "s", 2, "f", "v");
            fill(client, 40);
            backup().expect(1, "No space left");
            backup("--full").expect(1, "No space left");
            backup("--verify").expect(0, "intact");
            restore().expect(0, "1, with 1 messages");
        }
    }

    @Test
    void incrementalRunDeletesWhatAFailedFullOneHasLeft() throws IOException {
        start();
        backup().expect(0, "000001-");
        backup("--full").expect(0, "000002-");
        Files.move(Chain.list(Path.of(directory())).get(0), Path.of(directory(), "unfinished"));
        cluster.append("new");
        backup().expect(0, "000002-");
        assertTrue(Files.notExists(Path.of(directory(), "unfinished")));
    }

    private void restoreAnew(final int status, final String text, final String... flags) throws IOException {
        if (Files.exists(restored.dataDir(1))) {
            FileTree.delete(restored.dataDir(1));
        }
        restore(flags).expect(status, text);
    }

    @Test
    void restoreFindsTheNewestDataOfAnUpload() throws IOException {
        try (RespClient client = cluster.client(start())) {
            client.call("XADD", "s", 1, "f", "v");
            backup().expect(0, "000001-");
            Files.move(
                    Chain.list(Path.of(directory())).get(0), cluster.directory().resolve("old"));
            client.call("XADD", "s", 2, "f", "v");
            backup().expect(0, "000001-");
            final Chain first = Chain.read(Chain.list(Path.of(directory())).get(0));
            for (int id = 3; id <= 4; id++) {
                client.call("XADD", "s", id, "f", "v");
                backup().expect(0, "000001-");
            }
            final Chain whole = Chain.read(first.directory());
            Files.move(cluster.directory().resolve("old"), Path.of(directory(), "000007-20200101T000000Z"));
            Files.writeString(first.directory().resolve(Chain.MANIFEST), first.manifest());
            restoreAnew(0, "1, with 4 messages");
            backup("--verify").expect(0, "00000003.records is used");

            Files.writeString(first.directory().resolve(Chain.MANIFEST), whole.manifest());
            Files.delete(whole.segmentFile(2));
            final long point = whole.segments().get(2).firstIndex();
            restoreAnew(1, "is missing; to restore everything before it, use --before " + point);
            restoreAnew(0, "1, with 3 messages", "--before", "" + point);
        }
    }

    @Test
    void backupNeedsAnAdminAndUsesTls() throws IOException {
        final TestCertificates certificates =
                TestCertificates.in(cluster.directory().resolve("certificates"));
        final TestCertificates.Pair node = certificates.local("node");
        cluster.setting("tls-cert", node.cert())
                .setting("tls-key", node.key())
                .setting("tls-ca", certificates.ca())
                .setting("tls-clients", "only")
                .setting(
                        "users",
                        Files.write(
                                cluster.directory().resolve("users"),
                                List.of("ops admin certificate", "app append certificate")));
        Stream.of(1, 2, 3).forEach(cluster::start);
        for (final String name : List.of("ops", "app")) {
            final TestCertificates.Pair user = certificates.user(name);
            ToolRun.client(
                            cluster,
                            "",
                            "--tls-ca",
                            "" + certificates.ca(),
                            "--tls-cert",
                            "" + user.cert(),
                            "--tls-key",
                            "" + user.key(),
                            "backup",
                            directory())
                    .expect(name.equals("ops") ? 0 : 1, name.equals("ops") ? "copied" : "NOPERM");
        }
    }

    /** Runs the page's commands on this machine. Of kubectl, only exec does anything. */
    @Test
    void statefulSetRunbookEndsWithTheSameThreeVoters() throws IOException {
        start();
        cluster.lead(1);
        final String id = cluster.status(1).get("cluster_id");
        try (RespClient client = cluster.client(1)) {
            client.call("XADD", "s", 1, "f", "v");
        }
        cluster.killAll();
        cluster.wipe(2);
        cluster.wipe(3);
        final String section = Files.readString(Version.ROOT.resolve("docs/operate/kubernetes.md"))
                .replaceFirst("(?s).*## Recover from a lost majority(.*?)(\n## .*|\\z)", "$1");
        final String script = section.lines()
                .map(String::strip)
                .filter(line -> line.matches("(kubectl exec|\\w+=).*"))
                .collect(Collectors.joining("\n"))
                .replaceAll("kubectl exec .*? -- ", "")
                .replaceAll("members=.*", "members=" + cluster.clusterSetting())
                .replace("/data", cluster.dataDir(1).toString())
                .replace("/backup", Files.createDirectory(Path.of(directory())).toString())
                .replace("/opt/quorumlog/quorumlog-daemon.jar", System.getProperty("quorumlog.daemon.jar"))
                .replace("/opt/quorumlog/quorumlog-client.jar", System.getProperty("quorumlog.client.jar"))
                .replaceAll(":5500\\b", ":" + cluster.peerPort(1))
                .replaceAll(":6500\\b", ":" + cluster.clientPort(1));
        final ProcessBuilder pod = new ProcessBuilder("sh", "-ec", script);
        pod.environment().put("QUORUMLOG_BIND", Image.read().environment().get("QUORUMLOG_BIND"));
        ToolRun.run(cluster, pod, id + "\n").expect(0, "1, with 1 messages");
        startAsVoters(cluster.setting("join", true));
        try (RespClient client = cluster.client(cluster.awaitLeader())) {
            assertEquals("2-0", client.call("XADD", "s", "IFLAST", 1, 2, "f", "v"));
        }
    }

    @Test
    void resumedFullBackupNeverEndsBeforeTheNewestOne() throws IOException {
        final int lagging = cluster.follower(start());
        cluster.append("first");
        backup().expect(0, "000001-");
        final Path partial = Files.move(
                Chain.list(Path.of(directory())).get(0), cluster.directory().resolve("partial"));
        cluster.append("second");
        cluster.awaitEqualLogs(1);
        cluster.terminate(lagging);
        cluster.append("third");
        backup().expect(0, "000001-");
        Files.move(partial, Path.of(directory(), "unfinished"));
        cluster.killAll();
        cluster.start(lagging);
        backup("--stale").expect(1, "has newer entries than this node");
    }
}
