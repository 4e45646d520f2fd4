package io.quorumlog.process;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.OutboxAdmin;
import io.quorumlog.jobs.QueueOptions;
import io.quorumlog.postgres.PostgresServer;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The CLI's relay, with real faults and a real restore. */
@Tag("slow")
final class OutboxProcessesIT {
    private static final int WRITERS = 3;

    @RegisterExtension
    final ProcessCluster three = new ProcessCluster(3).withShortElectionTimeout();

    @RegisterExtension
    final ProcessCluster single = new ProcessCluster(1);

    private final List<NodeProcess> relays = new ArrayList<>();
    private final AtomicBoolean isWriting = new AtomicBoolean(true);
    private PostgresServer postgres;
    private ProcessCluster cluster;

    private void start(final ProcessCluster nodes) throws IOException {
        postgres = new PostgresServer();
        cluster = nodes;
        cluster.startAll();
        postgres.sql(outbox("schema").output());
        try (Jobs jobs = Jobs.connect(cluster.servers())) {
            jobs.declare("mail", QueueOptions.defaults().tracked());
        }
    }

    @AfterEach
    void stop() {
        isWriting.set(false);
        relays.forEach(NodeProcess::close);
        postgres.close();
    }

    private ProcessBuilder command(final String... words) {
        final List<String> arguments = new ArrayList<>(List.of("--servers", cluster.servers(), "outbox"));
        arguments.addAll(List.of(words));
        final ProcessBuilder builder = Version.TODAY.script("client", arguments);
        builder.environment().put("QUORUMLOG_OUTBOX_URL", postgres.url());
        return builder;
    }

    private ToolRun outbox(final String... words) throws IOException {
        return ToolRun.run(cluster, command(words), "");
    }

    private NodeProcess startRelay() throws IOException {
        return startRelay(postgres.url());
    }

    private NodeProcess startRelay(final String url) throws IOException {
        final Path log = Files.createTempFile(cluster.directory(), "relay", ".log");
        final ProcessBuilder builder = command("run").redirectErrorStream(true).redirectOutput(log.toFile());
        builder.environment().put("QUORUMLOG_OUTBOX_URL", url);
        final NodeProcess relay = NodeProcess.start(log, builder);
        relays.add(relay);
        return relay;
    }

    private void insert(final String name) {
        postgres.sql("INSERT INTO quorumlog_outbox (queue, fields) VALUES ('mail', '{\"name\": \"" + name + "\"}')");
    }

    private void awaitEmptyOutbox() {
        untilTrue(
                "an empty outbox",
                () -> postgres.sql("SELECT count(*) FROM quorumlog_outbox").equals("0"));
    }

    private QuorumLogClient connect() {
        return QuorumLogClient.builder()
                .servers(cluster.servers())
                .timeout(ProcessCluster.PATIENCE)
                .build();
    }

    /** It also counts the job that a repeated replacement has removed. */
    private Reply jobsEverAdded() {
        try (QuorumLogClient client = connect()) {
            final List<Reply> info = elements(client.command("XINFO", "STREAM", "mail"));
            return info.stream()
                    .dropWhile(name ->
                            !(name instanceof Reply.Bulk bulk && bulk.text().equals("entries-added")))
                    .toList()
                    .get(1);
        }
    }

    private List<String> jobNames() {
        try (QuorumLogClient client = connect()) {
            final List<String> names = new ArrayList<>();
            for (final Reply message : elements(client.command("XRANGE", "mail", "-", "+"))) {
                final List<Reply> fields = elements(elements(message).get(1));
                names.add(((Reply.Bulk) fields.get(fields.size() - 1)).text());
            }
            return names;
        }
    }

    private static List<Reply> elements(final Reply reply) {
        return ((Reply.Array) reply).values();
    }

    @Test
    void restoredClusterGetsNoJobUntilResume() throws IOException {
        start(single);
        insert("backed-up");
        outbox("status", "--max-age", "1ms").expect(1, "check that a relay is running");
        final NodeProcess relay = startRelay();
        awaitEmptyOutbox();
        final String backup = cluster.directory().resolve("backup").toString();
        ToolRun.client(cluster, "", "backup", backup).expect(0, "");
        insert("lost");
        awaitEmptyOutbox();
        outbox("resume", "--yes").expect(1, "the receipts are intact");

        restore(backup);
        insert("waiting");
        untilTrue("the relay to stop", () -> relay.output().contains("outbox resume"));
        outbox("status").expect(1, "outbox resume");
        outbox("resume").expect(1, "Waiting rows: 1");
        assertEquals(List.of("backed-up"), jobNames());

        outbox("resume", "--yes").expect(0, "resumed");
        awaitEmptyOutbox();
        assertEquals(List.of("backed-up", "waiting"), jobNames());
        untilTrue("a clean status", () -> outbox("status", "--json").output().contains("\"problems\":[]"));
    }

    private void restore(final String backup) throws IOException {
        cluster.kill(1);
        cluster.wipe(1);
        final List<String> arguments = new ArrayList<>(cluster.arguments(1));
        arguments.addAll(List.of("--restore", backup));
        ToolRun.run(cluster, Version.TODAY.script("node", arguments), "").expect(0, "");
        cluster.setting("join", true).startAll();
    }

