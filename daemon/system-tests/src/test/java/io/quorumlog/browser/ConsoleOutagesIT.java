package io.quorumlog.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import io.quorumlog.process.ProcessCluster;
import java.io.IOException;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/** What the console says and does while nodes fail. */
@NullMarked
final class ConsoleOutagesIT extends ConsoleFixture {
    private static final int DEAD_JOBS = 1000;
    private static final int WAITING_JOBS = 20_000;

    @Test
    void doubleClickRestartsOnceAndOnlyARealFailoverIsReported() {
        final int old = leader();
        final Locator story = page.locator("#story-text");
        stopped.add(old);
        button("Kill node " + old).click();
        assertThat(story).containsText("Node " + old + " stopped responding.");
        final List<Route> held = hold("/restart");

        button("Restart: node " + old).dblclick();

        assertWaits(button("Restart: node " + old));
        assertWaits(button("Restart node " + old));
        picture("restart.png");
        button("Restart node " + old).press("Enter");
        awaitFirst(held).resume();
        assertThat(button("Pause: node " + old)).isEnabled();
        assertEquals(1, held.size());

        assertThat(row(old)).containsText("follower");
        assertOnlyMissing(old);
    }

    @Test
    void transferIsNoFailover() {
        final int old = leader();
        final int next = old % 3 + 1;
        button("Make leader: node " + next).click();
        assertThat(page.locator("#story-text")).containsText("Node " + next + " was elected");

        assertOnlyMissing(old);
        assertOnlyMissing(6 - old - next);
    }

    private void assertOnlyMissing(final int member) {
        stopped.add(member);
        button("Pause: node " + member).click();
        assertThat(page.locator("#story-text"))
                .hasText("Node " + member + " is not responding. The cluster continues without it.");
        button("Resume: node " + member).click();
        assertThat(page.locator("#facts")).containsText(ALL_ANSWER);
        stopped.remove(member);
    }

    @Test
    void errorsNameTheMissingMajority() throws IOException {
        isFailureExpected = true;
        createQueue("MAXDELIVER 5");
        final long index = client.append(bytes("before"));
        final Page queue = page.context().newPage();
        queue.navigate(page.url() + "?stream=q&group=g");
        assertThat(queue.locator("#job-status")).containsText("There are no jobs");
        final int survivor = leader();
        for (final int member : List.of(survivor % 3 + 1, (survivor + 1) % 3 + 1)) {
            stopped.add(member);
            button("Pause: node " + member).click();
        }
        assertThat(page.locator("#story-text"))
                .hasText(Pattern.compile("^Nodes \\d and \\d are not responding\\. 2 of 3 members must be"));
        picture("no-majority.png");

        link("Log").click();
        enter("#jump-to", "before");
        final List<Route> held = hold("/append");
        enter("#message", "during the outage");
        assertWaits(button("Append"));
        awaitFirst(held).resume();

        for (final Locator error : List.of(
                page.locator("#answer"),
                page.locator("#entries-more"),
                queue.locator("#group-state"),
                queue.locator("#job-status"))) {
            assertThat(error).containsText("the cluster has no majority, with only 1 of 3 voters responding");
        }
        for (final int member : stopped) {
            clone.cluster("resume", Integer.toString(member));
        }
        stopped.clear();
        assertEquals(index, client.lastFresh());
    }

