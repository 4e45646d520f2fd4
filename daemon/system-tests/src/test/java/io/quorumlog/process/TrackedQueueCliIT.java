package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.queue.Job;
import io.quorumlog.client.queue.JobAction;
import io.quorumlog.client.queue.JobFilter;
import io.quorumlog.client.queue.JobSearch;
import io.quorumlog.client.queue.JobSelection;
import io.quorumlog.client.queue.JobState;
import io.quorumlog.client.queue.QueueReader;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.codec.record.Level;
import java.io.IOException;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What an operator sees of tracked jobs, and does to them. */
@Tag("slow")
final class TrackedQueueCliIT {
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(1, cluster -> {
        cluster.startAll();
        cluster.awaitLevel(Level.OLDEST);
    });

    private static final List<String> STATES =
            List.of("scheduled", "running", "retrying", "dead", "done", "canceled", "ready");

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

    private static String cli(final String commands, final int status, final String... texts) throws IOException {
        final ToolRun run = ToolRun.client(CLUSTER.get(), commands + "\n");
        Stream.of(texts).forEach(text -> run.expect(status, text));
        return run.output();
    }

    private QueueReader reader() {
        return new QueueReader(queue.client, "q".getBytes(UTF_8), "workers".getBytes(UTF_8));
    }

    private static JobFilter matching(final String text) {
        return new JobFilter(EnumSet.allOf(JobState.class), text.getBytes(UTF_8), null);
    }

    private static JobFilter only(final String reference) {
        return new JobFilter(EnumSet.allOf(JobState.class), new byte[0], null, reference.getBytes(UTF_8));
    }

    private static String describe(final Job job) {
        return job.state.text() + " " + (job.name == null ? "plain" : new String(job.name.key(), UTF_8));
    }

    private List<String> search(final JobFilter filter) {
        final List<String> found = new ArrayList<>();
        final JobSearch search = new JobSearch(reader(), filter, job -> found.add(describe(job)));
        // A search that reads a stream asks whether it may continue.
        assertTrue(search.run(() -> !filter.namesOneJob()), "a lookup must not scan");
        return found;
    }

    private JobSelection select(final JobAction action, final JobFilter filter) {
        final JobSelection selection = new JobSelection(reader(), action);
        selection.search(reader(), filter).run(() -> true);
        return selection;
    }

    private String change(final JobAction action, final JobFilter filter) {
        return select(action, filter).apply(unused -> true).text();
    }

    @Test
    void createEnablesTracking() throws IOException {
        final String commands = """
                queue create new --tracked --keep-results 2h
                queue create new --tracked --keep-results 2h
                queue create old
                queue create old --tracked
                queue create old --keep-results 3d
                queue jobs old --key k
                del old:outcomes
                queue create old --keep-results 4d
                queue jobs old --key k
                queue list new --json
                del new""";
        cli(
                commands,
                0,
                "XCFGSET new JOBS workers new:scheduled new:outcomes\nXCFGSET new:outcomes MAXAGE 7200000\n",
                "has these settings already",
                "kept for up to 3d",
                "kept for up to 4d",
                "\"outcomes\":\"new:outcomes\"",
                "unless you delete 'new:outcomes' too");
    }

    @Test
    void eachJobIsListedOnceAndIsFoundWithoutAScan() {
        for (final String state : STATES) {
            final String id = queue.add(state, state);
            for (final JobFilter filter :
                    List.of(only(id), only("key:" + state), matching(id), matching("payload-of-" + state))) {
                assertEquals(List.of(state + " " + state), search(filter));
            }
        }
        assertEquals(List.of("done done"), search(matching("result-of")));
        assertEquals(List.of(), search(only("key:nobody")));
        final String serial = queue.get("key:done").serial();
        assertEquals(List.of(), search(matching(serial)));

        queue.call("XADD q * job-serial " + serial + " job-key done data copy");
        assertEquals(List.of("ready plain"), search(matching("copy")));
        assertEquals("deleted 1 of 1 job", change(JobAction.DELETE, matching("copy")));
        assertEquals("done", queue.state("key:done"));
    }