    @Test
    void relayGetsPastAHostThatNoLongerAnswers() throws IOException {
        start(single);
        insert("second");
        postgres.sql("ALTER DATABASE postgres SET default_transaction_read_only = on");
        try (PostgresServer first = new PostgresServer()) {
            first.sql(OutboxAdmin.schema());
            first.sql("INSERT INTO quorumlog_outbox (queue, fields) VALUES ('mail', '{\"name\": \"first\"}')");
            // Only connect_timeout can end the wait for the first host in time.
            final NodeProcess relay = startRelay(postgres.url().replace("@", "@127.0.0.1:" + first.port() + ",")
                    + "?target_session_attrs=read-write&connect_timeout=1&socketTimeout=3600");
            untilTrue("the first host's job", () -> !jobNames().isEmpty());

            first.stop();
            try (ServerSocket silent = new ServerSocket(first.port(), 50, InetAddress.getLoopbackAddress())) {
                final String reasons = silent.getLocalPort() + ": it did not answer in time; 127.0.0.1:"
                        + postgres.port() + ": the session is read-only";
                untilTrue("both hosts' reasons", () -> relay.output().contains(reasons));
                assertEquals(List.of("first"), jobNames());

                postgres.sql("BEGIN READ WRITE; ALTER DATABASE postgres RESET ALL; COMMIT");
                awaitEmptyOutbox();
            }
        }
        assertEquals(List.of("first", "second"), jobNames());
    }

    private enum Fault {
        KILL_RELAY,
        FREEZE_RELAY,
        KILL_LEADER,
        FREEZE_LEADER,
        KILL_DATABASE,
        FREEZE_DATABASE
    }

    @Test
    void committedJobsComeOnceAndInOrderThroughFaults() throws Exception {
        start(three);
        postgres.sql("CREATE TABLE orders (id serial, name text)");
        postgres.sql(outbox("schema", "--submit").output());
        startRelay();
        startRelay();
        final ExecutorService threads = Executors.newFixedThreadPool(WRITERS);
        final List<Future<?>> writers = new ArrayList<>();
        IntStream.range(0, WRITERS).forEach(writer -> writers.add(threads.submit(() -> write(writer))));
        threads.shutdown();

        for (int round = 0; round < Integer.getInteger("rounds", 2); round++) {
            for (final Fault fault : Fault.values()) {
                awaitProgress();
                inject(fault);
            }
        }
        awaitProgress();
        isWriting.set(false);
        for (final Future<?> writer : writers) {
            writer.get();
        }
        awaitEmptyOutbox();

        final List<String> committed =
                postgres.sql("SELECT name FROM orders ORDER BY id").lines().toList();
        assertEquals(WRITERS, byWriter(committed).size());
        assertEquals(byWriter(committed), byWriter(jobNames()));
        assertEquals(new Reply.Number(committed.size()), jobsEverAdded());
        System.out.println(committed.size() + " jobs came exactly once");
    }

    private static Map<Character, List<String>> byWriter(final List<String> names) {
        return names.stream().collect(Collectors.groupingBy(name -> name.charAt(0)));
    }

    private void inject(final Fault fault) throws IOException, InterruptedException {
        final int leader = cluster.awaitLeader();
        switch (fault) {
            case KILL_RELAY -> {
                // Freezing the other relay first makes the victim the one that sends.
                relays.get(1).pause();
                awaitProgress();
                relays.remove(0).kill();
                relays.get(0).signal("CONT");
                startRelay();
            }
            case FREEZE_RELAY -> {
                relays.get(0).pause();
                awaitProgress();
                relays.get(0).signal("CONT");
            }
            case KILL_LEADER -> {
                cluster.kill(leader);
                awaitProgress();
                cluster.start(leader);
                cluster.awaitAllCount();
            }
            case FREEZE_LEADER -> {
                cluster.pause(leader);
                awaitProgress();
                cluster.resume(leader);
            }
            case KILL_DATABASE -> {
                postgres.kill();
                postgres.start();
            }
            case FREEZE_DATABASE -> {
                postgres.pause();
                // By then both relays wait for the same rows.
                Thread.sleep(1200);
                postgres.resume();
            }
        }
    }

    /** A batch that was in flight can move the position once. */
    private void awaitProgress() {
        final Set<String> positions = new HashSet<>();
        untilTrue("the relays to make progress", () -> {
            positions.add(postgres.sql("SELECT position FROM quorumlog_outbox_position"));
            return positions.size() > 3;
        });
    }

    /** The table of orders records which commits have succeeded, also when the reply was lost. Writer 0 submits its jobs. */
    private Void write(final int writer) throws InterruptedException {
        int number = 0;
        while (isWriting.get()) {
            try (Connection connection = DriverManager.getConnection(postgres.jdbcUrl("postgres", "postgres"));
                    PreparedStatement insert = connection.prepareStatement("""
                            WITH saved AS (INSERT INTO orders (name) VALUES (?) RETURNING name)
                            INSERT INTO quorumlog_outbox (queue, fields, job_key, submit)
                            SELECT 'mail', to_jsonb(saved), CASE WHEN tracks THEN name END, CASE WHEN tracks THEN 'replace' END
                            FROM saved, LATERAL (SELECT name LIKE '0-%' AS tracks) writer
                            """)) {
                connection.setAutoCommit(false);
                while (isWriting.get()) {
                    number++;
                    insert.setString(1, writer + "-" + number);
                    insert.execute();
                    // Commits thus come in another order than IDs.
                    Thread.sleep(number % 7);
                    if (number % 10 == 0) {
                        connection.rollback();
                    } else {
                        connection.commit();
                    }
                }
            } catch (SQLException e) {
                Thread.sleep(50);
            }
        }
        return null;
    }
}
