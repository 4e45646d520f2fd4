package io.quorumlog.libraries;

import static io.quorumlog.libraries.Scenarios.HOUR;
import static io.quorumlog.libraries.Scenarios.assertFinds;
import static io.quorumlog.libraries.Scenarios.awaitEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.process.ProcessCluster;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Current programs and those of release 0.9 send and run plain and tracked jobs, half of which fail, while a test upgrades their
 * cluster. No worker restarts before {@link #finish}.
 */
final class FailingLoad {
    private final VersionScenarios test;
    private final String queue;
    private final String dead;
    private final String outcomes;
    private final List<Driver> current = new ArrayList<>();
    private final List<Driver> released = new ArrayList<>();
    private final List<Driver> apps;
    private final CompletableFuture<Void> sender;
    private volatile boolean isSending = true;

    // These are the names of jobs. The sender's thread fills the first three sets until it ends.
    private final Set<String> succeeding = new TreeSet<>();
    private final Set<String> succeedingTracked = new TreeSet<>();
    private final Set<String> failing = new TreeSet<>();
    private final List<String> rejected = new ArrayList<>();
    private Map<Driver, String> rejectedAfterRaise = Map.of();

    FailingLoad(final VersionScenarios test) {
        this.test = test;
        queue = test.queue + "-load";
        dead = queue + ":dead";
        outcomes = queue + ":outcomes";
        for (final Language language : Language.selected()) {
            current.add(test.connect(language, Installation.CURRENT));
            released.add(test.connect(language, Installation.released(Release.V0_9)));
        }
        apps = Stream.concat(current.stream(), released.stream()).toList();
        for (final Driver app : apps) {
            app.call("declare", queue, "tracked=yes timeout=" + HOUR);
            app.call("start", queue, "concurrency=1 retry=2:1 onDead=return");
        }
        sender = CompletableFuture.runAsync(this::send, task -> new Thread(task, "load").start());
    }

    private void send() {
        for (int number = 0; isSending; number++) {
            final Driver app = apps.get(number / 4 % apps.size());
            final String name = "job" + number;
            final boolean fails = number % 2 == 0;
            final String fields = "n=" + name + (fails ? " do=progress:half,throw" : " do=result:whole");
            if (number % 4 < 2) {
                app.call("send", queue, fields);
                (fails ? failing : succeeding).add(name);
            } else {
                app.call("submit", queue, name, fields);
                (fails ? failing : succeedingTracked).add(name);
            }
        }
    }

    void stopSending() {
        isSending = false;
    }

    /** All members run the current version, at the level of 0.9. */
    void assertNothingNewIsStored() {
        rejectOneInEachWorker();
        ProcessCluster.untilTrue(
                "an outcome", () -> !test.values(outcomes, "job-key").isEmpty());
        assertEquals(Set.of(""), Set.copyOf(test.values(outcomes, "job-worker")));
    }

    /** The level has just been raised, which a running worker notices within a second. */
    void assertHistoryBegins() {
        rejected.forEach(name -> assertEquals("[]", failuresOf(name)));
        ProcessCluster.untilTrue("every current worker to report a stack", () -> {
            rejectedAfterRaise = rejectOneInEachWorker();
            return current.stream()
                    .allMatch(app -> failuresOf(rejectedAfterRaise.get(app)).contains(", stack, "));
        });
    }

    /** Each worker has one slot, so it takes exactly one of the jobs that wait. Returns the name of each worker's job. */
    private Map<Driver, String> rejectOneInEachWorker() {
        final String prefix = "held" + rejected.size() + "-";
        for (int number = 0; number < apps.size(); number++) {
            test.redis("XJOBADD", queue, prefix + number, "FIELDS n", prefix + number, "do wait");
        }
        final Map<Driver, String> names = new LinkedHashMap<>();
        for (final Driver app : apps) {
            ProcessCluster.untilTrue(
                    "a worker to hold a job", () -> lastStarted(app).startsWith(prefix));
            names.put(app, lastStarted(app));
        }
        names.forEach((app, name) -> app.tell(name, "progress:half,reject"));
        names.forEach((app, name) -> app.await("result " + name + " REJECTED"));
        rejected.addAll(names.values());
        return names;
    }

    private static String lastStarted(final Driver app) {
        return app.lines("start").stream().reduce("", (earlier, later) -> later);
    }

    private String failuresOf(final String key) {
        return test.redis("XINFO FAILURES", queue, "workers key:" + key).toString();
    }

    /** The leader that has written the first records is gone. */
    void finish() {
        stopSending();
        sender.join();
        assertNoJobIsLost();
        assertEachWorkerHasLeftARecord();
        assertReleasedProgramsReadStatusesAndOutcomes();
        assertReleasedWorkersHandleDeadJobsBesideKeepDead();
        apps.forEach(app -> assertEquals(0, app.exit()));
    }

    private void assertNoJobIsLost() {
        assertFalse(succeedingTracked.isEmpty());
        final List<String> letters = sorted(Stream.concat(failing.stream(), rejected.stream()));
        awaitEquals(letters, () -> sorted(test.values(dead, "n").stream()));
        awaitEquals(List.copyOf(succeedingTracked), () -> sorted(test.values(outcomes, "job-key").stream()));
        ProcessCluster.untilTrue("all plain jobs to run", () -> namesIn("end").containsAll(succeeding));
        awaitEquals(Set.copyOf(letters), () -> namesIn("dead"));
    }

    private static List<String> sorted(final Stream<String> names) {
        return names.sorted().toList();
    }

    private Set<String> namesIn(final String lineStart) {
        return apps.stream()
                .flatMap(app -> app.lines(lineStart).stream())
                .map(line -> line.split(" ", 2)[0])
                .collect(Collectors.toSet());
    }

    private void assertEachWorkerHasLeftARecord() {
        rejectedAfterRaise.forEach((app, name) -> {
            final String details = current.contains(app) ? "attempts, 2, error, never, stack, " : "error, never]]$";
            assertFinds("worker, \\S+-" + app.process.pid() + "-.*timed-out, 0, " + details, failuresOf(name));
        });
        for (final Driver app : current) {
            assertFinds(
                    "last-progress, .*half", test.redis("XJOBGET", queue, "FULL key:" + rejectedAfterRaise.get(app)));
        }
    }

    /** The job's outcome has all the fields that the newest level adds. */
    private void assertReleasedProgramsReadStatusesAndOutcomes() {
        final String name = rejectedAfterRaise.get(current.get(0));
        released.forEach(app -> assertEquals("dead", app.call("status", queue, name)));
        apps.forEach(app -> app.tell(name, "result:whole"));
        assertEquals("RETRIED", released.get(0).call("retryJob", queue, name));
        for (final Driver app : released) {
            assertEquals("whole", app.call("wait", queue, name, HOUR));
            assertTrue(List.of(app.call("list", queue, "done").split(" ", -1)).contains(name));
        }
        assertFinds("job-message, .*job-started, .*job-worker, ", test.redis("XJOBGET", queue, "FULL key:" + name));
    }

    /** A worker of 0.9 checks the stream's settings when it starts, and would refuse TRIMACKED. */
    private void assertReleasedWorkersHandleDeadJobsBesideKeepDead() {
        current.get(0).call("declare", queue, "keepDead=1 update=yes");
        apps.forEach(app -> app.begin("close"));
        apps.forEach(app -> app.reply("ok"));
        for (final Driver app : released) {
            final String name = "last" + released.indexOf(app);
            app.call("send", queue, "n=" + name, "do=reject");
            app.call("start", queue, "onDead=return");
            app.await("dead " + name);
            awaitEquals(List.of(name), () -> test.values(dead, "n"));
            app.call("close");
        }
    }
}
