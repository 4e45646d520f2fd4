package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;

import io.quorumlog.process.RespClient;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What each library sends for tracked jobs, and what it does if a reply is late or lost. */
@Tag("slow")
final class TrackedRulesIT extends WiredScenarios {
    private static final int WAITERS = 1000;
    private static final String PAYLOAD = "the-payload";

    @Test
    void aThousandWaitersShareAConnectionAndDelayNothingUntilTheClientCloses() {
        declare("tracked=yes");
        submitLater(numbers(WAITERS));
        final AtomicBoolean sawPayload = detectPayloadInPolls();
        app.call("watch", queue, String.join(" ", numbers(WAITERS)));
        // A waiter asks by ID from its second poll on.
        awaitEquals((long) WAITERS, this::polledIds);
        assertEquals(1, wire.connectionsWith("XJOBGET"));
        assertFalse(sawPayload.get());

        final Wire.Gate gate = withhold("XJOBGET");
        gate.awaitReached();
        sendAndRenew();
        gate.open();
        wire.awaitMore("XJOBGET", 2);
        // A library may end any request with STATUS, to learn of new members.
        wire.queuedAfter("XJOBGET").forEach(queued -> assertEquals("*1\r\n$6\r\nSTATUS\r\n", queued));

        withhold("XJOBGET").awaitReached();
        assertEquals(List.of(), app.lines("waited"));
        app.call("disconnect");
        app.await("waited", WAITERS).forEach(end -> assertFinds("^\\d+ kind=CLOSED", end));
        assertEquals(0, app.exit());
    }

    private void submitLater(final List<String> keys) {
        try (RespClient client = cluster().client(1)) {
            keys.forEach(key -> client.send("XJOBADD", queue, key, "AT", "+1h", "FIELDS", "data", PAYLOAD));
            keys.forEach(key -> assertInstanceOf(List.class, client.receive()));
        }
    }

    private AtomicBoolean detectPayloadInPolls() {
        final AtomicBoolean sawPayload = new AtomicBoolean();
        wire.always("XJOBGET", node -> {
            final String reply = node.call();
            sawPayload.compareAndSet(false, reply.contains(PAYLOAD));
            return reply;
        });
        return sawPayload;
    }

    private long polledIds() {
        return wire.requests("XJOBGET").stream()
                .flatMap(request -> Stream.of(request.split(" ", -1)))
                .distinct()
                .filter(word -> word.matches("\\d+:.+"))
                .count();
    }

    private void sendAndRenew() {
        app.call("burst", queue, 20);
        app.call("submit", queue, "extra");
        app.call("declare", other, "timeout=900");
        app.call("send", other, "n=renewed do=wait");
        app.call("start", other);
        wire.awaitMore("XCLAIM", 2);
        app.call("stop");
        app.tell("renewed", "return");
    }

    private Wire.Gate withhold(final String command) {
        final Wire.Gate gate = new Wire.Gate();
        wire.always(command, node -> gate.pass(node.call()));
        return gate;
    }

    @Test
    void aWaitTimesOutOnASilentNodeAndAnotherKeepsToItsJob() {
        declare("tracked=yes");
        submit("a", "return");
        app.call("watch", queue, "a");
        awaitEquals(1L, this::polledIds);
        final Wire.Gate gate = withhold("XJOBGET");
        gate.awaitReached();
        assertEquals("timeout -", app.call("wait", queue, "a", 1));

        redis("XJOBCANCEL", queue, "key:a");
        submit("a", "result:successor");
        app.call("start", queue);
        awaitEquals("done", () -> state("a"));
        gate.open();
        assertEquals("not-done canceled", app.await("waited a"));
    }

    @Test
    void aSubmissionWhoseReplyIsLostHasOneEffect() {
        declare("tracked=yes");
        // Once the key is free, uniqueness would not stop a second job.
        loseReplyAfter("XJOBADD", "XJOBCANCEL", queue, "key:a");
        final String reply = app.call("submit", queue, "a");
        assertEquals("added " + values(outcomes, "job-serial").get(0) + ":a", reply);
        assertEquals("canceled", state("a"));

        final String serial = submit("b", "return");
        loseReplyAfter("XJOBADD", "XJOBADD", queue, "b REPLACE FIELDS n newer");
        assertEquals("joined " + serial + ":b", app.call("replace", queue, "b n=older"));

        loseReplyAfter("EXEC", "XJOBCANCEL", queue, "key:d");
        assertFinds("^added (\\d+:c) added \\d+:d joined \\1 added \\d+:e$", app.call("submitAll", queue, "c,d,c,e"));
        assertEquals(List.of("newer", "c", "e"), values(queue, "n"));
    }

