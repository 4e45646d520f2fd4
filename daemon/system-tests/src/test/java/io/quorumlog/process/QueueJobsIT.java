package io.quorumlog.process;

import static io.quorumlog.client.streams.StreamReplies.words;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.queue.ActionResult;
import io.quorumlog.client.queue.Job;
import io.quorumlog.client.queue.JobAction;
import io.quorumlog.client.queue.JobFilter;
import io.quorumlog.client.queue.JobHistory;
import io.quorumlog.client.queue.JobSearch;
import io.quorumlog.client.queue.JobSelection;
import io.quorumlog.client.queue.JobState;
import io.quorumlog.client.queue.QueueReader;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamActions;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The search for jobs and the actions on them. */
@Tag("slow")
final class QueueJobsIT {
    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(1, cluster -> {
        // The CLI is upgraded before the level is raised.
        cluster.setting("max-level", Level.OLDEST).startAll();
        cluster.awaitLevel(Level.OLDEST);
    });

    private static final List<String> ALL_STATES = List.of(
            "scheduled 7-0", "scheduled 8-0", "ready 5-0", "retrying 3-0", "running 4-0", "dead 2-0", "ended 1-0");

    private ProcessCluster cluster;
    private QuorumLogClient client;

    private void createQueue() {
        cluster = CLUSTER.get();
        client = QuorumLogClient.builder()
                .servers(cluster.servers())
                .timeout(ProcessCluster.PATIENCE)
                .build();
        call("FLUSHALL");
        call("XGROUP CREATE q g 0 MKSTREAM");
        call("XGROUP POLICY q g REDELIVER 3600000 MAXDELIVER 3 DEADLETTER dead");
    }

    private void createJobsInAllStates() {
        createQueue();
        addJobs(5);
        call("XREADGROUP GROUP g w COUNT 4 STREAMS q >");
        call("XACK q g 1");
        call("XNACK q g FATAL IDS 1 2 REASON poison");
        call("XNACK q g FAIL IDS 1 3 DELAY 3600000 REASON full\u001b[2J\n");
        call("XCFGSET later SCHEDULE job-at q REPLACEBY job-key");
        call("XADD later 7 job-key once job-at +10m to M\\u00fcller");
        StreamReplies.checked(
                client.command("XADD", "later", "8", "job-key", "digest", "job-at", "cron 0 0 29 2 * UTC"));
    }

    @AfterEach
    void close() {
        client.close();
    }

    private Reply call(final String command) {
        return new StreamActions(client).change((Object[]) command.split(" "));
    }

    private void addJobs(final int count) {
        StreamReplies.checked(client.transaction(IntStream.rangeClosed(1, count)
                .mapToObj(id -> words("XADD", "q", id, "job-type", "mail", "to", "customer-" + id))
                .toList()));
    }

    private void failJobs(final int count, final String mode, final String options) {
        addJobs(count);
        call("XREADGROUP GROUP g w STREAMS q >");
        final String ids =
                IntStream.rangeClosed(1, count).mapToObj(Integer::toString).collect(Collectors.joining(" "));
        call("XNACK q g " + mode + " IDS " + count + " " + ids + " " + options);
    }

    private QueueReader queue(final String group) {
        return new QueueReader(client, "q".getBytes(UTF_8), group.getBytes(UTF_8));
    }

    private static JobFilter matching(final String text) {
        return new JobFilter(EnumSet.allOf(JobState.class), text.getBytes(UTF_8), null);
    }

    private List<Job> jobs(final String group, final String text) {
        final List<Job> found = new ArrayList<>();
        assertTrue(new JobSearch(queue(group), matching(text), found::add).run(() -> true));
        return found;
    }

    private List<String> states(final String group, final String text) {
        return jobs(group, text).stream()
                .map(job -> job.state.text() + " " + Objects.requireNonNullElse(job.originalId, job.id))
                .toList();
    }

    private JobSelection select(final JobAction action, final String text) {
        final JobSelection selection = new JobSelection(queue("g"), action);
        selection.search(queue("g"), matching(text)).run(() -> true);
        return selection;
    }

    private static String apply(final JobSelection selection) {
        return selection.apply(unused -> true).text();
    }

    @Test
    void searchGivesEachJobOnceAndSaysWhatItHasNotCovered() {
        createJobsInAllStates();
        assertEquals(ALL_STATES, states("g", ""));
        assertEquals(List.of("dead 2-0"), states("g", "customer-2"));
        assertEquals(List.of("dead 2-0"), states("g", "2-0"));
        assertEquals(List.of("retrying 3-0"), states("g", "full"));
        assertEquals(List.of("scheduled 7-0"), states("g", "Müller"));
        assertEquals(List.of(), states("g", "job-type"));
        call("XGROUP SETID q g 2");
        assertEquals(ALL_STATES, states("g", ""));

        call("XADD q:scheduled 1 f v");
        final JobSearch search = new JobSearch(queue("g"), matching(""), unused -> {});
        assertFalse(search.run(() -> search.examined() < 7));
        assertEquals(
                List.of("'q:scheduled', which has no active SCHEDULE for this queue", "the remaining dead, ended jobs"),
                search.uncovered());
    }

