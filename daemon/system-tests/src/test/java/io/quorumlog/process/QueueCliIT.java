package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.streams.QueueActions;
import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The CLI's commands for queues, and its warnings of slips. */
@Tag("slow")
final class QueueCliIT {
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @BeforeEach
    void start() {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
    }

    private ToolRun run(final String... lines) throws IOException {
        return ToolRun.client(cluster, String.join("\n", lines) + "\n");
    }

    private Object call(final String command) {
        try (RespClient client = cluster.client(1)) {
            return client.call((Object[]) command.split(" "));
        }
    }

    @Test
    void queueIsCreatedChangedListedAndPurged() throws IOException {
        assertEquals(
                new ToolRun(0, """
                        XGROUP CREATE "e mails" mailer 0 MKSTREAM
                        XGROUP POLICY "e mails" mailer REDELIVER 30000 BACKOFF 600000 MAXDELIVER 5 DEADLETTER "e mails:dead"
                        XCFGSET "e mails" TRIMACKED 0
                        """), ToolRun.client(cluster, "", "queue", "create", "e mails", "--group", "mailer"));
        run("queue create q --delay-stream q:later --attempts 2", "queue create q --delay-stream q:later")
                .expect(0, "has these settings already");
        assertEquals(
                "XGROUP POLICY q workers REDELIVER 3600000 BACKOFF 3600000 MAXDELIVER 2 DEADLETTER q:dead\n",
                run("queue create q --timeout 1h").output());

        IntStream.rangeClosed(1, 5).forEach(id -> call("XADD q " + id + " f v"));
        call("XREADGROUP GROUP workers c COUNT 3 STREAMS q >");
        run(
                        "xadd q:later * at +1h",
                        "xnack q workers fail ids 1 1 delay 2h",
                        "xnack q workers fatal ids 1 2 reason \"no mailbox\"",
                        "queue pause q",
                        "queue list")
                .expect(0, "e mails\tmailer\t0\t0\t0\t0\t0\tactive\nq\tworkers\t2\t1\t1\t1\t1\tpaused\n");
        run("queue purge q").expect(1, "to drop the 2 ready and 1 retrying jobs");
        run("queue purge q --yes", "queue resume q", "queue list q --json")
                .expect(0, "\"ready\":0,\"in_flight\":1,\"retrying\":0,\"delayed\":1,\"dead\":1,\"paused\":false");
        run("queue create q").expect(0, "has these settings already");
    }

    @Test
    void existingStreamKeepsItsMessagesAndARefusalChangesNothing() throws IOException {
        call("XADD old 1 f v");
        final ToolRun created = run("queue create old");
        created.expect(0, "keeps finished jobs");
        assertFalse(created.output().contains("TRIMACKED"), created.output());
        run("queue create old --trim-acked --group second").expect(0, "xcfgset old trimacked off maxage 7d");
        run("queue pause old").expect(1, "has 2 groups, so name one");
        run("queue create old").expect(1, "has 2 consumer groups");
        run("queue create new --delay-stream old").expect(1, "'old'");
        assertEquals(0L, call("EXISTS new new:dead"));
    }

    @Test
    void everyPartOfAQueueIsListed() throws IOException {
        final String policy = "--timeout 7s --backoff 9s --max-in-flight 3 --strict-order on --order-by k";
        run("queue create q --on-dead --tracked --rate 2/h --keep-ended 4 " + policy, "queue pause q")
                .expect(0, "XGROUP POLICY q:dead on-dead:workers REDELIVER 7000 BACKOFF 600000\n");
        call("XADD q:dead 1 f v");

        final ToolRun list = run("queue list --json");
        list.expect(0, "\"paused\":true,\"outcomes\":\"q:outcomes\",\"rate\":2,");
        list.expect(0, "\"on_dead\":{\"ready\":1,");
        run("xcfgset q:dead trimacked 9").expect(0, "xcfgset q:dead trimacked off");
    }

    @Test
    void requeueWritesOnlyWhereItsDeadLettersBelong() throws IOException {
        run(
                        "queue create pay --group billing",
                        "queue create pay --group mail",
                        "queue create pay:retry --group billing")
                .expect(0, "");
        final Object id = call("XADD pay * f v");
        for (final String group : List.of("billing", "mail")) {
            call("XREADGROUP GROUP " + group + " c STREAMS pay >");
            call("XNACK pay " + group + " FATAL IDS 1 " + id + " REASON declined");
        }
        ProcessCluster.untilTrue(
                "the original to be trimmed", () -> call("XLEN pay").equals(0L));
        run("queue list pay").expect(0, "pay\tbilling\t0\t0\t0\t0\t1\tactive");

        call("XADD restored:dead 1 f v dead-letter-stream pay:retry dead-letter-id " + id
                + " dead-letter-group billing dead-letter-deliveries 1");
        run("requeue restored:dead").expect(1, "whose policy has no dead letters in this stream");
        run("requeue pay:dead").expect(1, "use requeue --to with a retry stream");
        run("requeue pay:dead --to pay:retry").expect(1, "from the groups 'billing' and 'mail'");
        run("requeue --to missing pay:dead --group billing").expect(1, "--to needs another stream that exists");
        assertEquals(List.of(0L, 0L, 2L), List.of(call("XLEN pay"), call("XLEN pay:retry"), call("XLEN pay:dead")));

        run("requeue pay:dead --to pay:retry --group billing").expect(0, "requeuing to stream 'pay:retry'");
        assertTrue(run("xrange pay:retry").output().matches("\\d+-0\tf\tv\n"));
        assertEquals(List.of(0L, 1L), List.of(call("XLEN pay"), call("XLEN pay:dead")));
    }

