package io.quorumlog.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.assertions.LocatorAssertions;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.process.ProcessCluster;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the console says about a queue's jobs and workers. */
@NullMarked
final class ConsoleJobsIT extends ConsoleFixture {
    private static final String QUEUE = "stream=q&group=g";
    private static final String POLICY = "REDELIVER 600000 MAXDELIVER 20";

    private static void createTrackedQueue(final String policy) {
        createQueue(policy);
        run("XCFGSET q:scheduled SCHEDULE job-at q REPLACEBY job-key");
        run("XCFGSET q JOBS g q:scheduled q:outcomes");
    }

    private static void take(final String worker, final int count) {
        run("XREADGROUP GROUP g " + worker + " COUNT " + count + " STREAMS q >");
    }

    @ParameterizedTest
    @ValueSource(strings = {"", " ORDERBY k"})
    void purgeCountsBeforeAndAfter(final String order) {
        createQueue(POLICY + order);
        List.of("a", "b", "c", "a", "a", "d", "e").forEach(key -> run("XADD q * k " + key));
        take("w", 4);
        final String first = StreamReplies.messages(client.command("XRANGE", "q", "-", "+"))
                .getFirst()
                .id()
                .toString();
        run("XNACK q g FAIL IDS 1 " + first + " DELAY 3600000");
        visit(QUEUE);

        button("Purge this group").click();
        page.locator("#confirm-input").fill("purge");
        assertThat(page.locator("#confirm-preview")).containsText("This drops 3 ready and 1 retrying job,");
        picture("purge.png");
        run("XADD q * k late");
        page.locator("#confirm-yes").click();

        assertThat(page.locator("#outcome")).hasText("Dropped 5 jobs.");
        assertEquals(3, counts().inFlight());
    }