    @Test
    void traceContextMatchesOnlyAWholeTraceId() {
        createQueue();
        final String traceId = "0af7651916cd4711dd8448eb211c8031";
        call("XADD q 1 to customer-4711");
        call("XADD q 2 to customer-5 traceparent 00-" + traceId + "-b7ad6b7169203331-01");
        call("XADD q 3 to customer-6 tracestate vendor=00f04711aa0ba902");
        call("XADD q 4 to customer-7 job-unset [[[4711],[]]]");
        assertEquals(List.of("ready 1-0"), states("g", "4711"));
        assertEquals(List.of("ready 2-0"), states("g", traceId));
    }

    @Test
    void bulkDeleteSkipsRunningJobsRulesAndLaterJobs() {
        createJobsInAllStates();
        final JobSelection selection = select(JobAction.DELETE, "");
        assertEquals("1 scheduled and 1 ready and 1 retrying and 1 dead jobs", selection.text());
        call("XADD q 6 to customer-6");
        assertEquals("deleted 4 of 4 jobs", apply(selection));
        assertEquals(List.of("scheduled 8-0", "ready 6-0", "running 4-0", "ended 2-0", "ended 1-0"), states("g", ""));
        assertEquals(new Reply.Number(0), call("XGROUP RESUME q g"));
    }

    @Test
    void jobThatHasChangedIsLeftAlone() {
        createQueue();
        failJobs(2, "FAIL", "DELAY 0");
        call("XADD q 3 f v");
        final JobSelection retry = select(JobAction.RETRY, "");
        final JobSelection delete = select(JobAction.DELETE, "");
        call("XREADGROUP GROUP g w STREAMS q >");
        call("XNACK q g FAIL IDS 1 2 DELAY 3600000");
        call("XGROUP PAUSE q g");
        assertEquals("retried 0 of 2 jobs; skipped 2 whose state had changed", apply(retry));
        assertEquals("deleted 0 of 3 jobs; skipped 3 whose state had changed", apply(delete));
        assertEquals(List.of("running 1-0", "retrying 2-0", "running 3-0"), states("g", ""));
        assertEquals(new Reply.Number(1), call("XGROUP RESUME q g"));
    }

    @Test
    void twoRetriesBesideAWorkerDeliverEachJobOnce() {
        createQueue();
        failJobs(250, "FAIL", "DELAY 0");
        final JobSelection first = select(JobAction.RETRY, "");
        final JobSelection second = select(JobAction.RETRY, "");
        assertEquals(250, first.size());
        final List<CompletableFuture<ActionResult>> runs = Stream.of(first, second)
                .map(selection -> CompletableFuture.supplyAsync(() -> selection.apply(unused -> true)))
                .toList();
        while (!runs.stream().allMatch(CompletableFuture::isDone)) {
            call("XREADGROUP GROUP g w COUNT 1 STREAMS q >");
        }
        runs.forEach(run -> assertTrue(run.join().isComplete(), run.join()::text));
        call("XREADGROUP GROUP g w STREAMS q >");
        assertEquals(
                List.of("RUNNING 2"),
                jobs("g", "").stream()
                        .map(job -> job.state + " " + job.attempts)
                        .distinct()
                        .toList());
    }

    @Test
    void retryKeepsACrashedJobIsolated() {
        createQueue();
        addJobs(1);
        call("XREADGROUP GROUP g w STREAMS q >");
        call("XCLAIM q g w 0 1 IDLE 7200000 JUSTID");
        assertEquals("retried 1 of 1 job", apply(select(JobAction.RETRY, "")));
        assertTrue(jobs("g", "").get(0).hasTimedOut());
    }

    @Test
    void deleteTakesNothingFromAnotherGroup() {
        createJobsInAllStates();
        call("XGROUP CREATE q other 0");
        call("XGROUP POLICY q other REDELIVER 3600000 MAXDELIVER 3 DEADLETTER dead");
        call("XREADGROUP GROUP other w COUNT 1 STREAMS q >");
        call("XNACK q other FATAL IDS 1 1");
        final List<String> before = states("other", "");
        final String result = apply(select(JobAction.DELETE, ""));
        assertTrue(result.startsWith("deleted 2 of 4 jobs; left 2: other groups"), result);
        assertEquals(before, states("other", ""));
    }

