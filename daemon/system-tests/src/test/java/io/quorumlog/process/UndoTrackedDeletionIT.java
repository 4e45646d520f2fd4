package io.quorumlog.process;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.words;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertAll;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.streams.JobRecord;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The manual's steps after a tracked queue was deleted. */
@Tag("slow")
final class UndoTrackedDeletionIT {
    private static final List<String> STATES =
            List.of("scheduled", "retrying", "dead", "done", "canceled", "running", "ready");

    /** The time of a retry is restored as a delay, which starts when the command arrives. */
    private static final double RETRY_SLACK_MS = 60_000;

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @RegisterExtension
    final ProcessCluster spare = new ProcessCluster(1).setting("join", true).setting("read-only", true);

    @SuppressWarnings("NullAway.Init") // It needs the cluster's ports.
    private TrackedQueue queue;

    @BeforeEach
    void createQueue() {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        queue = new TrackedQueue(cluster);
        queue.create();
    }

    @AfterEach
    void close() {
        queue.close();
    }

    private void backUp() throws IOException {
        ToolRun.client(cluster, "", "backup", backup()).expect(0, "000001-");
    }

    private String backup() {
        return cluster.directory().resolve("backup").toString();
    }

    private void startSpare() throws IOException {
        final List<String> arguments = new ArrayList<>(spare.arguments(1));
        arguments.addAll(List.of("--restore", backup()));
        ToolRun.run(spare, Version.TODAY.script("node", arguments), "").expect(0, "");
        spare.startAll();
    }

    private ToolRun runImport(final String state, final String... flags) throws IOException {
        final List<String> arguments = new ArrayList<>(List.of("--servers", cluster.servers(), "--timeout", "60"));
        arguments.addAll(List.of("import", "redis://" + spare.clientAddress(1)));
        arguments.addAll(List.of("--state", cluster.directory().resolve(state).toString(), "--finish"));
        arguments.addAll(List.of(flags));
        return ToolRun.run(cluster, Version.TODAY.script("client", arguments), "");
    }

    private String submit(final String key, final String options) {
        final List<Reply> reply = array(queue.call("XJOBADD q " + key + " " + options + " FIELDS"), 2);
        return new String(StreamReplies.bytes(reply.get(1)), US_ASCII) + ":" + key;
    }

    @Test
    void everyJobComesBackWithItsKeyAndItsTime() throws IOException {
        queue.call("XCFGSET q:outcomes MAXAGE 7200000");
        final String postponed = queue.add("postponed", "running");
        queue.call("XNACK q workers SILENT IDS 1 " + queue.get(postponed).messageId() + " DELAY 7200000");
        final String predecessor = queue.add("twice", "running");
        final String successor = submit("twice", "REPLACE AT +1h");
        assertEquals(successor, submit("twice", "REPLACE AT +2h"));
        final String requeued = queue.add("again", "dead");
        final String overtaken = queue.add("again", "done");
        queue.call("XJOBRETRY q " + requeued);
        queue.take();
        final List<String> ids = queue.addAll(STATES);
        final String plain = "queue:" + StreamReplies.id(queue.call("XADD q * job-serial 17 job-key plain"));
        queue.client.command(words("XADD", "q:scheduled", "*", "job-at", "every 366d", "job-key", "rule"));
        final List<String> waiting = List.of("key:scheduled", "key:twice", "key:retrying", "key:postponed");
        final List<Long> times =
                waiting.stream().map(key -> queue.get(key).nextRunMs()).toList();
        backUp();
        startSpare();
        queue.call("FLUSHALL");

        runImport("state", "--match", "q").expect(1, "also needs the stream 'q:scheduled'");
        assertEquals(0, number(queue.call("DBSIZE")));
        final ToolRun run = runImport("state", "--skip-existing");

        run.expect(0, "tracked: 8 unfinished and 4 ended jobs of 'q'");
        assertFalse(run.output().matches("(?s).*(not tracked|due at once|become plain|only by ID).*"), run.output());
        assertEquals(STATES, queue.states(ids));
        assertEquals(STATES, queue.states(STATES.stream().map("key:"::concat).toList()));
        assertEquals(
                List.of("retrying", "running", "scheduled", "running", "done"),
                queue.states(List.of(postponed, predecessor, successor, requeued, overtaken)));
        assertEquals(
                List.of("scheduled", "running", "unknown", "untracked"),
                queue.states(List.of("key:twice", "key:again", "key:plain", "key:rule")));
        assertFalse(queue.get(plain).isTracked());
        for (int i = 0; i < waiting.size(); i++) {
            final JobRecord job = queue.get(waiting.get(i));
            final double slackMs = job.state().equals("scheduled") ? 0 : RETRY_SLACK_MS;
            assertEquals((double) times.get(i), (double) job.nextRunMs(), slackMs, waiting.get(i));
        }
        assertEquals(7_200_000, number(StreamReplies.value(array(queue.call("XINFO CONFIG q"), 0), "jobs-maxage")));
        assertEquals(ids.get(0), submit("scheduled", "UNTIL ENDED"));
        assertEquals(ids.get(0), submit("scheduled", "REPLACE AT +3h"));
        queue.call("XJOBCANCEL q key:scheduled");
        runImport("state", "--skip-existing").expect(1, "this copy is finished");
        assertEquals("canceled", queue.state(ids.get(0)));

        final ToolRun renamed = runImport("renamed", "--prefix", "r:");
        renamed.expect(0, "tracked: 8 unfinished and 3 ended jobs of 'r:q'");
        renamed.expect(0, "not tracked: 1 ended jobs of 'r:q', whose dead letters name another queue");
    }

