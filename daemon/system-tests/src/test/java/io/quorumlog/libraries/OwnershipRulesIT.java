package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Renewals, lost jobs and lost replies. */
@Tag("slow")
final class OwnershipRulesIT extends WiredScenarios {
    private void redeliver(final String id) {
        redis("XNACK", queue, "workers FAIL DELAY 0 IDS 1", id);
    }

    @Test
    void aBusyHandlerKeepsItsJobUnlessItBlocksTheEventLoop() {
        work("timeout=2000", "");
        running("a", "spin");
        final Object taken = redis("XREADGROUP GROUP workers thief BLOCK 4500 STREAMS", queue, ">");
        assertEquals(language == Language.JAVASCRIPT, taken != null);
        app.tell("a", "return");
        awaitPending();
    }

    @Test
    void aFrozenWorkerDoesNotDisturbTheNextOne() {
        work("timeout=2000 attempts=2", "");
        running("a", "wait");
        app.signal("STOP");
        final Driver next = rival();
        next.call("start", queue);
        next.await("start a");
        app.signal("CONT");
        app.await("result a LOST");
        app.call("close");
        assertEquals(1, app.logged("has lost"));
        assertEquals(List.of(), wire.requests("XNACK"));
        next.tell("a", "return");
        next.await("result a DONE");
        awaitPending();
        assertEquals(0L, redis("XLEN", dead));
    }

    @Test
    void aFrozenWorkerStartsOnlyTheDeliveriesThatItStillOwns() {
        declare("timeout=1000");
        track();
        submit("canceled", "return");
        final String deleted = add("deleted", "return");
        final String rejected = add("rejected", "return");
        final String stolen = add("stolen", "return");
        add("owned", "return");
        final Wire.Gate delivery = new Wire.Gate();
        wire.onDelivery(node -> delivery.pass(node.call()));
        app.call("start", queue, "concurrency=5");
        delivery.awaitReached();
        app.signal("STOP");
        delivery.open();

        awaitAllTimedOut();
        redis("XJOBCANCEL", queue, "key:canceled");
        redis("XDEL", queue, deleted);
        redis("XNACK", queue, "workers FATAL IDS 1", rejected);
        // Otherwise the stolen job could time out again, and come back.
        redis("XGROUP POLICY", queue, "workers REDELIVER", HOUR, "MAXDELIVER 5 DEADLETTER", dead);
        steal(stolen);
        app.signal("CONT");

        app.await("result owned DONE");
        app.call("close");
        assertEquals(List.of("owned"), app.lines("start"));
    }

    @ParameterizedTest
    @CsvSource({"attempts=5, 1", "orderBy=n, 2", "maxInFlight=5, 2"})
    void aLateSuccessCountsOnlyWithoutLimitsAndALateFailureNever(final String option, final int left) {
        work(option, "concurrency=2");
        running("fails", "wait");
        steal(running("succeeds", "deaf"));
        awaitEquals(1L, () -> app.logged("is canceled, because"));
        app.tell("succeeds", "return");
        wire.once("XNACK", node -> {
            steal(wire.requests("XNACK").get(0).replaceAll("(?s).* ", ""));
            return node.call();
        });
        app.tell("fails", "reject");
        app.call("close");
        assertEquals(Collections.nCopies(left, "thief/2"), pending());
        assertEquals(List.of(), app.lines("canceled"));
        assertEquals(1, app.lines("result fails LOST").size());
        assertEquals(
                1,
                app.lines(left == 1 ? "result succeeds DONE" : "result succeeds LOST")
                        .size());
        assertEquals(left == 1 ? 1 : 0, app.logged("counts as done"));
    }

    @Test
    void aHealthyRunContinuesIfItsJobComesAgain() {
        work("timeout=1000", "concurrency=2");
        wire.always("XCLAIM", node -> "-TRYAGAIN not now\r\n");
        running("a", "wait");
        awaitEquals(false, () -> pending().get(0).endsWith("/1"));
        wire.heal();
        wire.awaitMore("XCLAIM", 2);
        app.tell("a", "return");
        awaitPending();
        app.call("close");
        assertEquals(List.of("a"), app.lines("start"));
        assertEquals(List.of(), app.lines("canceled"));
    }

    @ParameterizedTest
    @CsvSource({"throw, 2", "return, 1"})
    void aCanceledRunEndsBeforeItsJobStartsAgain(final String ending, final int runs) {
        work("", "concurrency=2");
        final String id = running("a", "deaf");
        steal(id);
        awaitEquals(1L, () -> app.logged("is canceled, because"));
        redeliver(id);
        wire.awaitMore("XCLAIM", 1);
        app.tell("a", ending);
        app.await("end a");
        app.tell("a", "return");
        awaitPending();
        running("b", "return");
        assertEquals(runs, app.lines("start a").size());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aLostDeliveryComesAgainAsTheSameAttempt(final boolean isSilent) {
        wire.onDelivery(node -> {
            wire.onDelivery(next -> isSilent ? "" : null);
            return node.call();
        });
        work("", "concurrency=2");
        running("held", "wait");
        add("a", "attempt");
        assertEquals("1", app.await("attempt a"));
        app.tell("held", "return");
        app.call("close");
        assertEquals(List.of("held", "a"), app.lines("start"));
        assertEquals(List.of(), app.lines("canceled"));
        assertEquals(1, wire.requests("XNACK").size());
        assertEquals(0, consumers());
        wire.requests("XREADGROUP").forEach(read -> assertFinds(" >$", read));
    }

    @Test
    void aFinishedJobDoesNotRunAgainAfterAnOutage() {
        work("timeout=1000", "concurrency=2");
        running("a", "wait");
        wire.always("", node -> null);
        app.tell("a", "return");
        app.awaitState("WAITING");
        awaitEquals(1, () -> ((List<?>) redis("XPENDING", queue, "workers IDLE 2500 - + 1")).size());
        wire.heal();
        running("b", "return");
        awaitPending();
        app.awaitState("RUNNING");
        assertEquals(List.of("a", "b"), app.lines("start"));
        assertEquals(1, app.logged("waits for the cluster"));
    }

    @Test
    void aFailureThatRunsLateDoesNotHitTheNextAttempt() {
        work("", "");
        final Wire.Gate silence = new Wire.Gate();
        final Wire.Gate ran = new Wire.Gate();
        wire.once("XNACK", node -> silence.pass("") + ran.pass(node.call()));
        running("a", "wait");
        app.tell("a", "retry:0");
        app.await("start a", 2);
        final List<String> before = pending();
        silence.open();
        ran.awaitReached();
        assertEquals(before, pending());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRepeatedFailureDoesNotUseTheNextAttempt(final boolean isSilent) {
        work("", "concurrency=2");
        final Wire.Gate delivery = new Wire.Gate();
        running("a", "attempt,wait");
        wire.onDelivery(node -> {
            delivery.open();
            // The worker must hear of the broken connection first.
            Thread.sleep(300);
            return node.call();
        });
        wire.awaitMore("XREADGROUP", 1);
        wire.once("XNACK", node -> {
            node.call();
            return delivery.pass(isSilent ? "" : null);
        });
        app.tell("a", "retry:0");
        assertEquals(List.of("1", "2"), app.await("attempt a", 2));
    }
}
