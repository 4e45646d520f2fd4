package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.process.ProcessCluster;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Uses each feature of the job libraries of release 0.7. A subclass chooses the versions of programs, libraries and nodes. */
abstract class ReleasedFeatures extends VersionScenarios {
    static final String LANGUAGES = "io.quorumlog.libraries.Language#selected";

    final Installation installation;

    ReleasedFeatures(final Installation installation) {
        this.installation = installation;
    }

    private Driver declare(final Language language, final String options) {
        final Driver app = connect(language, installation);
        app.call("declare", queue, "timeout=" + HOUR, options);
        app.call("declare", other);
        return app;
    }

    @ParameterizedTest
    @MethodSource(LANGUAGES)
    void jobsAreSentAndRunUnderEveryQueueOption(final Language language) {
        final Driver app = declare(language, "backoff=7200000 attempts=3 maxInFlight=4 orderBy=user rate=100");
        final Object policy = redis("XINFO CONFIG", queue, "workers");
        for (final String setting : List.of("backoff, 7200000", "maxdeliver, 3", "maxpending, 4", "orderby, user")) {
            assertFinds(setting, policy);
        }
        assertFinds("rate, 100, rate-ms, 1000", redis("XINFO WAITING", queue, "workers FULL"));

        app.fails("uncertain=0.*queue create", "send", "missing", "n=a");
        app.call("send", queue, "n=first user=ada do=bytes:b,wait b=0x00ff");
        final String id = app.call("sendOnce", queue, "order-1 n=second user=ada");
        assertEquals(id, app.call("sendOnce", queue, "order-1 n=twice user=ada"));
        assertEquals(List.of("first", "second"), values(queue, "n"));
        app.call("sendAll", other, 120, 0);
        assertEquals(numbers(120), values(other, "n"));
        app.call("sendJson", other, "data=0x5b315d");

        app.call("start", queue + "," + other, "concurrency=4 rotate=yes");
        assertEquals("00ff", app.await("bytes"));
        assertEquals("5b315d", app.await("json"));
        app.await("result", 121);
        assertEquals(List.of(), app.lines("start second"));
        app.tell("first", "return");
        app.await("result second DONE");
        awaitPending();
        assertEquals("RUNNING", app.call("state"));
    }

    @ParameterizedTest
    @MethodSource(LANGUAGES)
    void jobsAreScheduledReplacedCanceledAndRepeated(final Language language) {
        final Driver app = declare(language, "");
        final long nowMs = System.currentTimeMillis();
        app.call("start", queue);
        app.call("schedule", queue, "k", nowMs + HOUR, "n=replaced");
        assertEquals("k@" + (nowMs + HOUR), app.call("scheduled", queue));
        app.call("schedule", queue, "k", nowMs, "n=moved do=show");
        assertEquals("do,n k " + nowMs, app.await("show"));
        assertEquals("NOT_FOUND", app.call("cancel", queue, "k"));

        app.call("sendIn", queue, 20, "n=delayed");
        app.await("result delayed DONE");
        app.call("every", queue, "tick 1000 n=tick");
        app.await("result tick DONE", 2);
        assertEquals("CANCELED", app.call("cancel", queue, "tick"));

        app.call("yearly", queue, "report Europe/Berlin");
        app.call("yearly", queue, "report Europe/Berlin");
        final String nextRunMs = app.call("scheduled", queue).replace("report@", "");
        assertFinds("07-01T07:00", Instant.ofEpochMilli(Long.parseLong(nextRunMs)));
    }

    @ParameterizedTest
    @MethodSource(LANGUAGES)
    void everyOutcomeIsReported(final Language language) {
        final Driver app = declare(language, "");
        app.call("start", queue);
        add("a", "attempt,wait");
        final List<String> steps = List.of("postpone:20", "retry:20", "reject");
        for (int run = 0; run < steps.size(); run++) {
            app.await("attempt a", run + 1);
            app.tell("a", steps.get(run));
        }
        awaitEquals(List.of("never"), () -> values(dead, "dead-letter-reason"));
        assertEquals(List.of("1", "1", "2"), app.lines("attempt a"));
        assertFinds("POSTPONED.*FAILED.*REJECTED", app.await("result a", 3));

        add("done", "follow:" + other + ",followLater:" + other);
        add("thrown", "follow:" + other + ",throw");
        app.await("result thrown FAILED");
        awaitPending("/1");
        assertEquals(List.of("done"), values(other, "n"));
        assertEquals(List.of("done"), values(other + ":scheduled", "n"));

        app.call("close");
        app.call("start", queue, "limit=200");
        add("slow", "wait");
        awaitPending("/1", "/1");
        assertFinds("time limit.*boom", redis("XINFO FAILURES", queue, "workers"));
    }

    @ParameterizedTest
    @MethodSource(LANGUAGES)
    void runningJobsAreRenewedLostAndGivenBack(final Language language) {
        final Driver app = declare(language, "");
        app.call("start", queue, "grace=100");
        final String id = add("stolen", "wait");
        app.await("start stolen");
        awaitRenewal();
        redis("XCLAIM", queue, "workers thief 0", id);
        app.await("result stolen LOST");

        add("unfinished", "wait");
        app.await("start unfinished");
        assertEquals(0, app.exit());
        assertEquals(List.of("thief/2", "/0"), pending());
        assertEquals(1, consumers());
    }

    private void awaitRenewal() {
        final AtomicLong lastIdleMs = new AtomicLong();
        ProcessCluster.untilTrue("a renewal to reset the idle time", () -> {
            final List<?> jobs = (List<?>) redis("XPENDING", queue, "workers - + 1");
            final long idleMs = (Long) ((List<?>) jobs.get(0)).get(2);
            return idleMs < lastIdleMs.getAndSet(idleMs);
        });
    }

    @Test
    void celeryTasksAreRunRetriedRejectedDelayedAndPurged() {
        final Driver worker = celeryWorker(installation);
        final Driver app = celery(installation);
        app.call("late.delay('f', 'fail'), late.delay('r', 'reject'), late.delay('q', 'requeue')");
        app.call("late.apply_async(['distant'], countdown=3600)");
        assertEquals("a", app.call("early.delay('a', 'retry').get(60, interval=0.05)"));
        assertEquals("b", app.call("(late.s('b') | late.s().set(queue=QUEUE + '-other'))().get(60, interval=0.05)"));
        awaitDeadLettersWithoutBackoff(2);
        awaitPending();
        assertEquals(
                "aabbfqqqr",
                String.join("", worker.lines("start").stream().sorted().toList()));

        app.call("late.delay('unfinished', 'wait')");
        worker.await("start unfinished");
        awaitRenewal();
        worker.signal("QUIT");
        worker.exit();
        assertEquals(List.of("/0"), pending());
        assertFinds("^2 messages", celery(installation, "purge", "-f").await("Purged"));
        assertEquals(0L, redis("XLEN", scheduled));
    }
}