    @Test
    void keysProgressAndResultsArePrintedAsText() throws IOException {
        queue.add("a\u001b[2J\n\u00ff", "done");
        queue.add("b\u001b[2J", "running");
        queue.call("XJOBADD q large FIELDS job-result forged");
        queue.call("XJOBDONE q workers " + queue.take() + " DROPPED 70000");
        final String commands = """
                queue jobs q
                queue jobs q --state done --json
                queue jobs q --key "b\\x1b[2J" --json
                xjoblist q 0 10 done""";
        final String output = cli(
                commands,
                0,
                "\tresult: result-of-a\\x1b[2J\\n\\xff\tjob-serial\t",
                "\tw\tprogress: progress-of-b\\x1b[2J\t",
                "\tresult dropped: 70000 bytes\t",
                "\"result_base64\":",
                "\"progress\":\"progress-of-b\\u001B[2J\"",
                "\n0\nstate\tdone\t");
        assertFalse(output.contains("\u001b") || output.contains("\"result\":\"forged\""), output);
    }

    @Test
    void actionsKeepTheIdentity() throws IOException {
        final List<String> ids = queue.addAll(STATES);
        final String later = queue.add("later", "scheduled");
        final String commands = """
                queue retry q --key retrying
                queue requeue q --key dead
                queue run q --id %s
                queue cancel q --key ready
                queue cancel q:scheduled --key later
                queue cancel q --key running""".formatted(ids.get(0));
        final String output = cli(commands, 1, "retried 1 of 1 job", "not changed, because it is running");
        assertTrue(output.contains("\n" + queue.get("key:scheduled").messageId() + "\n"), output);
        assertEquals(
                List.of("ready", "running", "retrying", "ready", "done", "canceled", "canceled"), queue.states(ids));
        assertEquals("canceled", queue.state(later));
        assertEquals(queue.get("key:retrying").messageId(), queue.take());
    }

    @Test
    void bulkRequeueTakesOnlyTheLatestJobOfEachKey() throws IOException {
        final String earlier = queue.add("k", "dead");
        final String latest = queue.add("k", "dead");
        queue.call("XADD q * data plain");
        queue.failNext();
        final String outdated = queue.add("finished", "dead");
        queue.add("finished", "done");
        queue.add("last", "dead");

        cli("requeue q:dead", 1, "is not the latest job with the key 'k'", "dead letters that remain: 2");
        assertEquals(List.of("dead", "ready", "dead"), queue.states(List.of(earlier, latest, outdated)));
        assertEquals(
                List.of("ready k", "ready plain", "ready last"),
                search(matching("").within(Set.of(JobState.READY))));
        assertTrue(change(JobAction.REQUEUE, matching("")).startsWith("requeued 0 of 2 jobs; left 2"));

        assertTrue(change(JobAction.REQUEUE, only(earlier)).contains("another job with its key is unfinished"));
        assertEquals("requeued 1 of 1 job", change(JobAction.REQUEUE, only(outdated)));
        assertEquals(List.of("dead", "ready"), queue.states(List.of(earlier, outdated)));
    }

    @Test
    void operatorIsToldWhenAJobLosesItsIdentity() throws IOException {
        final String moved = queue.add("moved", "dead");
        queue.add("shared", "dead");
        final String purged = queue.add("purged", "ready");
        queue.call("XGROUP CREATE other workers 0 MKSTREAM");
        cli(
                "requeue q:dead " + queue.get(moved).messageId() + " --to other\nqueue purge q --yes",
                0,
                "1 tracked job became plain",
                "purged tracked jobs become unknown");
        assertEquals(List.of("unknown", "unknown"), queue.states(List.of(moved, purged)));
        assertEquals(1, queue.length("other"));

        queue.call("XGROUP CREATE q audit 0");
        assertTrue(
                change(JobAction.REQUEUE, matching("")).startsWith("requeued 1 of 1 job; 1 tracked job became plain"));
    }

