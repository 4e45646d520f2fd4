package io.quorumlog.libraries;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.Version;
import io.quorumlog.processes.PostgresServer;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.EnumSource;

/** The current relay continues the outbox that a release has created and used, and that release's relay can take over again. */
@Tag("slow")
@ParameterizedClass
@EnumSource(value = Release.class, from = "V0_8")
final class ReleasedOutboxIT extends Scenarios {
    /** It closes last, because its directory holds the programs' output. */
    @Order(1)
    @RegisterExtension
    final ProcessCluster node = new ProcessCluster(1);

    private final Release release;
    private final List<String> javaScriptSenders = new ArrayList<>(List.of("javascript"));
    private final List<String> pythonSenders = new ArrayList<>(List.of("psycopg", "async", "django"));

    @AutoClose
    private final PostgresServer postgres;

    private int rounds;

    ReleasedOutboxIT(final Release release) throws IOException {
        this.release = release;
        postgres = new PostgresServer();
        if (release != Release.V0_8) {
            // These senders call the outbox's function.
            javaScriptSenders.add("pg-callback");
            pythonSenders.add("callback");
        }
    }

    @Override
    ProcessCluster cluster() {
        return node;
    }

    /** Each sender has a queue of its own. It sends one job directly, and then commits six rows, of which the first is that job. */
    private List<String> queues() {
        return Stream.of(List.of("java"), javaScriptSenders, pythonSenders)
                .flatMap(List::stream)
                .toList();
    }

    @Test
    void noJobIsLostOrDoubledWhenTheOtherVersionTakesOver() throws IOException {
        final int rowsPerRound = 6 * queues().size();
        release.startNodes(node);
        runSqlOf(release.version());
        queues().forEach(this::declare);
        final Driver releasedRelay = startRelay(release.version());
        sendRound(Installation.released(release));
        awaitRows(0);
        addHeldAndFailedRow();
        interrupt(releasedRelay, Installation.released(release));
        awaitRows(2 + 2 * rowsPerRound);

        final Driver currentRelay = startRelay(Version.TODAY);
        awaitRows(2);
        assertEachJobCameOnce();
        upgradeNode();
        declare("late");
        awaitRows(1);

        interrupt(currentRelay, Installation.upgraded(release));
        awaitRows(1 + 2 * rowsPerRound);
        final Driver lastRelay = startRelay(release.version());
        awaitRows(1);
        assertEachJobCameOnce();
        assertEquals(List.of("held"), values("late", "to"));
        assertFinds("is not a queue", postgres.sql("SELECT error FROM quorumlog_outbox"));
        assertOnlyTheRowWithATrackedKeyFails();
        assertOnlyTheCurrentRelayServesFormat2(lastRelay);
    }

    private void assertOnlyTheCurrentRelayServesFormat2(final Driver releasedRelay) throws IOException {
        runSqlOf(Version.TODAY, "--submit");
        submit("new", "ended", "first");
        sendRound(Installation.released(release));
        awaitEquals(true, () -> releasedRelay.logged("have format 2") > 0);
        awaitRows(2 + 1 + 6 * queues().size());
        startRelay(Version.TODAY);
        awaitRows(2);
        assertEachJobCameOnce();
        assertEquals("ready", state("new"));
    }

    /** A release's node lacks the options of later feature levels, and that of 0.8 has no tracked jobs. */
    @Test
    void submissionsUseWhatTheReleasedNodeSupports() throws IOException {
        release.startNodes(node);
        runSqlOf(release.version());
        runSqlOf(Version.TODAY, "--submit");
        declare(queue);
        if (release != Release.V0_8) {
            track();
        }
        submit("kept", "ended", "replaced");
        submit("kept", "replace", "last");
        submit("gone", "started", "canceled");
        postgres.sql("INSERT INTO quorumlog_outbox (queue, job_key, cancel) VALUES ('" + queue + "', 'gone', true)");
        final Driver relay = startRelay(Version.TODAY);
        if (release == Release.V0_8) {
            awaitEquals("t", () -> postgres.sql("SELECT held::text ~ 'level 11' FROM quorumlog_outbox_position"));
            awaitRows(4);
        } else {
            awaitRows(0);
            assertEquals(List.of("last"), values(queue, "to"));
            assertEquals(1, relay.logged("below feature level 12"));
        }
    }

    private void submit(final String key, final String mode, final String to) {
        postgres.sql("""
                INSERT INTO quorumlog_outbox (queue, job_key, submit, fields) VALUES ('%s', '%s', '%s', '{"to": "%s"}')
                """.formatted(queue, key, mode, to));
    }

