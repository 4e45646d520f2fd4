package io.quorumlog.libraries;

import static io.quorumlog.libraries.Installation.CURRENT;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.process.StoredData;
import io.quorumlog.process.Version;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Today's libraries finish the jobs that each release's libraries have left. {@link OldJobsGenerator} says what those are. */
@NullMarked
@Tag("slow")
final class OldQueuesIT extends VersionScenarios {
    /** These jobs wait for further steps, and are named after their stored state. */
    private static final List<String> STARTED = List.of("dead", "retrying", "running");

    OldQueuesIT() {
        super(1);
    }

    private void startNode(final String commit, final String archive) throws IOException {
        StoredData.unpack(StoredData.file(commit, archive), cluster.directory());
        cluster.startAll();
    }

    /** The Celery worker of 0.7 had already fetched its retrying task again, which used up one more attempt. */
    @ParameterizedTest(name = "{0}")
    @CsvSource({"0.7, 6f96e1b, 1", "0.8, 63dd37b, 2", "0.9, 8ac66fa, 2", "0.10, 04cd5e0, 2", "0.11, eccebfe, 2"})
    void plainJobsAndCeleryTasksRunOnce(final String release, final String commit, final int attemptsLeft)
            throws IOException {
        startNode(commit, "job-queues.zip");
        Language.selected().forEach(this::finishPlainJobs);
        finishCeleryTasks(attemptsLeft);
    }

    private void finishPlainJobs(final Language language) {
        final Driver app = connect(language, CURRENT);
        app.call("declare", language, "timeout=" + HOUR);
        assertEquals(List.of("never"), values(language + ":dead", "dead-letter-reason"));
        cli(Version.TODAY, "queue requeue " + language + " --all --yes");
        endDelays(language.name());
        STARTED.forEach(name -> app.tell(name, "return"));
        app.call("start", language);
        List.of("due", "recurring").forEach(name -> app.await("end " + name));

        final long distantMs = Instant.parse("2100-01-01T00:00:00Z").toEpochMilli();
        assertFinds("^every@\\d+ distant@" + distantMs + "$", app.call("scheduled", language));
        assertEquals("CANCELED", app.call("cancel", language, "every"));
        awaitDrained(language.name());
        assertEquals(0, app.exit());
        assertEquals(
                List.of("dead", "due", "ready", "retrying", "running"),
                runs(app).stream().filter(name -> !name.equals("recurring")).toList());
        assertEquals(List.of("dead 1", "retrying 2", "running 2"), sorted(app.lines("attempt")));
        assertEquals(List.of("00ff"), app.lines("bytes"));
        assertEquals(0L, redis("XLEN", language + ":dead"));
    }

    /** The dead and the retrying task fail in every run. */
    private void finishCeleryTasks(final int attemptsLeft) {
        cli(Version.TODAY, "queue requeue celery --all --yes");
        endDelays("celery");
        final Driver worker = celery(CURRENT, "--quiet", "worker", "-c", "1");
        worker.tell("running", "");
        worker.await("end due");
        awaitEquals(2L, () -> {
            endDelays("celery", "retrying");
            return redis("XLEN celery:dead");
        });
        awaitDrained("celery");

        assertEquals(attemptsLeft, worker.lines("start retrying").size());
        assertEquals(
                List.of("dead", "due", "ready", "running"),
                runs(worker).stream().filter(name -> !name.equals("retrying")).toList());
        assertEquals(1L, redis("XLEN celery:scheduled"), "the distant task");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"0.11, eccebfe"})
    void celeryTaskFollowsAStoredBinding(final String release, final String commit) throws IOException {
        startNode(commit, "job-queues.zip");
        final Driver app = celery(CURRENT);

        app.call("late.apply_async(['routed'], exchange='events', routing_key='order.paid')");

        assertEquals(1L, redis("XLEN bound"));
        app.fails("no queue is bound", "late.apply_async(['lost'], exchange='events', routing_key='user.new')");
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource({"0.9, 8ac66fa", "0.10, 04cd5e0", "0.11, eccebfe"})
    void trackedJobsKeepTheirOutcomesAndRunOnce(final String release, final String commit) throws IOException {
        startNode(commit, "tracked-jobs.zip");
        Language.selected().forEach(this::finishTrackedJobs);
    }

    private void finishTrackedJobs(final Language language) {
        final Driver app = connect(language, CURRENT);
        app.call("declare", language, "tracked=yes timeout=" + HOUR);
        assertEquals("old", app.call("wait", language, "done", HOUR));
        for (final String state : List.of("canceled", "dead", "ready")) {
            assertEquals(state, app.call("status", language, state));
        }
        assertFinds("^joined ", app.call("submit", language, "ready n=duplicate"));
        assertEquals("RETRIED", app.call("retryJob", language, "dead"));
        // This changes nothing if the job has become due meanwhile.
        app.call("retryJob", language, "scheduled");
        endDelays(language.name());

        final List<String> unfinished = List.of("dead", "ready", "retrying", "running", "scheduled");
        unfinished.forEach(name -> app.tell(name, "result:new-" + name));
        app.call("start", language);
        unfinished.forEach(name -> assertEquals("new-" + name, app.call("wait", language, name, HOUR)));
        awaitDrained(language.name());
        assertEquals(0, app.exit());
        assertEquals(
                List.of("dead 1", "ready 1", "retrying 2", "running 2", "scheduled 1"), sorted(app.lines("attempt")));
        assertEquals(unfinished, runs(app));
    }

    /** The stored timeouts and retry delays last for an hour, which may or may not have passed. */
    private void endDelays(final String name) {
        final List<?> jobs = (List<?>) redis("XPENDING", name, "workers - + 10");
        assertTrue(jobs.size() >= 2, "the running and the retrying job are pending");
        makeDue(name, jobs);
    }

    private void endDelays(final String name, final String state) {
        makeDue(name, (List<?>) redis("XINFO PENDING", name, "workers - 10", state));
    }

    private void makeDue(final String name, final List<?> jobs) {
        jobs.forEach(job -> redis("XNACK", name, "workers FAIL DELAY 0 IDS 1", ((List<?>) job).get(0)));
    }

    private static List<String> runs(final Driver worker) {
        return sorted(worker.lines("start"));
    }
}
