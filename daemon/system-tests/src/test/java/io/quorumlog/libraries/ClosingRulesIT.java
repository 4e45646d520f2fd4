package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;

import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Closing a worker, its client or its process. */
@Tag("slow")
final class ClosingRulesIT extends WiredScenarios {
    @Test
    void sigtermWaitsForARunningJobAndRenewsIt() {
        declare("timeout=2000");
        app.begin("run", queue);
        running("a", "wait");
        app.signal("TERM");
        assertNull(redis("XREADGROUP GROUP workers thief BLOCK 3000 STREAMS", queue, ">"));
        add("b", "return");
        app.tell("a", "return");
        app.exit();
        assertFinds("^.a DONE \\d+.$", app.lines("result"));
        assertEquals(List.of(), pending());
    }

    @Test
    void afterTheGracePeriodOnlyStoppedJobsAreGivenBack() {
        declare("");
        app.begin("run", queue, "concurrency=2 grace=200");
        running("stops", "wait");
        running("ignores", "deaf");
        final String owner = pending().get(1);
        app.signal("TERM");
        app.exit();
        assertEquals(List.of("/0", owner), pending());
        assertEquals(1, consumers());
        assertEquals(2, app.logged("is canceled, because the worker is closing"));
        assertEquals(1, app.logged("is given back without using an attempt"));
        assertEquals(1, app.logged("has not stopped"));
    }

    @Test
    void aHandlerThatOutlastsItsClientKeepsItsJobAndReportsIt() {
        app.call("declare", other, "lazy=yes");
        work("timeout=2000", "grace=0");
        running("a", "deaf");
        app.call("disconnect");
        app.fails("kind=CLOSED", "send", queue, "n=b");
        assertNull(redis("XREADGROUP GROUP workers thief BLOCK 3000 STREAMS", queue, ">"));
        redis("XGROUP DELCONSUMER", queue, "workers thief");
        app.tell("a", "attempt,follow:" + other);
        app.await("result a DONE");
        assertEquals(List.of("1"), app.lines("attempt a"));
        assertEquals(List.of("a"), values(other, "n"));
        assertEquals(List.of(), pending());
        awaitEquals(0, this::consumers);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void givesBackWhatItsLastReadDelivers(final boolean isLost) {
        final Wire.Gate gate = new Wire.Gate();
        wire.onDelivery(node -> gate.pass(isLost ? null : node.call()));
        work("", "");
        add("a", "return");
        gate.awaitReached();
        app.call("stop");
        // What has broken the read may break the next request too.
        wire.once("XPENDING", Wire.LOSE_REPLY);
        gate.open();
        app.call("close");
        assertEquals(List.of("/0"), pending());
        assertEquals(List.of(), app.lines("start"));
        assertEquals(0, consumers());
        assertEquals("STOPPED", app.call("state"));
    }

    @Test
    void closingTheClientInAFloodAcknowledgesEveryFinishedJob() {
        declare("");
        app.call("sendAll", queue, 1000, 0);
        app.call("start", queue, "concurrency=8");
        app.await("result", 20);
        assertEquals(0, app.exit());
        assertEquals(0, consumers());
        final Driver next = rival();
        next.call("start", queue, "concurrency=16");
        next.await("start", 1000 - app.lines("start").size());
        next.exit();
        assertEquals(
                numbers(1000),
                Stream.of(app, next)
                        .flatMap(each -> each.lines("start").stream())
                        .sorted(Comparator.comparing(Integer::valueOf))
                        .toList());
    }

    @Test
    void closesAlthoughTheClusterIsSilent() {
        work("", "concurrency=3 grace=100");
        running("a", "wait");
        running("b", "follow:" + queue + ",wait");
        wire.always("", node -> "");
        app.tell("b", "return");
        assertEquals(0, app.exit());
    }

    @Test
    void startsAndClosesAlthoughTheClusterWasNeverUp() {
        wire.always("", node -> null);
        app.call("start", queue, "grace=" + HOUR);
        app.awaitState("WAITING");
        assertEquals(0, app.exit());
    }

    @Test
    void aHandlerCanCloseTheClient() {
        declare("");
        add("a", "close");
        app.call("run", queue, "grace=" + HOUR);
        assertEquals(0, app.exit());
        assertEquals(1, app.lines("result a DONE").size());
        assertEquals(List.of(), pending());
    }

    @Test
    void exitingInAHandlerNeitherHangsNorLosesTheJob() {
        declare("");
        app.begin("run", queue, "grace=" + HOUR);
        running("a", "exit");
        if (language == Language.PYTHON) {
            // In a thread, sys.exit only raises an exception.
            awaitPending("/1");
        } else {
            assertEquals(7, app.exit());
            assertEquals(1, pending().size());
        }
    }

    @Test
    void aWorkerInTheBackgroundInstallsNoSignalHandler() {
        work("", "grace=" + HOUR);
        running("a", "wait");
        app.signal("TERM");
        awaitEquals(false, app.process::isAlive);
        assertEquals(List.of(), app.lines("canceled"));
    }
}
