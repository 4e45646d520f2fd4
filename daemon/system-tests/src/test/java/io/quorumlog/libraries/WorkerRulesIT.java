package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Taking, running and reporting jobs. */
@Tag("slow")
@Tag("core")
final class WorkerRulesIT extends WiredScenarios {
    @Test
    void takesOnlyWhatItCanStartAndRenewsItInOneCommand() {
        declare("");
        final List<String> ids = numbers(5).stream().map(n -> add(n, "wait")).toList();
        app.call("start", queue, "concurrency=3");
        app.await("start", 3);
        wire.awaitMore("XCLAIM", 1);
        final List<String> reads = wire.requests("XREADGROUP");
        assertEquals(2, reads.size());
        assertFinds(" ISOLATED .* MAXCOUNT 3 ", reads);
        assertEquals(3, pending().size());
        assertFinds(".-" + app.process.pid() + "-.", pending().get(0));
        assertFinds(String.join(" ", ids.subList(0, 3)) + " JUSTID IFOWNER", wire.requests("XCLAIM"));

        // Neither the other jobs nor a read without a reply delay an acknowledgment.
        wire.always("XREADGROUP", node -> "");
        app.tell("0", "return");
        awaitEquals(true, () -> wire.requests("XREADGROUP").size() > 2);
        app.tell("1", "return");
        awaitEquals(1, () -> pending().size());
    }

    @Test
    void pipelinesAcknowledgmentsAndOnlyReadsWhenIdle() {
        declare("");
        app.call("sendAll", queue, 16, 0);
        wire.once("XACK", node -> {
            app.await("end", 16);
            return node.call();
        });
        app.call("start", queue, "concurrency=16");
        app.await("result", 16);
        awaitPending();
        assertTrue(wire.roundTrips("XACK") < 8);
        wire.awaitMore("XREADGROUP", 1);
        final int before = wire.requests("X").size();
        wire.awaitMore("XREADGROUP", 2);
        wire.requests("X").stream()
                .skip(before)
                .forEach(request -> assertFinds("MAXCOUNT 16 BLOCK 200| ISOLATED ", request));
    }

    @ParameterizedTest
    @CsvSource({"concurrency=1, a b 0 1", "rotate=yes, a 0 b 1", "weights=1:2, a 0 1 b"})
    void takesQueuesInOrderInRotationOrByWeight(final String option, final String order) {
        declare("");
        app.call("declare", other);
        app.call("sendAll", other, 2, 0);
        add("a", "return");
        add("b", "return");
        app.call("start", queue + "," + other, option);
        assertEquals(order, String.join(" ", app.await("start", 4)));
    }

    @Test
    void noJobEndsTheWorker() {
        work("attempts=1", "");
        final List<String> poison = List.of("throw", "wrapped", "huge", "overflow", "odd", "json");
        poison.forEach(step -> add(step, step));
        add("hook", "return");
        redis("XDEL", queue, running("deleted", "wait"));
        app.await("result deleted LOST");
        redis("XADD", queue, "* n foreign do show job-at soon __proto__ x");
        app.await("result foreign DONE");
        assertEquals("__proto__,do,n - 0", app.await("show"));
        add("last", "sleep:50");
        assertTrue(Long.parseLong(app.await("result last DONE")) >= 40);
        awaitPending();
        assertEquals(poison, values(dead, "n"));
        poison.forEach(name -> app.await("result " + name + " FAILED"));
        assertFinds("Error: boom", values(dead, "dead-letter-reason").get(0));
        assertFinds(
                "Error: outer; caused by .*Error: inner$",
                values(dead, "dead-letter-reason").get(1));
        for (final String request : wire.requests("XNACK")) {
            final String stack = request.replaceAll("(?s).* STACK (.*) ATTEMPTS .*", "$1");
            assertTrue(stack.length() <= 8192 && request.length() - stack.length() < 5000, request);
        }
        assertEquals("RUNNING", app.call("state"));
    }

    @Test
    void onlyFailuresUseAttempts() {
        work("", "concurrency=2");
        add("a", "attempt,wait");
        int runs = 0;
        for (final String step : List.of("postpone:-5", "postpone:20", "retry:-5", "retry:20", "reject")) {
            app.await("attempt a", ++runs);
            app.tell("a", step);
        }
        awaitEquals(List.of("never"), () -> values(dead, "dead-letter-reason"));
        assertEquals(List.of("1", "1", "1", "2", "3"), app.lines("attempt a"));
        assertFinds("POSTPONED.*POSTPONED.*FAILED.*FAILED.*REJECTED", app.await("result a", 5));
        add("b", "retry:9000000000000");
        add("c", "postpone:" + HOUR);
        awaitPending("/1", "/0");
        assertFinds("FAIL DELAY " + Duration.ofDays(366).toMillis(), wire.requests("XNACK"));
        assertFinds("SILENT DELAY " + HOUR + " ", wire.requests("XNACK"));
    }

