package io.quorumlog.libraries;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.Version;
import java.time.Instant;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Declaring queues, and sending, scheduling and canceling jobs. */
@Tag("slow")
final class ProducerRulesIT extends WiredScenarios {
    private final long later = System.currentTimeMillis() + HOUR;

    private List<String> producers() {
        return wire.requests("XADD").stream()
                .map(request -> request.replaceAll(".* IDMP (\\S+) .*", "$1"))
                .distinct()
                .toList();
    }

    private boolean hasTwoSends() {
        return Set.copyOf(wire.requests("XADD")).size() > 1;
    }

    private String settings(final String name) {
        return List.of(
                        redis("XINFO CONFIG", name),
                        redis("XINFO CONFIG", name, "workers"),
                        redis("XINFO CONFIG", name + ":scheduled"))
                .toString()
                .replace(name, "Q");
    }

    @Test
    void declaresWhatTheCliCreates() throws Exception {
        assertEquals(
                0,
                Version.TODAY
                        .script(
                                "client",
                                List.of("--servers", cluster().servers(), "queue", "create", other, "--scheduled"))
                        .start()
                        .waitFor());
        app.call("declare", queue);
        assertEquals(settings(other), settings(queue));
    }

    @Test
    void declareKeepsWhatAnotherProcessHasJustCreated() {
        final Driver first = rival();
        wire.once("MULTI", node -> {
            first.call("declare", queue, "timeout=7000 backoff=9000 attempts=3 maxInFlight=4 orderBy=user rate=10");
            return node.call();
        });
        declare("attempts=3");
        List.of("redeliver, 7000", "backoff, 9000", "maxdeliver, 3", "maxpending, 4", "orderby, user")
                .forEach(setting -> assertFinds(setting, settings(queue)));
        assertFinds("rate, 10, rate-ms, 1000", redis("XINFO WAITING", queue, "workers FULL"));
        assertEquals(1, app.logged("redeliver=7000"));
        assertEquals(0, app.logged("maxdeliver"));
    }

    @Test
    void aLateOrderHoldsBackTheLaterJobsOfItsValue() {
        declare("");
        work("orderBy=user", "concurrency=3");
        app.call("send", queue, "n=deposit user=ada do=wait");
        app.call("send", queue, "n=withdrawal user=ada");
        app.call("send", queue, "n=other user=bob");
        app.await("result other DONE");
        app.await("start deposit");
        assertEquals(List.of("deposit", "other"), sorted(app.lines("start")));
        app.tell("deposit", "return");
        app.await("result withdrawal DONE");

        app.fails("kind=OTHER.*CONFLICT", "declare", queue, "orderBy=account");
        assertFinds("orderby, user", settings(queue));
    }

    @Test
    void aLateRateIsAddedAndAnotherNumberIsKept() {
        declare("");
        declare("rate=10");
        declare("rate=20");
        assertFinds("rate, 10, rate-ms, 1000", redis("XINFO WAITING", queue, "workers FULL"));
        assertEquals(1, app.logged("keeps rate=10, although it is declared with 20"));
    }

    @Test
    void aPolicyOfTenAttemptsGetsThemUnlessItsClientHasDeclaredFewer() {
        work("", "retry=10:1");
        add("a", "throw");
        awaitEquals(List.of("10"), () -> values(dead, "dead-letter-deliveries"));
        assertEquals(0, app.logged("allows only"));

        app.call("declare", other, "attempts=3");
        app.call("start", other, "retry=10:1");
        assertFinds("maxdeliver, 3,", settings(other));
        assertEquals(1, app.logged("allows only 3"));
    }

    @Test
    void declareRespectsExistingStreamsAndGroups() {
        redis("XGROUP CREATE", queue, "mine 0 MKSTREAM");
        final Object before = redis("XINFO CONFIG", queue);
        declare("");
        app.fails("REDELIVER and DEADLETTER.*queue create.*mine", "start", queue);
        declare("group=second");
        app.fails("2 consumer groups", "start", queue);
        assertEquals(before, redis("XINFO CONFIG", queue));

        redis("XADD", other + ":scheduled * a b");
        app.fails("another purpose", "declare", other);
        assertEquals(0L, redis("EXISTS", other));
    }