    @Test
    void trackedJobIsCanceledInEachUnfinishedState() {
        createTrackedQueue(POLICY);
        final List<String> states = List.of("running", "retrying", "ready");
        states.forEach(key -> run("XJOBADD q " + key + " FIELDS f v"));
        run("XJOBADD q scheduled AT +1h FIELDS f v");
        take("w", 2);
        run("XNACK q g FAIL IDS 1 " + trackedJob("retrying").messageId() + " DELAY 3600000 REASON boom");
        visit(QUEUE);
        assertThat(button("Cancel job scheduled")).isVisible();
        picture("cancel.png");

        for (final String key : List.of("scheduled", "running", "retrying", "ready")) {
            assertEquals(key, trackedJob(key).state());
            confirm("Cancel job " + key);
            assertThat(button("Cancel job " + key)).hasCount(0);
            assertEquals("canceled", trackedJob(key).state());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {" ORDERBY k", " MAXPENDING 1"})
    void runningJobOfAnOrderedQueueIsNotCanceled(final String order) {
        isFailureExpected = true;
        createTrackedQueue(POLICY + order);
        run("XJOBADD q job FIELDS k v");
        visit(QUEUE);
        button("Cancel job job").click();
        assertThat(page.locator("#confirm button")).hasText(new String[] {"Keep job", "Cancel job"});

        take("w", 1);
        page.locator("#confirm-yes").click();

        assertThat(page.locator("#outcome")).containsText("the job was not changed, because it is running");
        page.locator("#running-jobs summary").click();
        assertThat(page.locator("#running-jobs button")).hasText(new String[] {"Claim", "Dead-letter"});
        assertEquals("running", trackedJob("job").state());
    }

    @Test
    void workerIsDeadLongBeforeTheQueuesTimeoutAndItsJobKeepsTheCrash() {
        createQueue(POLICY);
        addJobs(3);
        take("crashed", 2);
        visit(QUEUE);
        assertThat(page.locator("#ready-jobs")).containsText("a free worker");

        assertThat(page.locator("#consumer-list"))
                .containsText("Presumed dead", new LocatorAssertions.ContainsTextOptions().setTimeout((double)
                                ProcessCluster.PATIENCE.toMillis()));

        assertThat(page.locator("#ready-jobs")).containsText("the queue has no live worker");
        assertThat(page.locator("#group-state")).containsText("and no live worker");
        assertThat(page.locator("#running-jobs .job").first()).containsText("Its worker is presumed dead.");
        assertThat(page.locator("#running-jobs .job").first()).containsText("unless you dead-letter or claim it.");
        run("XGROUP CREATECONSUMER q g fresh");
        assertThat(page.locator("#consumer-list li")).containsText(new String[] {"fresh", "crashed"});
        assertThat(page.locator("#consumer-list .diagnosis")).hasCount(1);
        assertThat(page.locator("#ready-jobs")).containsText("a free worker");
        picture("dead-worker.png");

        page.locator("#running-jobs summary").first().click();
        confirm("Dead-letter 1-0");

        // The attempt ends when its worker was last seen, and not at the click.
        assertThat(page.locator("#dead-jobs .attempts li"))
                .hasText(Pattern.compile("^Attempt 1 of at most 20 timed out at .*, after 0 ms, with crashed\\.$"));
        assertThat(page.locator("#dead-jobs")).containsText("It timed out with crashed");
        assertThat(page.locator("#dead-jobs")).not().containsText("operator");
    }

    @Test
    void deadLetteringKeepsTheCrashInTheHistory() {
        createQueue("REDELIVER 1 MAXDELIVER 20");
        addJobs(1);
        take("crashed", 1);
        visit(QUEUE);
        page.locator("#retrying-jobs summary").click();

        confirm("Dead-letter 1-0");

        assertThat(page.locator("#dead-jobs .attempts li"))
                .hasText(Pattern.compile("^Attempt 1 of at most 20 timed out at .*, with crashed\\.$"));
        assertThat(page.locator("#dead-jobs")).containsText("It timed out with crashed");
        assertThat(page.locator("#dead-jobs")).not().containsText("operator");
        picture("crash.png");
    }

    @Test
    void claimIsNeitherAFailedAttemptNorAPostponement() {
        createQueue(POLICY);
        addJobs(2);
        take("crashed", 2);
        visit(QUEUE);
        for (final int row : List.of(0, 1)) {
            page.locator("#running-jobs summary").nth(row).click();
            button("Claim " + (row + 1) + "-0").click();
            enter("#confirm-input", "rescuer");
            assertThat(page.locator("#running-jobs .job").nth(row)).containsText("with rescuer");
        }

        confirm("Dead-letter 1-0");
        assertThat(page.locator("#dead-jobs .job")).hasCount(1);
        assertEquals(List.of(), StreamReplies.array(client.command("XINFO", "FAILURES", "q", "g", "1-0"), 0));

        run("XGROUP POLICY q g REDELIVER 1 MAXDELIVER 20 DEADLETTER q:dead");
        assertThat(page.locator("#retrying-jobs .job")).containsText("It timed out with rescuer");
    }

    @Test
    void timeoutsAndPostponementsAreNoUnknownErrors() {
        createQueue("REDELIVER 1 MAXDELIVER 1");
        addJobs(1);
        take("crashed", 1);
        visit(QUEUE);
        assertThat(page.locator("#dead-jobs .job")).containsText("It timed out with crashed");

        run("XGROUP POLICY q g " + POLICY + " DEADLETTER q:dead");
        List.of(2, 3).forEach(id -> run("XADD q " + id + " f v"));
        take("w", 2);
        run("XNACK q g SILENT IDS 1 2 DELAY 3600000");
        run("XNACK q g FAIL IDS 1 3 DELAY 3600000");

        assertThat(page.locator("#retrying-jobs .job"))
                .containsText(new String[] {"It was postponed. Next is attempt 1", "No error is known."});
        assertThat(page.getByText("No error is known.")).hasCount(1);
    }

    @Test
    void reasonsClaimNoLimitAndSayWhenThereAreMore() {
        createQueue(POLICY);
        run("XCFGSET q:dead KEEPLAST 1000");
        addJobs(11);
        take("w", 11);
        IntStream.rangeClosed(1, 10)
                .forEach(id -> run("XNACK q g FATAL IDS 1 " + id + " REASON " + "x".repeat(id) + " ATTEMPTS 1"));
        visit(QUEUE);

        assertThat(page.locator("#failure-list li")).hasCount(10);
        assertThat(page.locator("#failure-list")).not().containsText("at most");
        assertThat(page.locator("#failure-list")).not().containsText("more reasons");
        run("XNACK q g FATAL IDS 1 11 REASON another");
        assertThat(page.locator("#failure-list")).containsText("There are more reasons than these 10.");
        assertThat(page.locator(".policy")).containsText("Keep deadThe newest 1,000");
    }

    @Test
    void linksOfAReasonFindJobsThatHaveMovedOn() {
        isFailureExpected = true;
        createQueue(POLICY);
        addJobs(4);
        take("w", 4);
        run("XNACK q g FAIL IDS 3 1 2 3 DELAY 0 REASON first");
        run("XNACK q g FAIL IDS 1 4 DELAY 0 REASON forgotten");
        take("w", 4);
        run("XNACK q g FAIL IDS 2 1 2 DELAY 3600000 REASON second");
        run("XNACK q g FATAL IDS 1 3 REASON second");
        run("XACKDEL q g IDS 1 4");
        visit(QUEUE);

        for (final String name : List.of("1 failure", "4-0")) {
            link(name).click();
            page.locator("#ended-jobs .job:not(:has([open])) summary, #ended-jobs .attempt-error")
                    .first()
                    .click();
            assertThat(page.locator(".attempt-error")).hasText("forgotten");
        }
        page.locator("#failure-list li")
                .filter(new Locator.FilterOptions().setHasText("first"))
                .getByText("3 failures")
                .click();
        assertThat(page.locator("#job-status")).containsText("Found 3 jobs");
        confirm("Delete all matching retrying jobs");
        assertThat(page.locator("#outcome")).hasText("Deleted 2 of 2 jobs.");
    }

    @Test
    void openRowFollowsItsJob() {
        isFailureExpected = true;
        createTrackedQueue(POLICY);
        run("XJOBADD q job AT +1h FIELDS f v");
        visit(QUEUE);
        page.locator("#scheduled-jobs summary").click();

        run("XJOBRETRY q key:job");
        assertThat(page.locator("#ready-jobs [open]")).isVisible();
        take("w", 1);
        assertThat(page.locator("#running-jobs [open]")).isVisible();
        run("XJOBDONE q g " + trackedJob("job").messageId());
        assertThat(page.locator("#job-status")).containsText(":job has left this list.");
        picture("left.png");
        link("Find it").click();
        assertThat(page.locator("#done-jobs [open]")).isVisible();
    }

    @Test
    void emptiedLastPageLeadsBack() {
        isFailureExpected = true;
        createQueue(POLICY);
        addJobs(21);
        visit(QUEUE + "&state=ready");
        link("More ready jobs").click();

        confirm("Delete 21-0");

        assertThat(page.locator("#job-status")).containsText("This page is empty.");
        link("Previous ready jobs").click();
        assertThat(page.locator("#ready-jobs .job")).hasCount(20);
    }
}