    @Test
    void deadLettersWithTheSameIdsShareATargetAndKeepTheirOwners() throws IOException {
        run(
                        "queue create jobs --attempts 1",
                        "xgroup create eu:jobs workers 0 mkstream",
                        "xgroup policy jobs workers redeliver 1m maxdeliver 1 deadletter eu:dead",
                        "xgroup policy eu:jobs workers redeliver 1m maxdeliver 1 deadletter eu:dead")
                .expect(0, "");
        for (final String dead : List.of("eu:dead", "other:dead")) {
            call(
                    "XADD " + dead + " 1 from " + dead
                            + " dead-letter-stream jobs dead-letter-id 1700000000000-0 dead-letter-group workers dead-letter-deliveries 1");
        }
        run("queue list").expect(0, "eu:jobs\tworkers\t0\t0\t0\t0\t0\tactive\njobs\tworkers\t0\t0\t0\t0\t1\tactive");
        run("requeue eu:dead --to eu:jobs", "requeue other:dead --to eu:jobs").expect(0, "");
        assertEquals(2L, call("XLEN eu:jobs"));
    }

    @Test
    void purgeKeepsWhatAWorkerReceivesAndWhatIsAboutToBeADeadLetter() throws IOException {
        run(
                        "queue create q --order-by k --attempts 9",
                        "xadd q 1 k last",
                        "xreadgroup group workers c streams q >",
                        "queue pause q",
                        "xclaim q workers c 0 1 idle 3600000 retrycount 9",
                        "queue purge q --yes",
                        "queue list")
                .expect(0, "q\tworkers\t0\t0\t0\t0\t1\tpaused");
        call("XGROUP RESUME q workers");
        ProcessCluster.untilTrue("the dead letter", () -> call("XLEN q:dead").equals(1L));

        try (RespClient worker = cluster.client(1);
                QuorumLogClient operator = QuorumLogClient.builder()
                        .servers(cluster.servers())
                        .timeout(ProcessCluster.PATIENCE)
                        .build()) {
            final String[] ids =
                    IntStream.range(2, 302).mapToObj(Integer::toString).toArray(String[]::new);
            Arrays.stream(ids).forEach(id -> worker.call("XADD", "q", id, "k", id));
            worker.call("XREADGROUP", "GROUP", "workers", "c", "STREAMS", "q", ">");
            call("XNACK q workers SILENT IDS 300 " + String.join(" ", ids));
            final CompletableFuture<Void> purge = CompletableFuture.runAsync(new QueueActions(
                    operator, "q".getBytes(StandardCharsets.UTF_8), "workers".getBytes(StandardCharsets.UTF_8))::purge);
            long received = 0;
            while (!purge.isDone()) {
                received += worker.call("XREADGROUP", "GROUP", "workers", "c", "COUNT", 1, "STREAMS", "q", ">")
                                instanceof List
                        ? 1
                        : 0;
            }
            purge.join();
            assertEquals(received, ((List<?>) call("XPENDING q workers")).get(0));
        }
    }

    @Test
    void slipsAreWarnedOfAndScriptsKeepWorking() throws IOException {
        final ToolRun script = run(
                "queue create jobs",
                "xgroup policy jobs workers redeliver 1m",
                "xadd jobs * task resize --delay 30s",
                "xcfgset jobs maxage 7",
                "xrange missing");
        for (final String warning : List.of(
                "removes BACKOFF 600000, MAXDELIVER 5, DEADLETTER jobs:dead",
                "xadd has no option --delay",
                "7 means 7 ms",
                "no stream 'missing'")) {
            script.expect(0, warning);
        }
        assertEquals(
                "OK\nOK\n",
                run(
                                "xgroup policy jobs workers redeliver 500ms maxpending 7",
                                "xcfgset jobs maxage 7000",
                                "xrange jobs 0 1")
                        .output());
        for (final List<String> slip : List.of(
                List.of("redrive jobs:dead", "'requeue'"),
                List.of("queues", "'queue list'"),
                List.of("tail jobs", "use xtail"),
                List.of("read jobs", "use xrange"),
                List.of("trim jobs 100", "use xtrim"))) {
            ToolRun.client(cluster, "", slip.get(0).split(" ")).expect(1, slip.get(1));
        }
    }

    @Test
    void rateAndBackoffAreSetShownAndRemoved() throws IOException {
        final ToolRun created = run(
                "queue create q --rate 2/h --backoff 6h",
                "queue create q --rate 2/60m",
                "xadd q 1 f v",
                "xadd q 2 f v",
                "xadd q 3 f v",
                "xreadgroup group workers c streams q >",
                "xack q workers 1 2",
                "queue create q --attempts 20",
                "queue list",
                "queue list --json",
                "waiting",
                "queue pause q",
                "queue purge q --yes");
        for (final String text : List.of(
                "XGROUP RATE q workers 2 3600000\n",
                "has these settings already",
                "BACKOFF 21600000 MAXDELIVER 20",
                "q\tworkers\t1\t0\t0\t0\t0\tactive\n",
                "\"rate\":2,\"rate_ms\":3600000",
                "rate\t1\t2\t3600000\t",
                "still paused")) {
            created.expect(0, text);
        }
        assertEquals(new ToolRun(0, "XGROUP RATE q workers OFF\n"), run("queue create q --rate off"));
        run("queue create empty", "requeue empty").expect(0, "run requeue empty:dead");
        run("xadd q 4 f v", "requeue q").expect(1, "run requeue q:dead");
        ToolRun.client(cluster, "", "queue", "retry", "q").expect(1, "run requeue STREAM:dead");
        ToolRun.client(cluster, "", "queue", "delete", "q").expect(1, "del STREAM STREAM:dead");
        ToolRun.client(cluster, "", "queue", "create", "q", "--retries", "3").expect(2, "use --attempts");
    }
}
