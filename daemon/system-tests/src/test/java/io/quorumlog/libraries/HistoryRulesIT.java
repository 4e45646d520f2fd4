package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.SharedCluster;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.MethodSource;

/** A job's failures, checkpoints and workers, a key's earlier jobs, recurring jobs and keepDead, on three nodes. */
@Tag("slow")
@ParameterizedClass
@MethodSource("io.quorumlog.libraries.Language#selected")
final class HistoryRulesIT extends Scenarios {
    @RegisterExtension
    static final SharedCluster NODES = new SharedCluster(3, cluster -> {
        cluster.withShortElectionTimeout().startAll();
        cluster.awaitLevel(Level.NEWEST);
    });

    @Parameter
    Language language;

    @Override
    ProcessCluster cluster() {
        return NODES.get();
    }

    /** Starts a program, which declares a tracked queue whose timeout never ends. */
    private Driver program(final String options) {
        final Driver app = launch(language, cluster().servers());
        app.call("declare", queue, "tracked=yes timeout=" + HOUR, options);
        return app;
    }

    @Test
    void aFailureAndACrashCanBeReadAfterALeaderKill() {
        final Driver app = program("attempts=1");
        final Driver worker = program("attempts=2 update=yes");
        final String id = submit("a", "checkpoint,wait") + ":a";
        worker.tell("a", "progress:first,progress:second,wrapped");
        worker.call("start", queue, "retry=2:1");
        assertEquals(List.of("-", "second"), worker.await("checkpoint a", 2));
        final String workers = app.call("workers", queue);
        assertFinds("^\\S+-" + worker.process.pid() + "-\\w+ 1$", workers);
        final String name = workers.substring(0, workers.indexOf(' '));

        worker.kill();
        app.call("declare", queue, "timeout=100 backoff=100 update=yes");
        awaitEquals("dead", () -> state("a"));
        final int leader = cluster().awaitLeader();
        cluster().kill(leader);

        final String errorClass = switch (language) {
            case JAVA -> "java.lang.AssertionError";
            case PYTHON -> "AssertionError";
            case JAVASCRIPT -> "Error";
        };
        assertEquals("1 " + name + " " + errorClass + ", 2 " + name + " timed-out", app.call("failures", queue, id));
        final String stack = app.call("stack", queue, id);
        assertFinds("^" + errorClass + " .*perform.* Caused by: " + errorClass, stack);
        assertFalse(stack.contains("outer") || stack.contains("inner"), stack);
        cluster().start(leader);
    }

    @Test
    void aReminderThatFailsAndIsMovedAndCanceledNeverRunsAgain() {
        final Driver app = program("");
        app.call("start", queue, "retry=5:" + HOUR);
        final String id = submit("a", "throw") + ":a";
        app.await("result a FAILED");
        assertEquals("joined " + id, app.call("replaceLater", queue, "a"));
        assertEquals("CANCELED", app.call("cancel", queue, "a"));

        failAfter(app, "b", () -> assertFinds("^added ", app.call("replaceLater", queue, "b")));
        awaitEquals(List.of(), this::pending);
        assertEquals("CANCELED", app.call("cancel", queue, "b"));
        failAfter(app, "c", () -> redis("XJOBADD", queue, "c UNTIL STARTED AT +1h FIELDS n c"));
        assertEquals("CANCELED", app.call("cancelJob", queue, "c", "retrying"));
        assertEquals("scheduled", state("c"));

        assertEquals(List.of(), pending());
        assertEquals("a b b c", app.call("list", queue, "canceled"));
        assertEquals(List.of("a", "b", "c"), app.lines("start"));
    }

    /** Lets a job fail after it has got a successor. */
    private void failAfter(final Driver app, final String key, final Runnable addSuccessor) {
        submit(key, "wait");
        app.await("start " + key);
        addSuccessor.run();
        app.tell(key, "throw");
        app.await("result " + key + " FAILED");
    }

    @Test
    void aRecurringJobRunsNowAndKeepsItsNextRun() {
        final Driver app = program("");
        app.call("yearly", queue, "report", "UTC", "n=report");
        final String nextRun = app.call("scheduled", queue);
        assertEquals("scheduled", app.call("status", queue, "report"));
        assertEquals("RETRIED", app.call("retryJob", queue, "report"));
        assertEquals("NOT_FOUND", app.call("retryJob", queue, "report"));

        app.call("start", queue);
        app.awaitDoneOrUnknown("report", 1);
        awaitPending();
        assertEquals("RETRIED", app.call("retryJob", queue, "report"));
        app.awaitDoneOrUnknown("report", 2);
        awaitPending();
        assertEquals(nextRun, app.call("scheduled", queue));
    }

    @Test
    void keepDeadSparesTheLettersThatOnDeadHasNotFinished() {
        final Driver app = program("keepDead=1");
        app.call("start", queue, "onDead=wait");
        List.of("a", "b", "c").forEach(name -> add(name, "reject"));
        awaitEquals(List.of("a", "b", "c"), () -> values(dead, "n"));
        app.tell("a", "return");
        awaitEquals(List.of("b", "c"), () -> values(dead, "n"));
        app.tell("b", "return");
        awaitEquals(List.of("c"), () -> values(dead, "n"));
    }
}