    /** The released relay knows this refusal by its first words, and would otherwise hold all later rows of the schedule. */
    private void assertOnlyTheRowWithATrackedKeyFails() {
        declare(queue);
        track();
        redis("XJOBADD", queue, "taken AT +1h FIELDS to tracked");
        postgres.sql("""
                INSERT INTO quorumlog_outbox (queue, job_key, run_at, fields)
                VALUES ('%1$s', 'taken', '2040-01-01', '{"to": "refused"}'), ('%1$s', 'free', '2040-01-01', '{"to": "later"}')
                """.formatted(queue));
        awaitEquals("2", () -> postgres.sql("SELECT count(error) FROM quorumlog_outbox"));
        awaitRows(2);
        assertFinds("tracked job", postgres.sql("SELECT error FROM quorumlog_outbox WHERE job_key = 'taken'"));
        assertEquals(List.of("tracked", "later"), values(scheduled, "to"));
        assertEquals("scheduled", state("taken"));
    }

    private void runSqlOf(final Version version, final String... options) throws IOException {
        final List<String> words = new ArrayList<>(List.of("outbox", "schema"));
        words.addAll(List.of(options));
        final Process cli = version.script("client", words).start();
        postgres.sql(new String(cli.getInputStream().readAllBytes(), UTF_8));
    }

    private void declare(final String name) {
        try (Jobs jobs = Jobs.connect(cluster().servers())) {
            jobs.declare(name);
        }
    }

    private void upgradeNode() {
        assertEquals(0, cluster().terminate(1));
        cluster().giveVersion(1, Version.TODAY);
        cluster().startAll();
        redis("LEVEL", Level.NEWEST);
    }

    private Driver startRelay(final Version version) {
        final ProcessBuilder builder =
                version.script("client", List.of("--servers", cluster().servers(), "outbox", "run"));
        return launch("relay-" + version, builder, Map.of("QUORUMLOG_OUTBOX_URL", postgres.url()));
    }

    private void addHeldAndFailedRow() {
        postgres.sql("""
                INSERT INTO quorumlog_outbox (queue, fields)
                VALUES ('late', '{"to": "held"}'), ('java:scheduled', '{"to": "failed"}')
                """);
        awaitEquals("t", () -> postgres.sql("SELECT held ? 'late' FROM quorumlog_outbox_position"));
        awaitEquals("1", () -> postgres.sql("SELECT count(error) FROM quorumlog_outbox"));
    }

    /** Kills a relay after it has sent rows and before it has deleted them. Further rows of every sender then wait. */
    private void interrupt(final Driver relay, final Installation senders) {
        final String receipts = postgres.sql("SELECT receipts FROM quorumlog_outbox_position");
        final long before = (Long) redis("XLEN", receipts);
        postgres.sql("CREATE RULE keep AS ON DELETE TO quorumlog_outbox DO INSTEAD NOTHING");
        sendRound(senders);
        awaitEquals(before + 1, () -> redis("XLEN", receipts));
        relay.kill();
        sendRound(senders);
        postgres.sql("DROP RULE keep ON quorumlog_outbox");
    }

    private void sendRound(final Installation senders) {
        send(
                Language.JAVA.program(senders, ReleasedOutboxSender.class.getName()),
                postgres.jdbcUrl("postgres", "postgres"));
        final Path driver = Version.ROOT.resolve("target/libraries/node-postgres/node_modules/pg");
        for (final String kind : javaScriptSenders) {
            send(Language.JAVASCRIPT.program(senders, "outbox-sender"), postgres.url(), driver.toAbsolutePath(), kind);
        }
        for (final String kind : pythonSenders) {
            send(
                    Language.PYTHON.installed(senders, "python-apps/bin/python", "outbox_sender.py"),
                    postgres.port(),
                    kind);
        }
        rounds++;
    }

    private void send(final ProcessBuilder program, final Object... arguments) {
        Stream.of(arguments).map(Object::toString).forEach(program.command()::add);
        final Driver sender =
                launch("sender", program, Map.of("QUORUMLOG_SERVERS", cluster().servers()));
        assertEquals(0, sender.exit());
    }

    private void awaitRows(final int count) {
        awaitEquals(Integer.toString(count), () -> postgres.sql("SELECT count(*) FROM quorumlog_outbox"));
    }

    private void assertEachJobCameOnce() {
        final List<String> scheduledJobs = new ArrayList<>();
        Collections.nCopies(rounds, List.of("in", "at")).forEach(scheduledJobs::addAll);
        scheduledJobs.add("keyed");
        for (final String name : queues()) {
            for (final String field : List.of("text", "number", "flag")) {
                final List<String> values = values(name, field);
                assertEquals(Collections.nCopies(2 * rounds, values.get(0)), values, name);
            }
            assertEquals(scheduledJobs, values(name + ":scheduled", "to"), name);
        }
    }
}