    @Test
    void queueThatExistsAgainIsCopiedOnlyWholeUnderAnotherName() throws IOException {
        queue.addAll(List.of("scheduled", "ready"));
        backUp();
        startSpare();
        queue.call("FLUSHALL");
        queue.call("XADD q * f new");

        runImport("state", "--skip-existing").expect(1, "'q:scheduled', because another stream of their tracked queue");

        assertEquals(1, number(queue.call("DBSIZE")));
        runImport("renamed", "--prefix", "r:").expect(0, "tracked: 2 unfinished");
    }

    @Test
    void deadLettersComeBackAloneWhenTheQueueHasDrained() throws IOException {
        queue.call("XCFGSET q TRIMACKED 0");
        final List<String> ids = queue.addAll(List.of("dead", "done", "scheduled", "ready"));
        backUp();
        startSpare();
        queue.call("DEL q:dead");
        queue.call("XJOBDONE q workers " + queue.take());
        queue.add("newer", "done");
        ProcessCluster.untilTrue("TRIMACKED", () -> queue.length("q") == 0);

        final ToolRun all = runImport("state", "--skip-existing", "--match", "q*");
        final ToolRun one = runImport("state", "--skip-existing", "--match", "q:dead");

        assertAll(
                () -> all.expect(1, "run this again with --match 'q:dead'"),
                () -> assertFalse(all.output().contains("streams with --prefix"), all.output()),
                () -> one.expect(0, "tracked: 0 unfinished and 1 ended jobs of 'q'"),
                () -> assertFalse(one.output().contains("not tracked"), one.output()));
        assertEquals(List.of("dead", "done", "scheduled", "done"), queue.states(ids));
    }

    @Test
    void jobsOfALiveClusterStayTrackedWhileItsScheduleIsOff() throws IOException {
        spare.setting("join", false).setting("read-only", false).startAll();
        spare.awaitLevel(Level.NEWEST);
        queue.call("FLUSHALL");
        try (TrackedQueue live = new TrackedQueue(spare)) {
            live.create();
            final List<String> ids = live.addAll(STATES);
            final long dueMs = live.get("key:scheduled").nextRunMs();
            live.call("XCFGSET q:scheduled SCHEDULE OFF");

            final String start = "XCFGSET q:scheduled SCHEDULE job-at q REPLACEBY job-key";
            runImport("state").expect(0, "start them with " + start);

            assertEquals(STATES, queue.states(ids));
            queue.call(start);
            assertEquals(dueMs, queue.get("key:scheduled").nextRunMs());
        }
    }

    /** Leaves what a run does that is interrupted after it has finished the streams, and before it has tracked a job. */
    private void importWithoutTracking() throws IOException {
        runImport("state", "--skip-existing").expect(0, "tracked: ");
        queue.call("XCFGSET q JOBS OFF");
        final Path state = cluster.directory().resolve("state");
        Files.writeString(state, Files.readString(state).replaceAll("(?m)^tracked .*\n", ""));
    }

    @Test
    void laterRunFindsTheJobsThatHaveMovedAndNamesThoseThatItCannotRestore() throws IOException {
        final String retrying = queue.add("retrying", "retrying");
        final long retryMs = queue.get(retrying).nextRunMs();
        final String exhausted = queue.add("exhausted", "running");
        final String finished = queue.add("finished", "running");
        final MessageId finishedMessage = queue.get(finished).messageId();
        final MessageId exhaustedMessage = queue.get(exhausted).messageId();
        final String taken = queue.add("taken", "ready");
        final String due = queue.add("due", "scheduled");
        final MessageId dueMessage = queue.get(due).messageId();
        backUp();
        startSpare();
        queue.call("DEL q q:scheduled");
        importWithoutTracking();

        queue.call("XCFGSET q:scheduled SCHEDULE OFF");
        runImport("state", "--skip-existing").expect(1, "not all jobs are tracked: for 'q'");
        queue.call("XCFGSET q:scheduled SCHEDULE job-at q REPLACEBY job-key");
        queue.call("XCFGSET q JOBS workers q:scheduled q:outcomes");
        queue.call("XJOBRETRY q scheduled:" + dueMessage);
        queue.call("XNACK q workers FATAL IDS 1 " + exhaustedMessage);
        queue.call("XACK q workers " + finishedMessage);
        final String newer = submit("taken", "AT +1h");
        final ToolRun run = runImport("state", "--skip-existing");

        run.expect(0, "tracked: 4 unfinished and 0 ended jobs of 'q'");
        assertEquals((double) retryMs, (double) queue.get(retrying).nextRunMs(), RETRY_SLACK_MS);
        run.expect(0, "not tracked: 1 unfinished jobs of 'q', whose messages the target does not have");
        run.expect(0, "unless you cancel them: '" + taken + "'");
        assertEquals(
                List.of("dead", "unknown", "ready", "ready", "scheduled"),
                queue.states(List.of(exhausted, finished, taken, due, newer)));
        assertTrue(newer.startsWith(queue.get("key:taken").serial()));
    }
}
