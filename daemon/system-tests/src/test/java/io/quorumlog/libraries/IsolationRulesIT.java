package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.quorumlog.process.ProcessCluster;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A job that crashes, hangs or must wait harms no other job. */
@Tag("slow")
@Tag("core")
final class IsolationRulesIT extends WiredScenarios {
    @Test
    void aJobThatCrashesItsProcessIsTheOnlyDeadLetter() {
        declare("timeout=1000 backoff=1000 attempts=3");
        add("0", "sleep:1000");
        add("crasher", "sleep:300,crash");
        add("1", "sleep:1000");
        final List<String> ended = new ArrayList<>();
        do {
            final Driver worker = rival();
            awaitAllTimedOut();
            worker.begin("run", queue, "concurrency=8");
            ProcessCluster.untilTrue("a crash or the last job", () -> !worker.process.isAlive() || isDrained());
            ended.addAll(worker.lines("end"));
        } while (!isDrained());
        assertEquals(List.of("crasher"), values(dead, "n"));
        assertEquals(numbers(2), ended.stream().sorted().toList());
    }

    @Test
    void aSuspendedScheduleLosesNothingAndHoldsUpNoOtherJob() {
        work("", "");
        app.call("schedule", queue, "k", System.currentTimeMillis() + HOUR, "n=reminder");
        redis("XCFGSET", scheduled, "SCHEDULE OFF");
        final Driver sender = rival();
        sender.call("connect", 3000);
        sender.fails("uncertain=0.*TRYAGAIN", "sendIn", queue, 1, "n=delayed");
        sender.fails("uncertain=0.*TRYAGAIN", "schedule", queue, "k", System.currentTimeMillis(), "n=moved");
        sender.fails("TRYAGAIN", "cancel", queue, "k");
        add("a", "followLater:" + queue);
        add("b", "return");
        app.await("result b DONE");
        awaitEquals(true, () -> app.call("problem").matches(".*follow-ups.*SCHEDULE OFF.*"));
        app.call("close");
        assertEquals(List.of("/0"), pending());

        app.call("start", queue);
        app.awaitState("WAITING");
        redis("XCFGSET", scheduled, "SCHEDULE job-at", queue);
        app.await("result a DONE");
        app.awaitState("RUNNING");
        assertEquals(List.of("a", "b", "a"), app.lines("start"));
        assertEquals(List.of("reminder", "a"), values(scheduled, "n"));
    }

    @Test
    void underALimitAnOutageCancelsAHandlerAfterItsAttemptsTimeout() {
        declare("");
        final String late = add("late", "wait");
        redis(
                "XGROUP POLICY",
                queue,
                "workers REDELIVER 3000 BACKOFF",
                HOUR,
                "ORDERBY n MAXDELIVER 50 DEADLETTER",
                dead);
        redis("XREADGROUP GROUP workers earlier STREAMS", queue, ">");
        redis("XNACK", queue, "workers FAIL IDS 1", late, "RETRYCOUNT 20");
        app.call("start", queue, "concurrency=2");
        app.await("start late");
        running("first", "attempt,wait");
        app.await("attempt first");
        wire.awaitMore("XCLAIM", 2);
        wire.always("", node -> null);
        app.await("end first");
        wire.heal();
        app.await("result first POSTPONED");
        assertEquals(List.of("1", "1"), app.await("attempt first", 2));
        assertEquals(List.of(), app.lines("canceled late"));
    }

    @Test
    void runFailsOnlyOnceHungHandlersHoldEverySlot() {
        declare("");
        app.begin("run", queue, "concurrency=2 limit=100 grace=100 failWhenHung=yes");
        running("a", "deaf");
        awaitEquals(1L, () -> app.logged("ignores its time limit"));
        wire.awaitMore("XREADGROUP", 10);
        running("b", "deaf");
        assertFinds("hold every slot", app.reply("error"));
        assertEquals(0, app.exit());
        // They have failed with a reason, and so belong to no consumer.
        assertEquals(List.of("/1", "/1"), pending());
    }

    @Test
    void withoutStrictOrderAPostponedJobDoesNotStopItsQueue() {
        app.fails("(?i)needs max_?in_?flight", "declare", queue, "strictOrder=no");
        work("maxInFlight=1 strictOrder=no", "");
        declare("maxInFlight=1 strictOrder=no");
        add("a", "postpone:" + HOUR);
        add("b", "return");
        app.await("result b DONE");
        assertEquals(0, app.logged("although it is declared"));
    }
}