    @Test
    void deleteLeavesTheOriginalOfAnotherGroupsDeadLetter() {
        createQueue();
        failJobs(1, "FAIL", "DELAY 3600000");
        call("XGROUP CREATE q other 0");
        call("XGROUP POLICY q other REDELIVER 3600000 MAXDELIVER 3 DEADLETTER dead");
        call("XREADGROUP GROUP other w STREAMS q >");
        call("XNACK q other FATAL IDS 1 1");
        assertEquals("deleted 1 of 1 job", apply(select(JobAction.DELETE, "")));

        final JobSelection requeue = new JobSelection(queue("other"), JobAction.REQUEUE);
        requeue.search(queue("other"), matching("")).run(() -> true);
        assertEquals("requeued 1 of 1 job", apply(requeue));
        assertEquals(List.of("ready 1-0"), states("other", ""));
        assertEquals(List.of("ended 1-0"), states("g", ""));
    }

    @Test
    void requeueTakesOnlyMatchesAndNoRunningOriginal() {
        createQueue();
        failJobs(3, "FATAL", "REASON poison");
        final JobSelection selection = select(JobAction.REQUEUE, "customer-2");
        assertEquals("requeued 1 of 1 job", apply(selection));
        assertEquals("requeued 0 of 1 job; skipped 1 whose state had changed", apply(selection));
        assertEquals(List.of("ready 2-0", "dead 3-0", "dead 1-0"), states("g", ""));
        call("XCLAIM q g w 0 3 FORCE");
        assertTrue(apply(select(JobAction.REQUEUE, "customer-3")).contains("is running again"));
    }

    @Test
    void jobThatHasDiedTwiceReturnsOnce() {
        createQueue();
        failJobs(2, "FATAL", "REASON poison");
        call("XGROUP SETID q g 0");
        call("XREADGROUP GROUP g w STREAMS q >");
        call("XNACK q g FATAL IDS 2 1 2");
        assertEquals("requeued 4 of 4 jobs", apply(select(JobAction.REQUEUE, "")));
        assertEquals(List.of("ready 1-0", "ready 2-0"), states("g", ""));
    }

    private List<String> errors() {
        return jobs("g", "").stream()
                .map(job -> job.state.text() + " " + new String(job.error, UTF_8))
                .toList();
    }

    @Test
    void actionThatThePolicyCannotCompleteChangesNothing() {
        createQueue();
        failJobs(1, "FAIL", "");
        call("XGROUP POLICY q g OFF");
        final String retry = apply(select(JobAction.RETRY, ""));
        assertTrue(retry.contains("the group's policy has no REDELIVER"), retry);
        final String deadLetter = apply(select(JobAction.DEAD_LETTER, ""));
        assertTrue(deadLetter.contains("the group's policy has no dead-letter stream"), deadLetter);
        assertEquals(List.of("retrying 1-0"), states("g", ""));
    }

    @Test
    void deadLettersKeepTheirOwnErrorsAndTheirOrder() {
        createQueue();
        addJobs(5);
        call("XREADGROUP GROUP g w STREAMS q >");
        call("XNACK q g FAIL IDS 2 1 3 DELAY 3600000 REASON refused");
        call("XNACK q g FAIL IDS 1 2 DELAY 3600000 REASON full");
        call("XNACK q g FAIL IDS 1 4 DELAY 3600000");
        call("XNACK q g FAIL IDS 1 5 DELAY 0 REASON earlier");
        call("XREADGROUP GROUP g w STREAMS q >");
        final JobSelection selection = select(JobAction.DEAD_LETTER, "");
        selection.add(JobState.RUNNING, "q".getBytes(UTF_8), new MessageId(5, 0), 2);
        assertEquals("dead-lettered 5 of 5 jobs", apply(selection));
        assertEquals(
                List.of(
                        "dead An operator has moved it here.",
                        "dead An operator has moved it here.",
                        "dead refused",
                        "dead full",
                        "dead refused"),
                errors());
        assertEquals(
                List.of("earlier", "An operator has moved it here."),
                new JobHistory(new QueueReader(client, "q".getBytes(UTF_8), "g".getBytes(UTF_8)))
                        .of("5-0").stream()
                                .map(attempt -> new String(Objects.requireNonNull(attempt.error()), UTF_8))
                                .toList());
    }

    @Test
    void deadLettersKeepTheirErrorsAcrossPages() {
        createQueue();
        failJobs(250, "FAIL", "DELAY 3600000 REASON refused");
        assertEquals("dead-lettered 62 of 62 jobs", apply(select(JobAction.DEAD_LETTER, "customer-2")));
        assertEquals(62, Collections.frequency(errors(), "dead refused"));
    }

