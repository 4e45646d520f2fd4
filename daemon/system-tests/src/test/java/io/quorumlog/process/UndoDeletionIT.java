package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.backup.Chain;
import io.quorumlog.codec.record.Level;
import io.quorumlog.processes.FileTree;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The manual's steps after a FLUSHALL, on a cluster that compacts. */
@Tag("slow")
final class UndoDeletionIT {
    private static final String LARGE = "x".repeat(900_000);

    /** The time of a retry is restored as a delay, which starts when the command arrives. */
    private static final double RETRY_SLACK_MS = 60_000;

    /** A test deletes a reminder within this time. */
    private static final long REMINDER_DELAY_MS = 3000;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1).setting("initial-compaction", "on");

    @RegisterExtension
    final ProcessCluster spare = new ProcessCluster(1).setting("join", true).setting("read-only", true);

    private ToolRun restore(final Path backup, final String... flags) throws IOException {
        final List<String> arguments = new ArrayList<>(spare.arguments(1));
        arguments.addAll(List.of("--restore", backup.toString()));
        arguments.addAll(List.of(flags));
        return ToolRun.run(spare, Version.TODAY.script("node", arguments), "");
    }

    private static void write(final RespClient client) {
        IntStream.range(0, 50).forEach(i -> client.call("XADD", "capped", "MAXLEN", 3, "*", "f", LARGE));
    }

    @Test
    void everyMessageComesBackWithItsSettings() throws IOException {
        final Path backup = cluster.directory().resolve("backup");
        final String state = cluster.directory().resolve("state").toString();
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        try (RespClient client = cluster.client(1)) {
            for (int round = 0; round < 5; round++) {
                write(client);
                ToolRun.client(cluster, "", "backup", backup.toString()).expect(0, "000001-");
            }
            final long lastBackedUp = cluster.figure(1, "last_index");
            IntStream.range(0, 3).forEach(i -> write(client));
            Stream.of("jobs", "busy", "aged").forEach(key -> client.call("XADD", key, "*", "f", "v"));
            client.call("XGROUP", "CREATE", "jobs", "g", 0);
            client.call("XGROUP", "POLICY", "jobs", "g", "REDELIVER", 1000, "MAXDELIVER", 1, "DEADLETTER", "dead");
            final List<Object> messages =
                    List.of(client.call("XRANGE", "capped", "-", "+"), client.call("XRANGE", "jobs", "-", "+"));
            client.sendRaw(
                    "XREADGROUP GROUP g c STREAMS jobs >\r\nXCFGSET aged MAXAGE 1000\r\nFLUSHALL\r\nXADD busy * f new\r\n");
            IntStream.range(0, 4).forEach(i -> assertFalse(client.receive() instanceof RespClient.Failure));
            ProcessCluster.untilTrue("compaction", () -> cluster.figure(1, "log_bytes") < 240 << 20);
            assertTrue(cluster.figure(1, "first_index") < lastBackedUp);
            assertTrue(client.call("METRICS").toString().contains("quorumlog_last_backup_age_seconds "));

            ToolRun.client(cluster, "", "backup", backup.toString()).expect(0, "000001-");
            assertEquals(1, Chain.list(backup).size());
            restore(
                            backup,
                            "--before",
                            restore(backup, "--list")
                                    .output()
                                    .replaceFirst("(?s).*--before (\\d+)  all streams.*", "$1"))
                    .expect(0, "4, with 6 messages");
            spare.startAll();
            final String url = "redis://" + spare.clientAddress(1);
            ToolRun.client(cluster, "", "import", url, "--state", state, "--finish")
                    .expect(1, "--skip-existing");
            final ToolRun imported =
                    ToolRun.client(cluster, "", "import", url, "--state", state, "--finish", "--skip-existing");
            imported.expect(1, "1 groups and 1 pending messages");
            imported.expect(1, "deleted at once: the messages of stream 'aged'");
            imported.expect(1, "'busy' lacks 1 messages");
            assertTrue(messages.equals(
                    List.of(client.call("XRANGE", "capped", "-", "+"), client.call("XRANGE", "jobs", "-", "+"))));
            ProcessCluster.untilTrue(
                    "the dead letter", () -> client.call("XLEN", "dead").equals(1L));
        }
    }

    @Test
    void queueComesBackWithItsScheduleAndItsOrder() throws IOException {
        final Path backup = cluster.directory().resolve("backup");
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        try (RespClient client = cluster.client(1)) {
            final long laterMs = System.currentTimeMillis() + 3_600_000;
            for (final String command : List.of(
                    "XCFGSET later SCHEDULE at jobs",
                    "XADD later * at " + laterMs + " k c",
                    "XADD jobs 1 k a",
                    "XADD jobs 2 k a",
                    "XADD jobs 3 k b",
                    "XADD jobs 4 k c",
                    "XADD jobs 5 k d",
                    "XGROUP CREATE jobs g 0",
                    "XGROUP POLICY jobs g REDELIVER 3600000 BACKOFF 7200000 ORDERBY k",
                    "XCFGSET jobs TRIMACKED 0",
                    "XREADGROUP GROUP g c STREAMS jobs >",
                    "XNACK jobs g FAIL IDS 1 3 DELAY 0",
                    "XNACK jobs g SILENT IDS 1 4 DELAY 86400000",
                    "XNACK jobs g FAIL IDS 1 5",
                    "XGROUP PAUSE jobs g")) {
                assertFalse(client.call((Object[]) command.split(" ", -1)) instanceof RespClient.Failure, command);
            }
            ToolRun.client(cluster, "", "backup", backup.toString()).expect(0, "000001-");
            restore(backup).expect(0, "'later'");
            spare.startAll();
            ToolRun.client(
                            cluster,
                            "",
                            "import",
                            "redis://" + spare.clientAddress(1),
                            "--state",
                            backup + "/state",
                            "--prefix",
                            "r:",
                            "--finish")
                    .expect(0, "finished");

            for (final String id : List.of("4-0", "5-0")) {
                assertEquals(
                        nextAttemptMs(client, "jobs", id), nextAttemptMs(client, "r:jobs", id), RETRY_SLACK_MS, id);
            }

            assertTrue(client.call("XINFO", "CONFIG", "r:later")
                    .toString()
                    .contains("schedule-field, at, schedule-target, r:jobs"));
            assertTrue(client.call("XINFO", "CONFIG", "r:jobs", "g").toString().contains("orderby, k"));
            assertEquals(5L, ((List<?>) client.call("XPENDING", "r:jobs", "g")).get(0));
            assertEquals(1L, client.call("XGROUP", "RESUME", "r:jobs", "g"));
            assertEquals(
                    "[[r:jobs, [[3-0, [k, b]]]]]",
                    client.call("XREADGROUP", "GROUP", "g", "c", "STREAMS", "r:jobs", ">")
                            .toString());
            assertNull(client.call("XREADGROUP", "GROUP", "g", "c", "STREAMS", "r:jobs", ">"), "2-0 waits for 1-0");
            ToolRun.client(cluster, "", "waiting", "r:jobs").expect(0, "\ta\t");
            client.call("XACK", "r:jobs", "g", "1-0");
            assertEquals(
                    "[[r:jobs, [[2-0, [k, a]]]]]",
                    client.call("XREADGROUP", "GROUP", "g", "c", "STREAMS", "r:jobs", ">")
                            .toString());
            ProcessCluster.untilTrue(
                    "TRIMACKED", () -> client.call("XLEN", "r:jobs").equals(4L));
            assertEquals(1L, client.call("XLEN", "r:later"));
        }
    }

    private static double nextAttemptMs(final RespClient client, final String stream, final String id) {
        final List<?> rows = (List<?>) client.call("XINFO", "PENDING", stream, "g", id, 1);
        return ((Long) ((List<?>) rows.get(0)).get(5)).doubleValue();
    }

    /** The client's commands in the code blocks of the manual's procedure, for this test's nodes. */
    private List<String> stepsOfTheManual() throws IOException {
        final String page = Files.readString(Version.ROOT.resolve("docs/operate/backup.md"));
        final String[] parts =
                page.substring(page.indexOf("## Undo a deletion")).split("```", -1);
        return IntStream.range(0, parts.length / 2)
                .mapToObj(block -> parts[2 * block + 1]
                        .lines()
                        .filter(line -> line.contains("scripts/client") && !line.contains(" backup "))
                        .collect(Collectors.joining("\n"))
                        .replaceAll("scripts/client(?! --servers)", "$0 --servers " + cluster.servers())
                        .replace(
                                "scripts/client",
                                Version.ROOT.resolve("scripts/client").toAbsolutePath() + " --timeout 60")
                        .replace("127.0.0.1:6600", spare.clientAddress(1)))
                .toList();
    }

    private ToolRun shell(final String script) throws IOException {
        final ProcessBuilder shell = new ProcessBuilder("sh", "-ec", script);
        Version.setJava(shell.environment());
        return ToolRun.run(cluster, shell.directory(cluster.directory().toFile()), "");
    }

    private static List<String> values(final Object messages) {
        return ((List<?>) messages)
                .stream()
                        .map(message ->
                                ((List<?>) ((List<?>) message).get(1)).get(1).toString())
                        .sorted()
                        .toList();
    }

    /** Adds to both streams until it is stopped, and returns the values. */
    private List<String> produce(final AtomicBoolean isStopped) {
        final List<String> added = new ArrayList<>();
        try (RespClient producer = cluster.client(1)) {
            while (!isStopped.get()) {
                final String value = "new-" + added.size();
                Stream.of("orders", "events").forEach(key -> producer.call("XADD", key, "*", "f", value));
                added.add(value);
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(20));
            }
        }
        return added;
    }

    @Test
    void manualGetsMessagesBackWhileProducersRun() throws IOException {
        final Path backup = cluster.directory().resolve("backup");
        final List<String> old =
                IntStream.rangeClosed(1, 1000).mapToObj(i -> "old-" + i).toList();
        final List<String> steps = stepsOfTheManual();
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        try (RespClient client = cluster.client(1)) {
            for (final String key : List.of("orders", "events")) {
                old.forEach(value -> client.sendRaw("XADD " + key + " " + value.substring(4) + " f " + value + "\r\n"));
                old.forEach(value -> assertFalse(client.receive() instanceof RespClient.Failure));
            }
            client.call("XGROUP", "CREATE", "orders", "billing", 0);
            client.call("XREADGROUP", "GROUP", "billing", "c", "COUNT", 300, "STREAMS", "orders", ">");
            client.call("XACK", "orders", "billing", 1, 300);
            ToolRun.client(cluster, "", "backup", backup.toString()).expect(0, "000001-");
            restore(backup).expect(0, "2000 messages");
            spare.startAll();
            client.call("DEL", "orders", "events");

            final AtomicBoolean isStopped = new AtomicBoolean();
            final CompletableFuture<List<String>> produced = CompletableFuture.supplyAsync(() -> produce(isStopped));
            try {
                ProcessCluster.untilTrue(
                        "the producer", () -> client.call("DBSIZE").equals(2L));
                final ToolRun first = shell(steps.get(0));
                first.expect(1, "'orders' lacks 1000 messages from 1-0 to 1000-0");
                first.expect(1, "XGROUP CREATE orders billing 1-");
                assertFalse(first.output().contains("the same"), first.output());
                shell(steps.get(1) + "\n" + steps.get(3).replace("DELIVERED", "300-0"))
                        .expect(0, "OK");
                shell((steps.get(1) + "\n" + steps.get(2))
                                .replace("orders", "events")
                                .replace("FIRST LAST", "1-0 1000-0"))
                        .expect(0, "");
            } finally {
                isStopped.set(true);
            }

            final List<String> expected = new ArrayList<>(old);
            expected.addAll(produced.join());
            expected.sort(null);
            assertEquals(expected, values(client.call("XRANGE", "events", "-", "+")));
            expected.removeAll(List.of("old-1", "old-300"));
            assertEquals(expected, values(client.call("XRANGE", "orders", "-", "+")));
            final String groups = client.call("XINFO", "GROUPS", "orders").toString();
            assertTrue(groups.contains("lag, " + expected.size()), groups);
            assertEquals(1000L, client.call("XLEN", "restored:orders"));
        }
    }

    private static void callAll(final RespClient client, final String... commands) {
        for (final String command : commands) {
            assertFalse(client.call((Object[]) command.split(" ", -1)) instanceof RespClient.Failure, command);
        }
    }

    /**
     * Adds two reminders to each schedule, and runs the commands before those are due. The spare node has the state from before the
     * commands.
     */
    private void startSpareWithReminders(
            final RespClient client, final List<String> schedules, final String... commands) throws IOException {
        final long dueMs = System.currentTimeMillis() + REMINDER_DELAY_MS;
        for (final String name : schedules) {
            callAll(client, "XCFGSET " + name + " SCHEDULE at " + name + ":due");
            callAll(client, "XADD " + name + " 1 n first at " + dueMs, "XADD " + name + " 2 n second at " + dueMs);
        }
        final String point = client.call("APPEND", "mark").toString();
        callAll(client, commands);
        final Path backup = cluster.directory().resolve("backup");
        ToolRun.client(cluster, "", "backup", backup.toString()).expect(0, "000001-");
        restore(backup, "--before", point).expect(0, "");
        spare.startAll();
        ProcessCluster.untilTrue("the reminders' time", () -> System.currentTimeMillis() > dueMs);
    }

    private ToolRun importMatching(final String pattern, final String... flags) throws IOException {
        final List<String> arguments = new ArrayList<>(List.of("import", "redis://" + spare.clientAddress(1)));
        arguments.addAll(List.of("--state", cluster.directory().resolve("state").toString()));
        arguments.addAll(List.of("--skip-existing", "--match", pattern));
        arguments.addAll(List.of(flags));
        return ToolRun.client(cluster, "", arguments.toArray(String[]::new));
    }

    private static void awaitLength(final RespClient client, final String stream, final long length) {
        ProcessCluster.untilTrue(stream, () -> client.call("XLEN", stream).equals(length));
    }

    @Test
    void manualGetsOverdueRemindersToTheirQueue() throws IOException {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        try (RespClient client = cluster.client(1)) {
            startSpareWithReminders(client, List.of("reminders"), "DEL reminders", "XADD reminders * n new at +1h");
            final List<String> steps = stepsOfTheManual();
            shell(steps.get(0)).expect(1, "'reminders' lacks 2 messages from 1-0 to 2-0");

            shell(steps.get(4).replace("FIRST LAST", "1-0 2-0")).expect(0, "");

            assertEquals(0L, client.call("EXISTS", "restored:reminders:due"));
            awaitLength(client, "reminders:due", 2);
            assertEquals(List.of("first", "second"), values(client.call("XRANGE", "reminders:due", "-", "+")));
            assertEquals(List.of("new"), values(client.call("XRANGE", "reminders", "-", "+")));
        }
    }

    @Test
    void remindersCountAsMissingUnlessTheyHaveMoved() throws IOException {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        try (RespClient client = cluster.client(1)) {
            callAll(client, "XADD gone 1 f v");
            startSpareWithReminders(client, List.of("moved", "trimmed"), "DEL gone", "XTRIM trimmed MAXLEN 1");
            awaitLength(client, "moved:due", 2);
            awaitLength(client, "trimmed:due", 1);

            importMatching("[gm]*", "--finish").expect(0, "compared only 1 streams");
            importMatching("trimmed", "--finish")
                    .expect(1, "'trimmed' lacks 1 messages from 1-0 to 1-0, which it may have moved or canceled");
        }
    }

    @Test
    void halfImportedStreamFailsWithTheCommandsThatCompleteIt() throws IOException {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        try (RespClient client = cluster.client(1)) {
            callAll(client, "XADD s 1 f done", "XADD s 2 f pending", "XADD s 3 f unread", "XADD gone 1 f v");
            callAll(client, "XGROUP CREATE s g 1", "XREADGROUP GROUP g c COUNT 1 STREAMS s >");
            callAll(client, "XGROUP CREATE s late 0", "XGROUP POLICY s g REDELIVER 3600000");
            callAll(client, "XGROUP CREATE empty g 0 MKSTREAM");
            startSpareWithReminders(client, List.of("later"), "FLUSHALL", "XADD empty * f new");
            importMatching("[sl]*").expect(0, "copied 5 new");
            callAll(client, "XADD s * f new", "XADD later * n new at 0", "XGROUP CREATE s late $");

            final ToolRun run = importMatching("*", "--finish");

            run.expect(1, "lack groups or settings of the source: 'empty', 'later', 's'");
            run.expect(1, "XCFGSET later SCHEDULE at later:due");
            shell(run.output()
                            .lines()
                            .filter(line -> line.startsWith("  X"))
                            .map(line -> Version.ROOT.resolve("scripts/client").toAbsolutePath() + " --servers "
                                    + cluster.servers() + line)
                            .collect(Collectors.joining("\n")))
                    .expect(0, "OK");
            awaitLength(client, "later:due", 3);
            assertEquals(List.of("new", "pending", "unread"), values(readAll(client, "g")));
            assertEquals(List.of("done", "new", "pending", "unread"), values(readAll(client, "late")));
            assertTrue(client.call("XINFO", "CONFIG", "s", "g").toString().contains("3600000"), run.output());
        }
    }

    private static Object readAll(final RespClient client, final String group) {
        final List<?> streams = (List<?>) client.call("XREADGROUP", "GROUP", group, "c", "STREAMS", "s", ">");
        return ((List<?>) streams.get(0)).get(1);
    }

    @Test
    void expiredStreamIsKeptByTheAdviceOfTheFirstPass() throws IOException {
        final Path backup = cluster.directory().resolve("backup");
        final String state = cluster.directory().resolve("state").toString();
        final String url = "redis://" + spare.clientAddress(1);
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        try (RespClient client = cluster.client(1)) {
            client.call("XADD", "s", 1, "f", "v");
            client.call("PEXPIRE", "s", 1);
            ProcessCluster.untilTrue("the expiry", () -> client.call("DBSIZE").equals(0L));
            ToolRun.client(cluster, "", "backup", backup.toString()).expect(0, "000001-");
            ToolRun.run(spare, Version.TODAY.script("node", spare.arguments(1)), "")
                    .expect(1, "is empty; use --restore");
            final String point =
                    restore(backup, "--list").output().replaceFirst("(?s).*--before (\\d+)  stream 's'.*", "$1");
            restore(backup, "--before", point).expect(0, "1, with 1 messages");
            spare.startAll();
            ToolRun.client(cluster, "", "import", url, "--state", state)
                    .expect(0, "will delete at once: all of stream 's'");

            spare.killAll();
            FileTree.delete(spare.dataDir(1));
            restore(backup, "--before", point, "--no-expiry").expect(0, "1, with 1 messages");
            spare.startAll();
            ToolRun.client(cluster, "", "import", url, "--state", state, "--trust-source", "--finish")
                    .expect(0, "the same 1 streams");
            assertEquals(List.of(1L, -1L), List.of(client.call("XLEN", "s"), client.call("TTL", "s")));
        }
    }

    @Test
    void commandsStayWithTheClusterThatTheyWereGiven() throws IOException {
        cluster.startAll();
        spare.setting("join", false)
                .setting("read-only", false)
                .setting("cluster", "1=127.0.0.1:" + spare.peerPort(1) + ":" + cluster.clientPort(1))
                .setting("client-listen", spare.clientPort(1))
                .startAll();
        spare.awaitLevel(Level.NEWEST);
        final Path backup = cluster.directory().resolve("backup");
        ToolRun.client(spare, "", "backup", backup.toString()).expect(0, "000001-");
        assertEquals(
                spare.status(1).get("cluster_id"),
                Chain.read(Chain.list(backup).get(0)).clusterId());
        try (RedisServer redis = new RedisServer(cluster.directory());
                RespClient source = redis.client()) {
            source.call("XADD", "s", 1, "f", "v");
            ToolRun.client(spare, "", "import", redis.url(), "--state", backup + "/state")
                    .expect(0, "copied 1 new");
        }
        assertEquals(List.of(0L, 1L), List.of(cluster.figure(1, "streams"), spare.figure(1, "streams")));
        ToolRun.client(spare, "", "backup", "").expect(2, "DIR is empty");
    }
}
