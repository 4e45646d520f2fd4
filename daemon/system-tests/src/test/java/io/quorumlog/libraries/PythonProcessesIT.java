package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.postgres.PostgresServer;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.SharedCluster;
import io.quorumlog.process.Version;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Workers of the installed Python package that run their handlers in child processes: a script, and both commands. */
@Tag("slow")
class PythonProcessesIT extends Scenarios {
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(1, cluster -> {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
    });

    private static final Path ROOT = Version.ROOT.toAbsolutePath().normalize();
    private static final Path PROGRAMS = ROOT.resolve("daemon/system-tests/src/test/resources/libraries");

    private final Map<String, String> environment = new HashMap<>();

    @Override
    ProcessCluster cluster() {
        return SHARED.get();
    }

    @Test
    void aCrashAndATimeLimitFailOnlyTheirOwnJobs() {
        final Driver worker = launchWorker();
        submit("neighbor", "sleep");
        submit("segfault", "crash");
        final String reason = "ChildProcessError: the handler's process was killed by SIGSEGV";
        awaitSeen("segfault", "1", "after None", "2", "after 7", "died: " + reason);

        submit("regex", "backtrack");
        awaitEquals("dead", () -> state("regex"));
        assertFinds(
                "^the time limit is over: Canceled",
                values(dead, "dead-letter-reason").get(1));
        assertFinds("processes_worker.py\", line \\d+, in handle", redis("XINFO FAILURES", queue, "workers key:regex"));
        assertEquals(List.of("1", "stopped", "2", "stopped"), seen("regex").subList(0, 4));

        submit("canceled", "sleep");
        awaitSeen("canceled", "1");
        redis("XJOBCANCEL", queue, "key:canceled running");
        awaitSeen("canceled", "1", "stopped");

        worker.signal("TERM");
        assertEquals(0, worker.exit());
        assertEquals(List.of("1", "stopped"), seen("neighbor"));
        assertEquals(List.of("/0"), pending());
    }

    @Test
    void djangoWorkersWithProcessesShareTheRecurringTasksOfTheirSettings() throws Exception {
        try (PostgresServer database = new PostgresServer()) {
            database.sql("CREATE TABLE orders (name text)");
            environment.put("PGPORT", Integer.toString(database.port()));
            environment.put("DJANGO_SETTINGS_MODULE", "recurring_settings");
            environment.put("QUEUE", queue);
            environment.put("RECURRING", "tick");
            final Driver first = python("django", "quorumlog_worker", queue, "--processes");
            final Driver second = python("django", "quorumlog_worker", queue, "--processes");
            first.await("Recurring:");
            second.await("Recurring:");
            awaitEquals("t", () -> database.sql("SELECT count(*) >= 2 FROM orders"));
            for (final Driver worker : List.of(first, second)) {
                worker.signal("TERM");
                assertEquals(0, worker.exit());
            }
            assertEquals("t", database.sql("SELECT count(*) = count(DISTINCT name) FROM orders"));

            environment.put("RECURRING", "");
            final Driver next = python("django", "quorumlog_worker", queue, "--processes");
            next.await("Recurring:");
            assertEquals(0L, redis("XLEN", scheduled));
            final Driver sender = python("send_unruly_tasks");
            assertEquals(0, sender.exit());
            assertEquals(List.of("FAILED", "SUCCESSFUL", "FAILED", "SUCCESSFUL"), sender.lines("status"));
            awaitEquals("2", () -> database.sql("SELECT count(DISTINCT name) FROM orders WHERE name LIKE 'dead %'"));
        }
    }

    @Test
    void workerCommandRunsAHandlerAndItsMiddlewareInChildren() {
        final Driver worker = python(
                "quorumlog",
                "worker",
                "command_app:handle",
                queue,
                "--jobs=command_app:jobs",
                "--processes",
                "--max-jobs-per-child=1");
        awaitEquals(1L, () -> redis("EXISTS", queue));
        add("first", "");
        add("second", "");
        assertEquals(2, Set.copyOf(worker.await("process", 2)).size());
        worker.signal("TERM");
        assertEquals(0, worker.exit());
        assertEquals(1, worker.logged("INFO command_app: handled second"));
        assertEquals(List.of(), pending());
    }

    /** Runs a module in the Django application. */
    private Driver python(final String module, final String... arguments) {
        final ProcessBuilder builder =
                new ProcessBuilder(ROOT + "/target/libraries/python-apps/bin/python", "-B", "-m", module);
        builder.command().addAll(List.of(arguments));
        environment.put(
                "PYTHONPATH", PROGRAMS.resolve("django") + ":" + Installation.CURRENT.directory(Language.PYTHON));
        environment.put("QUORUMLOG_SERVERS", cluster().servers());
        return launch(module, builder, environment);
    }

    private Driver launchWorker() {
        final ProcessBuilder builder = new ProcessBuilder(
                ROOT + "/target/libraries/python/bin/python",
                "-B",
                PROGRAMS.resolve("processes_worker.py").toString(),
                queue);
        final String library = Installation.CURRENT.directory(Language.PYTHON).toString();
        final Driver worker = launch(
                "worker",
                builder,
                Map.of("PYTHONPATH", library, "QUORUMLOG_SERVERS", cluster().servers()));
        worker.await("declared");
        return worker;
    }

    /** Returns what the handlers have sent about a job. */
    private List<String> seen(final String key) {
        return values(other, "n").stream()
                .filter(event -> event.startsWith(key + " "))
                .map(event -> event.substring(key.length() + 1))
                .toList();
    }

    private void awaitSeen(final String key, final String... events) {
        awaitEquals(List.of(events), () -> seen(key));
    }
}