    @Test
    void failoverInABulkRequeueReturnsEachJobOnce() throws IOException {
        createQueue("REDELIVER 600000 MAXDELIVER 5");
        addJobs(DEAD_JOBS);
        releaseJobs(DEAD_JOBS, "FATAL", "");
        assertEquals(DEAD_JOBS, length("q:dead"));
        final int leader = leader();
        visit("stream=q&group=g");
        final List<Route> held = hold("/change-selected");
        confirm("Requeue all dead jobs");

        killInTheMiddle(leader, awaitFirst(held), () -> length("q:dead") < DEAD_JOBS, () -> length("q:dead") > 0);

        final long reported = awaitOutcome("Requeued (\\d+) of " + DEAD_JOBS + " jobs[.;]");
        final long left = length("q:dead");
        assertEquals(DEAD_JOBS, left + counts().ready());
        if (hasSucceeded()) {
            assertEquals(List.of((long) DEAD_JOBS, 0L), List.of(reported, left));
        } else {
            assertTrue(reported <= DEAD_JOBS - left, () -> reported + " reported, and " + left + " left");
            confirm("Requeue all dead jobs");
            assertThat(page.locator("#outcome")).hasText("Requeued " + left + " of " + left + " jobs.");
        }
        assertEquals(DEAD_JOBS, counts().ready());
        assertEquals(0, length("q:dead"));
    }

    @Test
    void failoverInAPurgeIsReportedAndSparesRunningJobs() throws IOException {
        createQueue("REDELIVER 600000 MAXDELIVER 5");
        addJobs(WAITING_JOBS + 1);
        releaseJobs(WAITING_JOBS, "FAIL", " DELAY 3600000");
        run("XREADGROUP GROUP g w STREAMS q >");
        final int leader = leader();
        visit("stream=q&group=g");
        final List<Route> held = hold("/purge");
        purge();

        killInTheMiddle(
                leader, awaitFirst(held), () -> counts().retrying() < WAITING_JOBS, () -> counts().retrying() > 0);

        final long reported = awaitOutcome("(?:^Dropped|incomplete: it has dropped at least) (\\d+) jobs?");
        final long left = counts().retrying();
        if (hasSucceeded()) {
            assertEquals(WAITING_JOBS, reported);
            assertFalse(counts().isPaused());
        } else {
            assertTrue(reported <= WAITING_JOBS - left, () -> reported + " reported, and " + left + " left");
            assertThat(page.locator("#outcome")).containsText("the group is paused until you resume it");
            purge();
            assertThat(page.locator("#outcome")).hasText("Dropped " + left + " jobs. The group is still paused.");
        }
        assertEquals(List.of(0L, 1L), List.of(counts().retrying(), counts().inFlight()));
    }

    private void purge() {
        button("Purge this group").click();
        page.locator("#confirm-input").fill("purge");
        page.locator("#confirm-yes").click();
    }

    /** Delivers the first jobs, a thousand at a time, and sends XNACK for them. */
    private static void releaseJobs(final int count, final String mode, final String options) {
        for (int first = 1; first <= count; first += 1000) {
            run("XREADGROUP GROUP g w COUNT 1000 STREAMS q >");
            final String ids = IntStream.range(first, first + 1000)
                    .mapToObj(Integer::toString)
                    .collect(Collectors.joining(" "));
            run("XNACK q g " + mode + " IDS 1000 " + ids + options);
        }
    }

    /** The console runs in short steps until then, so that it can't finish while the test is looking. */
    private void killInTheMiddle(
            final int leader, final Route request, final BooleanSupplier hasBegun, final BooleanSupplier hasMore)
            throws IOException {
        isFailureExpected = true;
        clone.pauseConsole();
        try {
            request.resume();
            page.unrouteAll();
            ProcessCluster.untilTrue("the first change", () -> {
                clone.stepConsole();
                return hasBegun.getAsBoolean();
            });
            assertTrue(hasMore.getAsBoolean(), "the action has finished in one step");
            stopped.add(leader);
            clone.killDuringRequest(leader);
        } finally {
            clone.resumeConsole();
        }
    }

    /** Returns the number of jobs that the page reports. */
    private long awaitOutcome(final String pattern) {
        final Locator outcome = page.locator("#outcome:has(b)");
        assertThat(outcome).containsText(Pattern.compile(pattern));
        final Matcher number = Pattern.compile(pattern).matcher(outcome.textContent());
        assertTrue(number.find());
        return Long.parseLong(number.group(1));
    }

    /** An action survives a failover unless the reply to one of its changes is lost. */
    private boolean hasSucceeded() {
        return page.locator("#outcome.good").isVisible();
    }
}