    private List<String> uncovered(final JobFilter filter) {
        final JobSearch search = new JobSearch(queue("g"), filter, unused -> {});
        assertTrue(search.run(() -> true));
        return search.uncovered();
    }

    @Test
    void searchCountsOnlyFailedJobsThatMightMatchByTheirUnknownErrors() {
        createQueue();
        addJobs(9);
        call("XREADGROUP GROUP g w STREAMS q >");
        call("XNACK q g FAIL IDS 2 1 2 DELAY 3600000");
        call("XNACK q g FATAL IDS 1 3");
        call("XNACK q g FAIL IDS 1 4 DELAY 0");
        call("XREADGROUP GROUP g w STREAMS q >");
        // The others have a known error, are postponed, have timed out, or run for the first time.
        call("XNACK q g FAIL IDS 1 5 DELAY 3600000 REASON full");
        call("XNACK q g FATAL IDS 1 6 REASON poison");
        call("XNACK q g SILENT IDS 1 7 DELAY 3600000");
        call("XCLAIM q g w 0 8 IDLE 7200000 JUSTID");
        assertEquals(
                List.of(
                        "the error of 1 running job, which is unknown",
                        "the errors of 2 retrying jobs, which are unknown",
                        "the error of 1 dead job, which is unknown"),
                uncovered(matching("refused")));
        assertEquals(
                List.of("the error of 1 retrying job, which is unknown"),
                uncovered(matching("customer-1").within(JobAction.RETRY.states())));
        assertEquals(List.of(), uncovered(matching("")));
        assertEquals(List.of(), uncovered(new JobFilter(JobAction.RETRY.states(), new byte[0], new MessageId(1, 0))));
    }

    @Test
    void cliExplainsAnEmptyResultAndDeletesNothing() throws IOException {
        createQueue();
        failJobs(2, "FAIL", "DELAY 3600000");
        call("XADD q 3 data {\"id\":4711,\"to\":\"ada@example.com\"}");
        final String commands = """
                queue jobs q --match '"id": 4711'
                queue delete q --match '"to": "ada@example.com"' --yes
                queue retry q --match refused --yes
                """;
        final ToolRun run = ToolRun.client(cluster, commands);
        run.expect(0, "use --match '\"id\":4711'");
        run.expect(0, "use --match '\"to\":\"ada@example.com\"'");
        run.expect(0, "--match is case-sensitive\n");
        run.expect(0, "not searched: the errors of 2 retrying jobs, which are unknown");
        assertEquals(List.of("ready 3-0"), states("g", "\"id\":4711"));
    }

    @Test
    void cliFindsAndChangesJobs() throws IOException {
        createJobsInAllStates();
        final String commands = """
                queue jobs q --state retrying
                queue jobs q --match poison --json
                queue retry q --id 3
                queue requeue q --all --yes
                xcfgset q trimacked 50
                queue jobs q --match nobody
                queue delete q --state ready
                """;
        final ToolRun run = ToolRun.client(cluster, commands);
        for (final String text : List.of(
                "retrying\t3-0\tmail\t1\tdue 2",
                "Z\tw\tfull\\x1b[2J\\n\tjob-type\tmail\tto\tcustomer-3\n",
                "\"original_id\":\"2-0\",\"type\":\"mail\",\"attempts\":1,",
                "retried 1 of 1 job",
                "about to requeue 1 dead job",
                "no job was found; ended jobs are kept while they are among the queue's newest 50 jobs",
                "nothing was changed; to delete 2 ready jobs, add --yes")) {
            run.expect(1, text);
        }
        ToolRun.client(cluster, "", "queue", "delete", "q", "--match", "", "--yes")
                .expect(2, "not empty");
    }

    @Test
    void deleteByIdTakesNoOtherJobWithThatId() throws IOException {
        createJobsInAllStates();
        call("XADD q 8 to customer-8");
        call("XREADGROUP GROUP g w STREAMS q >");
        ToolRun.client(cluster, "", "queue", "delete", "q", "--id", "8-0").expect(2, "add --state");
        assertEquals(List.of("scheduled 8-0", "running 8-0"), states("g", "8-0"));

        final String commands = """
                queue delete q --id 8-0 --state scheduled
                queue delete q --id 8-0 --state ready
                """;
        ToolRun.client(cluster, commands).expect(1, "nothing was changed");
        assertEquals(List.of("running 8-0"), states("g", "8-0"));
    }

    @Test
    void trackedJobsNeedTheSetting() throws IOException {
        createQueue();
        ToolRun.client(cluster, "", "queue", "delete", "q", "--key", "k").expect(2, "queue create --tracked");
    }
}
