package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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

/** Retry policies and onDead, on three nodes. */
@Tag("slow")
@ParameterizedClass
@MethodSource("io.quorumlog.libraries.Language#selected")
final class RetryRulesIT extends Scenarios {
    private static final String SHORT_LEASE = "timeout=1000 backoff=1000";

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

    private Driver program() {
        return launch(language, cluster().servers());
    }

    /** The policy's delay is an hour, so only the queue's timeout can bring the job back. */
    private Driver runUntilCrash() {
        final Driver worker = program();
        worker.begin("run", queue, "onDead=crash retry=1:" + HOUR);
        ProcessCluster.untilTrue("a crash", () -> !worker.process.isAlive());
        return worker;
    }

    private void awaitHandledLetters() {
        awaitEquals(true, () -> redis("XINFO GROUPS", dead).toString().matches(".*pending, 0,.*lag, 0.*"));
    }

    @Test
    void aJobThatKillsEveryWorkerReachesAnotherProcessThroughALeaderKill() {
        final Driver survivor = program();
        survivor.call("declare", queue, SHORT_LEASE, "attempts=2");
        final String id = add("crasher", "crash");
        assertEquals(List.of("crasher"), runUntilCrash().lines("start"));
        assertEquals(List.of("crasher"), runUntilCrash().lines("start"));
        awaitEquals(1L, () -> redis("XLEN", dead));
        final String death = "crasher " + id + " 2 -";
        assertEquals(List.of(death), runUntilCrash().lines("dead"));

        survivor.call("start", queue, "onDead=wait");
        assertEquals(death, survivor.await("dead"));
        final int leader = cluster().awaitLeader();
        cluster().kill(leader);
        survivor.tell("crasher", "return");
        awaitHandledLetters();
        cluster().start(leader);
        assertEquals(List.of("crasher"), values(dead, "n"));
        assertEquals(List.of(), survivor.lines("start"));
        assertEquals(0, survivor.exit());
    }

    @Test
    void aTrackedJobDiesByItsPolicyAndAgainAfterARequeue() {
        final Driver app = program();
        app.call("declare", queue, "tracked=yes timeout=" + HOUR);
        final String id = submit("a", "last,throw") + ":a";
        app.call("start", queue, "retry=2:1 onDead=result:ignored");
        assertFinds("^a " + id + " 2 .*boom", app.await("dead"));
        assertEquals(List.of("no", "yes"), app.lines("last"));
        awaitHandledLetters();
        assertEquals("dead", state("a"));
        assertEquals("RETRIED", app.call("retryJob", queue, "a"));
        app.await("dead a " + id, 2);
        assertFinds("dead=1", app.call("counts", queue));
    }

    @Test
    void aHungCallMakesTheWorkerUnhealthyAndStopsNothingElse() {
        final Driver app = program();
        app.call("declare", queue, "timeout=" + HOUR);
        app.call("start", queue, "onDead=deaf limit=100 grace=0 failWhenHung=yes");
        add("a", "reject");
        app.awaitState("UNHEALTHY");
        app.tell("b", "return");
        add("b", "reject");
        app.await("dead b");
        app.tell("a", "return");
        app.awaitState("RUNNING");
    }

    @Test
    void anIsolatedJobRunsBetweenTheCallsForABacklog() {
        final Driver app = program();
        app.call("declare", queue, SHORT_LEASE, "attempts=3");
        app.call("declare", other, "timeout=" + HOUR);
        add("isolated", "return");
        redis("XREADGROUP GROUP workers crashed STREAMS", queue, ">");
        app.call("start", other, "onDead=sleep:700");
        numbers(70).forEach(name -> redis("XADD", other, "* do reject n", name));
        app.await("dead");
        awaitAllTimedOut();
        app.call("start", queue);
        app.awaitDoneOrUnknown("isolated", 1);
        assertTrue(app.lines("dead").size() < 60);
        awaitPending();
    }

    @Test
    void olderLettersAreSkippedAndADeletedStreamLosesNoLaterOne() {
        final Driver app = program();
        app.call("declare", queue, "timeout=" + HOUR);
        final String old = add("old", "return");
        redis("XREADGROUP GROUP workers earlier STREAMS", queue, ">");
        redis("XNACK", queue, "workers FATAL IDS 1", old);
        app.call("start", queue, "onDead=wait");
        add("a", "reject");
        assertFinds("^a .* 1 never", app.await("dead"));
        redis("DEL", dead);
        app.tell("b", "return");
        add("b", "reject");
        app.await("dead b");
        app.awaitState("RUNNING");
        assertEquals(List.of("b"), values(dead, "n"));
    }
}