    @Test
    void aLostReplyCancelsNoSuccessorAndRequeuesOnceAndKeepsTheResult() {
        declare("tracked=yes");
        submit("a", "return");
        loseReplyAfter("XJOBCANCEL", "XJOBADD", queue, "a AT +1h FIELDS n a do result:kept");
        assertEquals("UNKNOWN", app.call("cancelJob", queue, "a"));
        assertEquals("scheduled", state("a"));

        wire.once("XJOBRETRY", Wire.LOSE_REPLY);
        assertEquals("UNKNOWN", app.call("retryJob", queue, "a"));
        assertEquals(1, wire.requests("XJOBRETRY").size());

        wire.once("XJOBDONE", node -> {
            wire.once("XJOBDONE", Wire.LOSE_REPLY);
            return null;
        });
        app.call("start", queue);
        assertEquals("kept", app.call("wait", queue, "a", HOUR));
        app.call("close");
        assertEquals(List.of("a"), app.lines("start"));
        assertEquals(List.of("canceled", "done"), values(outcomes, "job-state"));
    }

    /** The next such request runs, then another client's command does, and then the connection breaks. */
    private void loseReplyAfter(final String request, final Object... command) {
        wire.once(request, node -> {
            node.call();
            redis(command);
            return null;
        });
    }

    @Test
    void cancelingARunningJobCancelsItsHandlerAndRefusesWhatThatStillDoes() {
        work("tracked=yes timeout=3000", "");
        app.call("declare", other);
        submit("a", "deaf");
        app.await("start a");
        app.call("watch", queue, "a");
        app.fails("(?i)cancel.*running", "cancelJob", queue, "a");
        assertEquals("NOT_FOUND", app.call("cancel", queue, "a"));
        assertEquals(0, app.logged("is canceled, because"));

        assertEquals("CANCELED", app.call("cancelJob", queue, "a running"));
        awaitEquals(1L, () -> app.logged("is canceled, because"));
        assertEquals("not-done canceled", app.await("waited a"));
        app.tell("a", "result:late,follow:" + other);
        app.call("close");
        assertEquals(List.of("canceled"), values(outcomes, "job-state"));
        assertEquals(List.of(), values(other, "n"));
    }

    /** A node drops a result of up to 64 KiB by itself, so the wire enlarges this one until the node refuses the request. */
    @Test
    void aRefusedResultIsDroppedWithAWarningAlsoBesideFollowUps() {
        work("tracked=yes attempts=1", "");
        app.call("declare", other);
        wire.replaceWord("{\"account\":\"large\"}", "x".repeat(2 << 20));
        submit("alone", "result:large");
        submit("chained", "result:large,follow:" + other);
        submit("small", "result:kept");
        app.fails("dropped", "wait", queue, "alone", HOUR);
        app.fails("dropped", "wait", queue, "chained", HOUR);
        assertEquals("kept", app.call("wait", queue, "small", HOUR));
        app.call("close");
        assertEquals(List.of("done", "done", "done"), values(outcomes, "job-state"));
        assertEquals(List.of("chained"), values(other, "n"));
        assertEquals(2, app.logged("is dropped"));
    }

    @Test
    void aCopyOfARunningJobRunsBesideItAndChangesNothing() {
        work("tracked=yes", "concurrency=2");
        final String serial = submit("a", "wait");
        app.await("start a");
        redis("XADD", queue, "* job-serial", serial, "job-key a n copy do progress:copied,result:copied");
        redis("XADD", queue, "* job-serial", serial, "n forwarded do show,result:forwarded");
        assertFinds("copy DONE.*forwarded DONE", app.await("result", 2));
        assertEquals("do,job-serial,n - 0", app.await("show"));
        awaitEquals(1, () -> pending().size());
        assertEquals("-", app.call("progress", queue, "a"));

        app.tell("a", "result:own");
        assertEquals("own", app.call("wait", queue, "a", HOUR));
        assertEquals(1L, redis("XLEN", outcomes));
    }

    @Test
    void anUntrackedQueueNamesTheRemedyWhichWorksAtOnceAndEndsNoOtherWait() {
        app.call("declare", other, "tracked=yes");
        app.call("submit", other, "b do=result:other");
        app.call("watch", other, "b");
        declare("");
        final String remedy = "kind=MISSING.*queue create " + queue + " --tracked";
        for (final String call : List.of("submit", "submitAll", "status", "cancelJob", "retryJob")) {
            app.fails(remedy, call, queue, "a");
        }
        app.fails(remedy, "wait", queue, "a", HOUR);
        app.fails(remedy, "list", queue, "dead");
        app.fails(remedy, "cancelAll", queue, "dead");
        assertEquals(0L, redis("XLEN", queue));
        assertEquals("NOT_FOUND", app.call("cancel", queue, "a"));

        track();
        app.call("submitLater", queue, "a");
        assertEquals("CANCELED", app.call("cancel", queue, "a"));
        assertEquals("canceled", state("a"));
        app.call("start", other);
        assertEquals("other", app.await("waited b"));
    }
}