    @Test
    void deadJobWaitsForItsKeyAlsoWithSeveralGroups() {
        final String dead = queue.add("k", "dead");
        queue.add("k", "retrying");
        queue.call("XGROUP CREATE q audit 0");
        final String text = change(JobAction.REQUEUE, only(dead));
        assertTrue(text.contains("another job with its key is unfinished"), text);
        assertEquals("dead", queue.state(dead));
        queue.call("XJOBCANCEL q key:k");
        assertTrue(change(JobAction.REQUEUE, only(dead)).startsWith("requeued 1 of 1 job"));
    }

    @Test
    void deleteLeavesWhatOtherGroupsNeed() {
        queue.addAll(List.of("done", "ready"));
        queue.call("XGROUP CREATE q audit 0");
        final String text = change(JobAction.DELETE, matching(""));
        assertTrue(text.contains("left 1: other groups share") && text.contains("keeps 1 of their messages"), text);
        assertEquals(2, queue.length("q"));
    }

    @Test
    void deleteSkipsAJobThatHasStartedOrWasReplaced() {
        final List<String> ids = queue.addAll(List.of("scheduled", "ready"));
        final JobSelection selection = select(JobAction.DELETE, matching(""));
        queue.take();
        queue.call("XJOBADD q scheduled REPLACE AT +2h FIELDS data new");
        assertEquals(0, selection.apply(unused -> true).changed());
        assertEquals(List.of("scheduled", "running"), queue.states(ids));
    }

    @Test
    void deleteCancelsAJobThatWaitsForItsOrderingKey() {
        queue.call("XGROUP POLICY q workers REDELIVER 3600000 ORDERBY user MAXDELIVER 3 DEADLETTER q:dead");
        final List<String> ids = queue.addAll(List.of("running", "ready"));
        queue.call("XREADGROUP GROUP workers w STREAMS q >");
        assertEquals("deleted 1 of 1 job", change(JobAction.DELETE, matching("")));
        assertEquals(List.of("running", "canceled"), queue.states(ids));
    }

    @Test
    void searchFindsAPayloadThatOnlyAnEndedMessageHas() {
        queue.call("XJOBADD q large FIELDS data payload-of-large" + "x".repeat(70_000));
        queue.call("XJOBDONE q workers " + queue.take());
        queue.add("shared", "retrying");
        queue.add("replaced", "dead");
        queue.call("XJOBRETRY q key:replaced");
        queue.call("XJOBADD q replaced REPLACE FIELDS data new");
        queue.call("XGROUP CREATE q audit 0");
        change(JobAction.DELETE, only("key:shared"));
        for (final String key : List.of("large", "shared", "replaced")) {
            assertEquals(List.of("ended plain"), search(matching("payload-of-" + key)), key);
        }
        assertEquals(List.of("ready replaced", "done large", "canceled shared"), search(matching("")));
    }

    @Test
    void deleteReportsTheFieldsThatItCannotSearch() {
        queue.add("small", "done");
        assertEquals(List.of(), gapsOfDeletion());
        queue.call("XJOBADD q large FIELDS data secret" + "x".repeat(70_000));
        queue.call("XJOBDONE q workers " + queue.take());
        assertTrue(String.join("", gapsOfDeletion()).startsWith("the dropped fields of done jobs"));
    }

    private List<String> gapsOfDeletion() {
        final JobSearch search = new JobSelection(reader(), JobAction.DELETE).search(reader(), matching("secret"));
        search.run(() -> true);
        return search.uncovered();
    }

    @Test
    void deleteCancelsAnExhaustedJobInAnyOrder() {
        // No dead letter can follow the highest ID.
        queue.call("XADD q:dead " + MessageId.END + " data last");
        for (final String order : List.of("", " MAXPENDING 1", " ORDERBY user")) {
            queue.call("XGROUP POLICY q workers REDELIVER 3600000 MAXDELIVER 3 DEADLETTER q:dead" + order);
            final String id = queue.add("k", "ready");
            final MessageId next = queue.get(queue.add("next", "ready")).messageId();
            queue.failNext();
            assertEquals("running", queue.state(id));
            assertEquals("deleted 1 of 1 job", change(JobAction.DELETE, only(id)), order);
            assertEquals("canceled", queue.state(id));
            assertEquals(next, queue.take());
            queue.call("XJOBDONE q workers " + next);
        }
    }

