package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import io.quorumlog.client.streams.MessageId;
import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What the CLI does with a job's failed attempts, with its predecessors, and with the limit on dead letters. */
@Tag("slow")
final class QueueHistoryIT {
    private static final String TIME = "\\d{4}-[-\\dT:.]+Z";

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(1, cluster -> {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
    });

    private final TrackedQueue queue = new TrackedQueue(CLUSTER.get());

    @BeforeEach
    void createQueue() {
        queue.call("FLUSHALL");
        queue.create();
    }

    @AfterEach
    void close() {
        queue.close();
    }

    private static ToolRun run(final String... lines) throws IOException {
        return ToolRun.client(CLUSTER.get(), String.join("\n", lines) + "\n");
    }

    /** The error column of each line that the commands print. */
    private static List<String> errors(final String... lines) throws IOException {
        final ToolRun run = run(lines);
        run.expect(0, "");
        return run.output().lines().map(line -> line.split("\t", -1)[5]).toList();
    }

    @Test
    void attemptsOfAPlainJobHaveTheirStacksWithoutControlCharacters() throws IOException {
        queue.call("XGROUP POLICY q workers REDELIVER 1 MAXDELIVER 3 DEADLETTER q:dead");
        queue.call("XADD q 1 f v");
        queue.take();
        queue.call("XREADGROUP GROUP workers w\u001b[2J BLOCK 30000 STREAMS q >");
        queue.call("XNACK q workers FATAL IDS 1 1 REASON full\u0007 STACK Error\n\tat\u001b]0;x\u009b ATTEMPTS 2");

        final String lines = run("queue failures q --id 1-0").output().replaceAll(TIME + "|\\d+(?=\tw)", "#");
        assertEquals("""
                #\t1\ttimed-out\t#\tw\t-\t-
                #\t2\tfailed\t#\tw\\x1b[2J\tfull\\x07\tError\\n\\tat\\x1b]0;x\\x9b
                """, lines);
        final ToolRun json = run("queue failures q --id 1-0 --json");
        json.expect(0, "{\"attempt\":2,\"max_attempts\":2,\"worker\":\"w\\u001B[2J\",\"started_ms\":");
        json.expect(0, "\"timed_out\":true}");
    }

    @Test
    void trackedJobIsNamedByItsKeyItsIdOrItsMessage() throws IOException {
        final String dead = queue.add("d", "dead");
        final String done = queue.add("r", "retrying");
        queue.call("XJOBRETRY q " + done);
        queue.call("XJOBDONE q workers " + queue.take());

        assertEquals(
                List.of("poison", "poison", "poison", "busy", "busy"),
                errors(
                        "queue failures q --key d",
                        "queue failures q --id " + dead,
                        "queue failures q --state dead --id " + queue.get(dead).messageId(),
                        "queue failures q --id " + done,
                        "queue failures q --state done --id " + queue.get(done).messageId()));
        final String outcome = run("queue jobs q --key r").output();
        assertFalse(outcome.matches("(?s).*job-(worker|started|message).*"), outcome);
        run("queue failures q --key unknown").expect(0, "no failed attempt is recorded");
    }

    @Test
    void idOfTwoJobsNeedsAState() throws IOException {
        queue.call("XADD q 1 f v");
        queue.failNext();
        final MessageId letter =
                MessageId.parse(run("queue jobs q --state dead").output().split("\t", -1)[1]);
        assertEquals(List.of("poison"), errors("queue failures q --id " + letter));

        queue.call("XADD q " + letter + " f v");
        queue.call("XNACK q workers FAIL IDS 1 " + queue.take() + " REASON busy");
        run("queue failures q --id " + letter).expect(1, "add --state");
        assertEquals(
                List.of("poison", "busy"),
                errors(
                        "queue failures q --state dead --id " + letter,
                        "queue failures q --state retrying --id " + letter));
    }

    @Test
    void optionsThatDoNotFitAreRefused() throws IOException {
        ToolRun.client(CLUSTER.get(), "", "queue", "failures", "q", "--id", "1-0", "--by-reason")
                .expect(2, "all jobs");
        ToolRun.client(CLUSTER.get(), "", "queue", "failures", "q", "--state", "dead")
                .expect(2, "add --id");
        ToolRun.client(CLUSTER.get(), "", "queue", "create", "q", "--keep-dead", "all")
                .expect(2, "not 'all'");
    }

    /** Adds a job that waits for its retry, and a successor. */
    private String addPredecessor(final String key, final String options) {
        final String job = queue.add(key, "retrying");
        queue.call("XJOBADD q " + key + " UNTIL STARTED " + options + "FIELDS");
        return job;
    }

    @Test
    void cancelByKeyReachesThePredecessorButCancelByIdDoesNot() throws IOException {
        final String moved = addPredecessor("moved", "AT +1h ");
        final String named = addPredecessor("named", "AT +1h ");
        final String beforeDone = addPredecessor("done", "");
        queue.call("XJOBDONE q workers " + queue.take());
        final String beforeRunning = addPredecessor("running", "");
        queue.take();

        final ToolRun run = run(
                "queue cancel q --key moved",
                "queue cancel q --id " + queue.get("key:named").serial() + ":named",
                "queue cancel q --key done",
                "queue cancel q --key running");
        run.expect(0, "its latest one is running");
        assertEquals(4, run.output().lines().filter("canceled"::equals).count());
        assertEquals(
                List.of("canceled", "retrying", "canceled", "canceled", "running"),
                queue.states(List.of(moved, named, beforeDone, beforeRunning, "key:running")));
        run("queue cancel q --key done").expect(1, "no such scheduled job");
    }

    @Test
    void keepDeadBoundsTheLetters() throws IOException {
        run("queue create q --keep-dead 1 --on-dead").expect(0, "XCFGSET q:dead KEEPLAST 1");
        run("queue create q --keep-dead 1 --on-dead").expect(0, "has these settings already");
        run("queue list --json").expect(0, "\"keep_dead\":1");
        queue.add("a", "dead");
        queue.add("b", "dead");
        queue.call("XACK q:dead on-dead:workers " + queue.takeLetter());
        ProcessCluster.untilTrue("a trim", () -> queue.length("q:dead") == 1);
        run("queue jobs q --key a").expect(0, "only the newest 1 dead letters are kept");

        run("queue create q --keep-dead off").expect(0, "XCFGSET q:dead KEEPLAST OFF");
        assertFalse(run("queue list --json").output().contains("keep_dead"));
    }
}