    @Test
    void errorsNameTheRemedyAndCreateNothing() {
        app.fails("uncertain=0.*queue create", "send", queue, "n=a");
        app.fails("kind=MISSING.*queue create", "start", queue);
        assertEquals(0L, redis("EXISTS", queue));
        add("a", "return");
        app.call("send", queue, "n=b");
        app.fails("--scheduled", "sendIn", queue, 1, "n=c");
        redis("DEL", queue);
        app.fails("uncertain=0.*queue create", "sendAll", queue, 3, 0);
        assertEquals(0L, redis("EXISTS", queue, scheduled));
    }

    @Test
    void convertsOrRefusesValues() {
        declare("");
        app.fails("thing", "sendObject", queue);
        app.fails("reserved", "send", queue, "job-at=1");
        app.fails("reserved", "send", queue, "job-key=1");
        app.call("sendValues", queue);
        assertEquals(List.of("17"), values(queue, "number"));
        assertEquals(List.of("true"), values(queue, "flag"));
    }

    @Test
    void addsOnceIfAReplyIsLostOrARequestRunsLate() {
        declare("");
        wire.once("XADD", Wire.LOSE_REPLY);
        app.call("send", queue, "n=lost");
        final Wire.Gate silence = new Wire.Gate();
        final Wire.Gate ran = new Wire.Gate();
        wire.once("XADD", node -> silence.pass("") + ran.pass(node.call()));
        app.call("send", queue, "n=late");
        // Under the same name, these would make the stream forget the ID.
        app.call("sendAll", queue, 150, 0);
        silence.open();
        ran.awaitReached();
        assertEquals(152L, redis("XLEN", queue));
    }

    @Test
    void aProducerNameServesOneCallAtATimeAndIsReused() {
        declare("");
        wire.always("XADD", node -> {
            // JavaScript's second send is on the same connection, so a withheld reply would hide it.
            if (language == Language.JAVASCRIPT && !hasTwoSends()) {
                return "-TRYAGAIN not alone\r\n";
            }
            ProcessCluster.untilTrue("a second send in flight", this::hasTwoSends);
            return node.call();
        });
        app.call("sendTogether", queue);
        assertEquals(2, producers().size());
        numbers(10).forEach(n -> app.call("send", queue, "n=" + n));
        assertEquals(2, producers().size());
        assertEquals(12L, redis("XLEN", queue));
    }

    @Test
    void stopsRetryingBeforeTheStreamForgets() {
        declare("");
        redis("XCFGSET", queue, "IDMP-DURATION 1");
        wire.always("XADD", Wire.LOSE_REPLY);
        app.fails("uncertain=1", "send", queue, "n=a");
        assertEquals(1L, redis("XLEN", queue));
    }

    @Test
    void aFailureSaysWhatWasAdded() {
        declare("");
        wire.once("XADD", node -> "-OOM the table is full\r\n");
        app.call("send", queue, "n=a");
        app.call("connect", 2000);
        wire.always("XADD", node -> "-OOM the table is full\r\n");
        app.fails("added=0 uncertain=0 kind=FULL.*the table is full", "send", queue, "n=b");
        wire.heal();
        wire.always("EXEC", node -> wire.requests("EXEC").size() <= 2 ? node.call() : Wire.LOSE_REPLY.reply(node));
        app.fails("added=100 uncertain=100", "sendAll", queue, 250, 0);
        assertEquals(201L, redis("XLEN", queue));
    }

    @Test
    void sendsManyInOrderAndInBoundedTransactions() {
        declare("");
        redis("XCFGSET", queue, "IDMP-MAXSIZE 10");
        wire.once("EXEC", Wire.LOSE_REPLY);
        app.call("sendAll", queue, 35, 0);
        assertEquals(numbers(35), values(queue, "n"));
        final int before = wire.requests("EXEC").size();
        app.call("sendAll", queue, 6, 100_000);
        app.call("sendAll", queue, 2, 300_000);
        assertEquals(before + 3, wire.requests("EXEC").size());
        assertEquals(43L, redis("XLEN", queue));
    }

    @Test
    void deduplicatesAcrossProcesses() {
        declare("");
        final String id = app.call("sendOnce", queue, "order-1 n=a");
        app.call("sendAll", queue, 150, 0);
        assertEquals(id, rival().call("sendOnce", queue, "order-1 n=b"));
        app.call("sendOnce", queue, "order-2 n=c");
        assertEquals(152L, redis("XLEN", queue));
    }