    @Test
    void followUpsAreAddedOnceOrTheJobFails() {
        app.call("declare", other);
        work("", "");
        wire.once("EXEC", Wire.LOSE_REPLY);
        add("a", "follow:" + other + ",followLater:" + other);
        add("missing", "follow:" + other + ",follow:nowhere");
        add("thrown", "follow:" + other + ",throw");
        steal(running("stolen", "follow:" + other + ",deaf"));
        app.tell("stolen", "return");
        assertFinds("a UNKNOWN.*missing FAILED.*thrown FAILED.*stolen LOST", app.await("result", 4));
        app.call("close");
        assertEquals(List.of("a"), values(other, "n"));
        assertEquals(List.of("a"), values(other + ":scheduled", "n"));
        assertEquals(List.of("/1", "/1", "thief/2"), pending());
        wire.requests("XACK").forEach(request -> assertFinds("IFOWNER", request));
    }

    @Test
    void aTimeLimitFailsOnlyAHandlerThatStops() {
        work("attempts=1", "limit=200");
        add("stops", "wait");
        add("returns", "deaf");
        awaitEquals(2L, () -> app.logged("is canceled, because"));
        app.tell("returns", "return");
        awaitPending();
        assertEquals(List.of("stops"), values(dead, "n"));
        assertFinds("time limit", values(dead, "dead-letter-reason"));
    }

    @Test
    void aHandlerThatIgnoresItsTimeLimitKeepsItsSlotAndFailsItsJob() {
        work("timeout=1000", "limit=100 retry=1:0 onDead=return");
        running("a", "deaf");
        assertFinds(" 1 the time limit is over: the handler has not stopped$", app.await("dead a"));
        app.await("result a FAILED");
        assertEquals(1, app.logged("attempt 1 of job"));
        final int reads = wire.requests("XREADGROUP GROUP workers").size();
        add("b", "return");
        assertEquals("UNHEALTHY", app.call("state"));
        assertEquals(reads, wire.requests("XREADGROUP GROUP workers").size());
        app.tell("a", "return");
        app.await("result b DONE");
        app.awaitState("RUNNING");
        assertEquals(1, app.lines("result a").size());
    }

    @Test
    void anOutageDoesNotEndWhileALoopHasNothingToSend() {
        work("timeout=1000", "");
        running("a", "wait");
        wire.always("", node -> null);
        awaitEquals(1, () -> ((List<?>) redis("XPENDING", queue, "workers IDLE 2500 - + 1")).size());

        app.tell("a", "return");
        app.awaitState("WAITING");
        wire.heal();
        app.awaitState("RUNNING");
        assertEquals(1, app.logged("waits for the cluster"));
    }

    @Test
    void anIdleWorkerNoticesTheEndOfAnOutage() {
        work("", "");
        for (final String refusal : new String[] {null, "-TRYAGAIN not now\r\n"}) {
            wire.always("XREADGROUP", node -> refusal);
            app.awaitState("WAITING");
            wire.heal();
            app.awaitState("RUNNING");
        }
    }

    @Test
    void refusalsAreOutagesButADeletedQueueIsNot() {
        work("", "");
        int outages = 0;
        for (final String code : List.of("OOM", "TRYAGAIN", "READONLY")) {
            wire.always("XREADGROUP", node -> "-" + code + " not now\r\n");
            wire.awaitMore("XREADGROUP", 4);
            app.awaitState("WAITING");
            wire.heal();
            running(code, "return");
            app.awaitState("RUNNING");
            assertEquals(++outages, app.logged("waits for the cluster"));
        }
        // In JavaScript, the failure of a started worker would stop another one of its client before that could fail.
        final Driver runner = launch(language, wire.address());
        runner.begin("run", queue);
        awaitEquals(
                2L,
                () -> wire.requests("XREADGROUP").stream()
                        .map(read -> read.split(" ", -1)[3])
                        .distinct()
                        .count());
        redis("DEL", queue);
        assertFinds(queue, runner.reply("error"));
        assertEquals(0, runner.exit());
        app.awaitState("FAILED");
        assertEquals(0, app.exit());
    }
}
