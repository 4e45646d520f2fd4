package io.quorumlog.libraries;

import static io.quorumlog.libraries.Installation.PREVIOUS;
import static java.nio.file.StandardCopyOption.REPLACE_EXISTING;
import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.postgres.PostgresServer;
import io.quorumlog.process.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.spi.ToolProvider;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Has the programs of {@link Version#previous} write the files of {@link OldQueuesIT} and {@link OldOutboxIT}, beside that release's
 * {@code api.jar}. No build runs it. Run it once for each release, after {@code scripts/old-version}, and commit the files:
 *
 * <pre>mvn verify -pl daemon/system-tests -am -Dtest=OldJobsGenerator -Dit.test=NONE</pre>
 *
 * <p>Each language has a queue with its name. A job's name is the state in which the release leaves it.
 */
@NullMarked
final class OldJobsGenerator extends VersionScenarios {
    private static final Path ROOT = Version.ROOT.toAbsolutePath().normalize();
    private static final Path SENDERS = ROOT.resolve("daemon/system-tests/src/test/resources/libraries/old-outbox");
    private static final long DISTANT_MS = Instant.parse("2100-01-01T00:00:00Z").toEpochMilli();

    /** Jobs with this delay become due after the node has stopped. */
    private static final int SOON_MS = 60_000;

    private final Version release = Version.previous();

    OldJobsGenerator() {
        super(1);
    }

    @BeforeEach
    void startNode() {
        cluster.giveVersion(1, release);
        cluster.startAll();
    }

    @Test
    void queues() throws IOException {
        leaveBinding();
        final Driver celery = celery(PREVIOUS);
        leaveStartedTasks(celery);
        final Map<Language, Driver> producers = new EnumMap<>(Language.class);
        for (final Language language : Language.values()) {
            leaveStartedJobs(language, "send");
            producers.put(language, connect(language, PREVIOUS));
        }

        celery.call("early.delay('ready'), late.apply_async(['due'], countdown=" + SOON_MS / 1000 + ")");
        celery.call("late.apply_async(['distant'], eta=datetime.fromisoformat('2100-01-01T00:00:00+00:00'))");
        for (final Language language : Language.values()) {
            final Driver app = Objects.requireNonNull(producers.get(language));
            app.call("sendOnce", language, "order-1 n=ready do=bytes:b b=0x00ff");
            app.call("sendIn", language, SOON_MS, "n=due");
            app.call("schedule", language, "distant", DISTANT_MS, "n=distant");
            app.call("every", language, "every", SOON_MS, "n=recurring");
        }
        assertEquals(2L, redis("XLEN celery:scheduled"), "the delay was too short for this machine");
        storeNode("job-queues.zip");
    }

    private void leaveBinding() {
        final String queue = "{'exchange': 'events', 'exchange_type': 'topic', 'routing_key': 'order.*'}";
        final Driver worker =
                celeryWith("'task_queues': {'bound': " + queue + "}", PREVIOUS, "--quiet", "worker", "-c", "1");
        awaitEquals(1L, () -> redis("XLEN events:bindings"));
        worker.await("ready");
        worker.kill();
    }

    private void leaveStartedTasks(final Driver app) {
        final Driver worker = celery(PREVIOUS, "--quiet", "worker", "-c", "1");
        app.call("late.delay('done'), late.delay('dead', 'reject'), late.delay('retrying', 'requeue')");
        app.call("late.delay('running', 'wait')");
        worker.await("start running");
        awaitEquals(1L, () -> redis("XLEN celery:dead"));
        awaitEquals(1, () -> ((List<?>) redis("XINFO PENDING celery workers - 10 retrying")).size());
        awaitEquals(2, () -> ((List<?>) redis("XPENDING celery workers - + 10")).size());
        worker.kill();
    }

    /** @param call "send" for plain jobs, or "submit" for tracked ones */
    private void leaveStartedJobs(final Language language, final String call) {
        final boolean isTracked = call.equals("submit");
        final Driver app = connect(language, PREVIOUS);
        app.call("declare", language, "timeout=" + HOUR, isTracked ? "tracked=yes" : "");
        app.call("start", language, "concurrency=1");
        for (final String name : List.of("done", "dead", "retrying", "running")) {
            app.call(call, language, name, "n=" + name, "do=attempt,wait");
            app.await("start " + name);
            switch (name) {
                case "done" -> app.tell(name, isTracked ? "result:old" : "return");
                case "dead" -> app.tell(name, "reject");
                case "retrying" -> app.tell(name, "retry:" + HOUR);
                default -> {}
            }
        }
        app.await("result", 3);
        app.kill();
    }

    @Test
    void trackedJobs() throws IOException {
        for (final Language language : Language.values()) {
            leaveStartedJobs(language, "submit");
            final Driver app = connect(language, PREVIOUS);
            for (final String name : List.of("ready", "canceled")) {
                app.call("submit", language, name, "n=" + name, "do=attempt,wait");
            }
            app.call("cancelJob", language, "canceled");
            app.call("submitLater", language, "scheduled n=scheduled do=attempt,wait");
            // By default, the results would expire after a day.
            redis("XCFGSET", language + ":outcomes", "MAXAGE 3000000000000");
        }
        storeNode("tracked-jobs.zip");
    }

    @Test
    void outbox() throws IOException {
        try (PostgresServer postgres = new PostgresServer()) {
            postgres.sql(cli(release, "outbox schema").output());
            for (final Language language : Language.values()) {
                connect(language, PREVIOUS).call("declare", language, "tracked=yes");
            }
            leaveHeldAndFailedRow(postgres);
            leaveSentRows(postgres);
            sendRound(postgres, "waiting");

            final String dump = postgres.run("pg_dump", "--no-owner");
            // Other versions of psql don't know the meta-commands.
            final String sql = dump.replaceAll("(?m)^(--.*|\\\\(un)?restrict .*)\n?", "");
            Files.writeString(file("outbox-2.sql"), sql.strip().replaceAll("\n{3,}", "\n\n") + "\n");
            storeNode("outbox-2.zip");
        }
    }

    private void leaveHeldAndFailedRow(final PostgresServer postgres) throws IOException {
        sendRound(postgres, "deleted");
        postgres.sql("""
                INSERT INTO quorumlog_outbox (queue, fields)
                VALUES ('missing', '{"n": "held"}'), ('JAVA:scheduled', '{"n": "failed"}')
                """);
        final Driver relay = startRelay(postgres);
        awaitEquals("t", () -> postgres.sql("SELECT held ? 'missing' FROM quorumlog_outbox_position"));
        awaitEquals("2|1", () -> postgres.sql("SELECT count(*), count(error) FROM quorumlog_outbox"));
        relay.kill();
    }

    /** Kills a relay after it has sent rows and before it has deleted them. */
    private void leaveSentRows(final PostgresServer postgres) throws IOException {
        sendRound(postgres, "sent");
        postgres.sql("CREATE RULE keep AS ON DELETE TO quorumlog_outbox DO INSTEAD NOTHING");
        final Driver relay = startRelay(postgres);
        for (final Language language : Language.values()) {
            awaitEquals(true, () -> values(language.name(), "n").contains("sent"));
        }
        relay.kill();
        postgres.sql("DROP RULE keep ON quorumlog_outbox");
    }

    private Driver startRelay(final PostgresServer postgres) {
        return startCli(release, Map.of("QUORUMLOG_OUTBOX_URL", postgres.url()), "outbox run");
    }

    private void sendRound(final PostgresServer postgres, final String round) throws IOException {
        final Map<String, String> environment =
                Map.of("NODE_POSTGRES", ROOT + "/target/libraries/node-postgres/node_modules/pg");
        for (final Language language : Language.values()) {
            final String url = language == Language.JAVA ? postgres.jdbcUrl("postgres", "postgres") : postgres.url();
            final Driver sender = start("sender", sender(language), environment, url, round);
            assertEquals(0, sender.exit());
        }
    }

    private static ProcessBuilder sender(final Language language) throws IOException {
        return switch (language) {
            case JAVA -> language.program(PREVIOUS, OldOutboxSender.class.getName());
            case PYTHON -> language.installed(PREVIOUS, "python-apps/bin/python", install(language, "sender.py"));
            case JAVASCRIPT -> Language.node(PREVIOUS, install(language, "sender.mjs"));
        };
    }

    private static String install(final Language language, final String file) throws IOException {
        Files.copy(SENDERS.resolve(file), PREVIOUS.directory(language).resolve(file), REPLACE_EXISTING);
        return file;
    }

    private void storeNode(final String archive) throws IOException {
        assertEquals(0, cluster.terminate(1));
        Files.deleteIfExists(cluster.dataDir(1).resolve("RESERVE"));
        final String[] arguments = {
            "--create", "--no-manifest", "--file=" + file(archive), "-C", cluster.directory() + "", "node-1"
        };
        assertEquals(0, ToolProvider.findFirst("jar").orElseThrow().run(System.out, System.err, arguments));
    }

    private Path file(final String name) {
        return release.apiJar().resolveSibling(name);
    }
}