    @Test
    void aReminderIsCanceledSentAgainAndMoved() {
        work("", "");
        app.call("schedule", queue, "k", later, "n=old");
        assertEquals("CANCELED", app.call("cancel", queue, "k"));
        assertEquals("NOT_FOUND", app.call("cancel", queue, "k"));
        app.call("schedule", queue, "k", later, "n=old");
        wire.once("XCANCEL", Wire.LOSE_REPLY);
        assertEquals("UNKNOWN", app.call("cancel", queue, "k"));
        app.call("schedule", queue, "k", later, "n=old");
        assertEquals("k@" + later, app.call("scheduled", queue));
        app.call("schedule", queue, "k", later - HOUR, "n=moved do=show");
        assertEquals("do,n k " + (later - HOUR), app.await("show"));
        app.call("sendIn", queue, HOUR, "n=distant");
        app.call("sendIn", queue, -5, "n=now");
        assertEquals(List.of("moved", "now"), app.await("start", 2));
        assertFinds("^-@\\d+$", app.call("scheduled", queue));
    }

    @Test
    void registeringARecurringJobAgainIsHarmless() {
        declare("");
        ProcessCluster.untilTrue("three runs", () -> {
            app.call("everyRun", queue, "tick 1000");
            return (Long) redis("XLEN", queue) >= 3;
        });
        assertEquals("CANCELED", app.call("cancel", queue, "tick"));
        final List<String> times = values(queue, "job-at");
        assertEquals(times.stream().distinct().toList(), times);
        app.call("yearly", queue, "report Europe/Berlin");
        app.call("yearly", queue, "report Europe/Berlin");
        assertFinds(
                "07-01T07:00",
                Instant.ofEpochMilli(Long.parseLong(app.call("scheduled", queue).replace("report@", ""))));
    }

    @Test
    void byDefaultRecurringRunsDoNotPileUp() {
        declare("");
        app.call("every", queue, "tick 1000 n=tick");
        awaitEquals(true, () -> app.call("skipped", queue).matches("every 1s [1-9]\\d*"));
        assertEquals(1L, redis("XLEN", queue));
        app.call("start", queue);
        app.await("result tick DONE", 2);
        assertEquals("CANCELED", app.call("cancel", queue, "tick"));
    }

    @Test
    void aDeletedScheduleStillSchedules() {
        declare("");
        app.call("sendIn", queue, 3_600_000, "n=canceled");
        redis("DEL", scheduled);
        app.call("sendIn", queue, 100, "n=new");
        awaitEquals(List.of("new"), () -> values(queue, "n"));
        assertEquals(0L, redis("XLEN", scheduled));
    }

    @Test
    void aQueueThatItsScheduleHasCreatedAgainIsTrimmed() {
        declare("");
        final String complete = settings(queue);
        redis("DEL", queue);
        app.call("sendIn", queue, 0, "n=a");
        awaitEquals(1L, () -> redis("XLEN", queue));
        declare("");
        assertEquals(complete, settings(queue));

        redis("XCFGSET", queue, "TRIMACKED 50");
        redis("XGROUP DESTROY", queue, "workers");
        declare("");
        assertFinds("trimacked, 50", settings(queue));

        redis("XADD", other, "* n history");
        app.call("declare", other);
        app.call("declare", other, "group=second");
        assertFalse(settings(other).contains("trimacked"));
    }

    @Test
    void endedJobsAreKeptAsTheFirstDeclarationSays() {
        declare("keepEnded=2");
        declare("keepEnded=2");
        declare("");
        assertEquals(0, app.logged("although it is declared"));
        List.of("a", "b", "c").forEach(name -> app.call("send", queue, "n=" + name));
        app.call("start", queue);
        app.await("result c DONE");
        awaitEquals(List.of("b", "c"), () -> values(queue, "n"));

        declare("keepEnded=0");
        declare("keepEnded=9 group=second");
        assertFinds("trimacked, 2", settings(queue));
        assertEquals(2, app.logged("keeps trimacked=2, although"));

        redis("XADD", other, "* n history");
        app.call("declare", other, "keepEnded=0");
        assertFalse(settings(other).contains("trimacked"));
        assertEquals(1, app.logged("keeps trimacked=off, although"));
    }

    @Test
    void warnsOnceOfAMissingOrderField() {
        declare("orderBy=user");
        app.call("declare", other);
        app.call("sendIn", queue, HOUR, "user=ada");
        app.call("send", other, "n=a");
        assertEquals(0, app.logged("lacks the field"));
        for (int i = 0; i < 2; i++) {
            app.call("send", queue, "n=a");
        }
        assertEquals(1, app.logged("lacks the field 'user'"));
    }
}
