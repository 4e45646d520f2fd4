package io.quorumlog.libraries;

import static io.quorumlog.process.ProcessCluster.untilTrue;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobCodec;
import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.JobType;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.Middleware;
import io.quorumlog.jobs.Outbox;
import io.quorumlog.jobs.OutboxAdmin;
import io.quorumlog.jobs.OutboxRelay;
import io.quorumlog.jobs.OutgoingJob;
import io.quorumlog.jobs.ScheduledJob;
import io.quorumlog.postgres.PostgresServer;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.Version;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.postgresql.ds.PGSimpleDataSource;

/** Each language sends one job directly, and then makes the same calls through the outbox. No refusal may end its transaction. */
@Tag("slow")
@Tag("core")
final class OutboxSendersIT {
    private static final ProcessCluster CLUSTER = new ProcessCluster(1);
    private static final PGSimpleDataSource SOURCE = new PGSimpleDataSource();
    private static final Instant TIME = Instant.parse("2040-01-01T00:00:00Z");

    private static final String FORMAT_1 = OutboxAdmin.schema().replace(OutboxAdmin.submitUpgrade(), "");

    private static PostgresServer postgres;
    private static Jobs jobs;

    @BeforeAll
    static void start() throws IOException {
        CLUSTER.open();
        CLUSTER.startAll();
        postgres = new PostgresServer();
        postgres.sql(FORMAT_1);
        postgres.sql("CREATE SCHEMA upgraded;" + OutboxAdmin.schemaIn("upgraded"));
        SOURCE.setUrl(postgres.jdbcUrl("postgres", "postgres"));
        final Middleware tenant = new Middleware() {
            @Override
            public void send(final OutgoingJob job, final Runnable next) {
                job.fields().put("tenant", "t");
                next.run();
            }
        };
        jobs = Jobs.connect(
                QuorumLogClient.builder().servers(CLUSTER.servers()), ProcessCluster.PATIENCE, List.of(tenant));
    }

    @AfterAll
    static void stop() throws IOException {
        if (jobs != null) {
            jobs.close();
        }
        CLUSTER.close();
        postgres.close();
    }

    @Test
    void java() throws SQLException {
        final JobType<String> welcome = JobType.of("welcome", JobCodec.of(text -> text, text -> text));
        final Map<String, Object> fields = new HashMap<>(welcome.job("{\"z\":1.0,  \"a\":2}"));
        fields.put("text", "\"'\\\n\1 ? 😀 \ud800");
        fields.put("bytes", "\ufeffé".getBytes(UTF_8));
        fields.put("number", 1e21);
        fields.put("flag", true);
        final JobQueue mail = jobs.declare("java");
        mail.send(fields);
        try (Connection connection = SOURCE.getConnection()) {
            final Outbox outbox = mail.outbox(connection);
            assertRefused("commits automatically", () -> outbox.send(fields));
            connection.setAutoCommit(false);
            outbox.send(Map.of("a", "x".repeat(999_975)));
            assertThrows(SQLException.class, () -> outbox.sendAt(Instant.parse("6000-01-01T00:00:00Z"), fields));
            connection.rollback();

            assertRefused("UTF-8", () -> outbox.send(Map.of("a", new byte[] {-1})));
            assertRefused("NUL", () -> outbox.send(Map.of("a", "\0")));
            assertRefused("has 1000000", () -> outbox.send(Map.of("a", "é".repeat(499_988))));
            assertRefused("reserved", () -> outbox.send(Map.of("job-at", 1)));
            assertRefused("1,024", () -> outbox.cancel("k".repeat(1025)));
            outbox.send(fields);
            outbox.sendIn(Duration.ofHours(1), Map.of("to", "in"));
            outbox.sendAt(TIME, Map.of("to", "at"));
            outbox.schedule("kept", TIME, Map.of("to", "keyed"));
            outbox.schedule("canceled", Duration.ofHours(1), Map.of());
            outbox.cancel("canceled");
            connection.commit();
        }
        relayAndCheck(mail);
    }

    @ParameterizedTest
    @ValueSource(strings = {"psycopg", "async", "django", "callback"})
    void python(final String kind) {
        run(kind, Language.PYTHON.installed("python-apps/bin/python", "outbox_sender.py"), postgres.port(), kind);
    }

    @ParameterizedTest
    @ValueSource(strings = {"pg", "pg-older", "pg-pipeline", "pg-callback"})
    void javaScript(final String kind) {
        final String version = kind.equals("pg-older") ? "node-postgres-older" : "node-postgres";
        final Path driver = Version.ROOT
                .resolve("target/libraries/" + version + "/node_modules/pg")
                .toAbsolutePath();
        run(kind, Language.node("outbox-sender.mjs"), postgres.url(), driver, kind);
    }

    private static void run(final String queue, final ProcessBuilder program, final Object... arguments) {
        // Only a callback may need the function, which older databases lack.
        postgres.sql("DROP TABLE quorumlog_outbox, quorumlog_outbox_position;\n" + FORMAT_1);
        if (!queue.endsWith("callback")) {
            postgres.sql("DROP FUNCTION quorumlog_send");
        }
        final JobQueue mail = jobs.declare(queue);
        Stream.of(arguments).map(Object::toString).forEach(program.command()::add);
        program.environment().put("QUORUMLOG_SERVERS", CLUSTER.servers());
        final Path log = CLUSTER.directory().resolve(queue + ".log");
        try (NodeProcess process =
                NodeProcess.start(log, program.redirectErrorStream(true).redirectOutput(log.toFile()))) {
            assertEquals(0, process.awaitExit(), process::output);
        }
        relayAndCheck(mail);
        assertEquals(
                "k|replace|t|{\"to\": \"ada\", \"tenant\": \"t\"}",
                postgres.sql(
                        "DELETE FROM upgraded.quorumlog_outbox RETURNING job_key, submit, run_at > now(), fields"));
    }

    private static void relayAndCheck(final JobQueue mail) {
        final OutboxRelay relay = OutboxRelay.builder(jobs, SOURCE).start();
        try (relay) {
            untilTrue("an empty outbox", () -> new OutboxAdmin(SOURCE).status().waiting() == 0);
        }
        checkFields(mail);

        final List<ScheduledJob> later = mail.scheduled(10);
        assertEquals(
                List.of("in", "at", "keyed"),
                later.stream().map(each -> each.job().text("to")).toList());
        final Duration delay =
                Duration.between(Instant.now(), later.get(0).nextRun().orElseThrow());
        assertEquals(55, (double) delay.toMinutes(), 5.0);
        assertEquals(Optional.of(TIME), later.get(1).nextRun());
        assertEquals(Optional.of("kept"), later.get(2).job().key());
    }

    private static void checkFields(final JobQueue mail) {
        assertEquals(2, mail.counts().ready());
        final List<Map<String, String>> received = new CopyOnWriteArrayList<>();
        jobs.worker(mail).start(job -> received.add(textsOf(job)));
        untilTrue("both jobs", () -> received.size() == 2);
        assertEquals(received.get(0), received.get(1));
        assertEquals("t", received.get(1).get("tenant"));
        assertEquals("welcome", received.get(1).get("job-type"));
    }

    private static Map<String, String> textsOf(final Job job) {
        return job.fields().keySet().stream().collect(Collectors.toMap(name -> name, job::text));
    }

    private static void assertRefused(final String reason, final Executable call) {
        final String message = assertThrows(RuntimeException.class, call).getMessage();
        assertTrue(message.contains(reason), message);
    }
}