    @Test
    void cancelNeedsNoActiveSchedule() throws IOException {
        final List<String> ids = queue.addAll(List.of("scheduled", "ready"));
        queue.call("XCFGSET q:scheduled SCHEDULE OFF");
        final String commands = """
                queue cancel q --key scheduled
                queue cancel q --id %s
                queue cancel q --key plain""".formatted(ids.get(1));
        cli(commands, 1, "line 3: 'q' has no stream for scheduled jobs");
        assertEquals(List.of("canceled", "canceled"), queue.states(ids));
    }

    /** Adds a tracked and a plain letter for each state in the on-dead group: handled, retrying, running and unread. */
    private void addLettersForOnDead() {
        queue.createOnDeadGroup();
        for (int i = 0; i < 4; i++) {
            queue.add("k" + i, "dead");
            queue.call("XADD q * data plain");
            queue.failNext();
        }
        queue.call("XACK q:dead on-dead:workers " + takeTwoLetters());
        queue.call("XNACK q:dead on-dead:workers FAIL IDS 2 " + takeTwoLetters());
        takeTwoLetters();
    }

    private String takeTwoLetters() {
        return queue.takeLetter() + " " + queue.takeLetter();
    }

    @ParameterizedTest
    @CsvSource({"requeue q:dead, 8", "queue requeue q --all --yes, 8", "queue delete q --all --yes, 0"})
    void onDeadGroupHoldsNoLetterBack(final String command, final int ready) throws IOException {
        addLettersForOnDead();
        assertEquals(8, search(matching("").within(Set.of(JobState.DEAD))).size());
        final String output = cli(command + "\nqueue list", 0, "q\tworkers\t" + ready + "\t0\t0\t0\t0\tactive\n");
        assertFalse(output.contains("on-dead") || output.contains("plain"), output);
        assertEquals(0, queue.length("q:dead"));
    }

    @Test
    void onDeadGroupIsListedWithItsQueueWhileThatExists() throws IOException {
        addLettersForOnDead();
        assertEquals("q\tworkers\t0\t0\t0\t0\t8\tactive\n", cli("queue list", 0));
        cli("queue list q --json", 0, "\"on_dead\":{\"ready\":2,\"in_flight\":2,\"retrying\":2,\"paused\":false}");

        queue.call("XGROUP DESTROY q workers");
        queue.call("XGROUP CREATE q audit $");
        cli("queue list", 0, "q:dead\ton-dead:workers\t2\t2\t2\t");
    }

    @Test
    void actionsOnAnOnDeadGroupKeepTheLetters() throws IOException {
        addLettersForOnDead();
        cli("queue delete q:dead --all --yes", 1, "there is no queue 'q:dead'");
        cli("queue delete q:dead --group on-dead:workers --all --yes", 1, "would delete the dead letters");
        final String commands = """
                queue retry q --all --yes
                queue retry q:dead --group on-dead:workers --all --yes
                queue purge q:dead --group on-dead:workers --yes
                queue list --json""";
        cli(commands, 0, "no job matches", "retried 2 of 2", "\"on_dead\":{\"ready\":0,\"in_flight\":2,\"retrying\":0");
        assertEquals(8, queue.length("q:dead"));
    }

    @Test
    void bulkActionsCoverSeveralBatches() {
        queue.call("XJOBADD q large FIELDS data " + "x".repeat(900_000));
        queue.failNext();
        IntStream.range(1, 120).forEach(i -> queue.add("k" + i, "dead"));
        assertEquals("requeued 120 of 120 jobs", change(JobAction.REQUEUE, matching("")));
        assertEquals("deleted 120 of 120 jobs", change(JobAction.DELETE, matching("")));
        assertEquals(List.of(0L, 120L), List.of(queue.length("q"), queue.length("q:outcomes")));
        assertEquals("deleted 120 of 120 jobs", change(JobAction.DELETE, matching("")));
        assertEquals(0, queue.length("q:outcomes"));
    }
}
