package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.SharedCluster;
import io.quorumlog.process.Version;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A worker of the installed Python package that runs its handlers in child processes. */
@Tag("slow")
class PythonProcessesIT extends Scenarios {
    @RegisterExtension
    static final SharedCluster SHARED = new SharedCluster(1, cluster -> {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
    });

    private static final Path ROOT = Version.ROOT.toAbsolutePath().normalize();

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

    private Driver launchWorker() {
        final ProcessBuilder builder = new ProcessBuilder(
                ROOT + "/target/libraries/python/bin/python",
                "-B",
                ROOT + "/daemon/system-tests/src/test/resources/libraries/processes_worker.py",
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
