package io.quorumlog.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.BoundingBox;
import com.microsoft.playwright.options.ColorScheme;
import com.microsoft.playwright.options.ReducedMotion;
import io.quorumlog.client.Election;
import io.quorumlog.client.streams.JobRecord;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.process.ProcessCluster;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** What a person does on the console's page. */
final class ConsolePageIT extends ConsoleFixture {
    /** In {@code - button "Pause" [expanded]}. */
    private static final Pattern NAME = Pattern.compile("^- '?(\\w+ \"[^\"]+\")");

    // Appending.

    @Test
    void whatIsTypedEntersTheLogOfAllMembers() {
        link("Log").click();
        final Locator message = page.getByLabel("Append an entry");
        message.fill("hello");
        message.press("Enter");

        assertThat(page.locator("#answer"))
                .containsText(Pattern.compile(
                        "^Appended as entry [\\d,]+ in \\d+\\.\\d\\sms\\. It is on disk on a majority"));
        assertThat(page.getByText("Filled: the node has flushed the entry")).isVisible();
        final Locator newest = page.locator("#entries .entry").first();
        assertThat(newest).containsText("hello");
        assertThat(newest.locator(".yes")).hasCount(3);
        assertThat(message).hasValue("");
        assertEquals("hello", text(client.read(client.last(), 1).get(0).payload()));
        assertThat(page).hasTitle(Pattern.compile("^Node \\d is the leader, term \\d+, 3 of 3 reachable · quorumlog$"));
        picture("log.png");
    }

    @Test
    void whateverAnEntryHoldsIsShownAsText() {
        link("Log").click();
        client.append(bytes("<img src=x onerror=alert(1)><script>alert(2)</script>"));
        client.append(bytes("abc\u202edef\0ghi"));
        client.append(new byte[] {(byte) 0xff, 0, 1});
        client.append(bytes("x".repeat(1 << 20)));

        final Locator payloads = page.locator("#entries .payload");
        assertThat(payloads.nth(3)).hasText("<img src=x onerror=alert(1)><script>alert(2)</script>");
        assertThat(payloads.nth(2)).hasText("abc\\u202edef\\u0000ghi");
        assertThat(payloads.nth(1)).hasText("ff 00 01");
        assertThat(page.locator("#entries img, #entries script")).hasCount(0);
        page.locator("#entries .index").first().click();
        assertEquals(4096, payloads.first().textContent().length());
        assertThat(page.getByRole(AriaRole.LINK, new Page.GetByRoleOptions().setName("Download 1,048,576 bytes")))
                .isVisible();
        for (final String format : List.of("JSON", "Hex")) {
            page.getByLabel(format).check();
            assertThat(payloads.nth(1)).hasText("ff 00 01");
        }
    }

    @Test
    void whatCameBetweenIsNotOverlooked() {
        link("Log").click();
        isFailureExpected = true;
        page.getByLabel("Only if nothing else is appended first").check();
        final long between = client.append(bytes("between"));
        page.getByLabel("Append an entry").fill("mine");
        button("Append").click();

        assertThat(page.locator("#answer"))
                .containsText(String.format("Not appended. Entry %,d was appended in the meantime.", between));
        button("Show the new entries").click();
        assertThat(page.locator("#entries .entry")).hasCount(1);
        assertThat(page.locator("#entries .entry")).containsText("between");
        button("Append anyway").click();
        assertThat(page.locator("#entries .entry").first()).containsText("mine");
    }

    // Looking.

    @Test
    void anIndexATimeAndATextAreFound() {
        link("Log").click();
        final long first = client.append(bytes("needle 1"));
        for (int i = 0; i < 20; i++) {
            client.append(bytes("hay " + i));
        }
        final Locator jump = page.getByRole(AriaRole.SEARCHBOX);
        final Locator entries = page.locator("#entries .entry");

        jump.fill(Long.toString(first));
        jump.press("Enter");
        assertThat(page.locator("#entries-note")).containsText(String.format("From entry %,d onward.", first));
        assertThat(entries.last()).containsText("needle 1");
        button("Older").click();
        assertThat(page.locator("#entries-note")).containsText(String.format("Before entry %,d.", first));

        jump.fill("needle");
        jump.press("Enter");
        assertThat(page.locator("#entries-note")).containsText("1 entry with “needle”.");
        assertThat(entries).hasCount(1);
        jump.fill("no such text");
        jump.press("Enter");
        assertThat(page.locator("#entries-note")).containsText("No plain entry contains “no such text”.");

        jump.fill("1999-12-31");
        jump.press("Enter");
        assertThat(entries.last()).containsText("90071992547409931234");
        jump.fill("");
        jump.press("Enter");
        assertThat(entries.first()).containsText("hay 19");
    }

    // The cluster.

    @Test
    void aKilledLeaderIsReplacedAndItsElectionCanBeWatched() {
        final int old = leader();
        stopped.add(old);
        button("Kill node " + old).click();

        assertThat(page.locator("#facts")).containsText("2 of 3 reachable");
        assertThat(page.locator("#story-text")).containsText("Node " + old + " stopped responding.");
        assertThat(page.locator("#story")).isFocused();
        final int next = leader();
        assertTrue(next != old, "node " + next + " leads still");
        assertThat(page.locator("#marks button").last()).containsText("Term ");

        button("Watch it in slow motion").click();
        assertThat(page.locator("#steps-title")).hasText("How node " + next + " became the leader");
        assertThat(button("Pause")).isFocused();
        page.keyboard().press("Space");
        final Locator steps = page.locator("#step-list li");
        assertThat(steps.filter(new Locator.FilterOptions().setHasText("lost its connection to node"))
                        .first())
                .isVisible();
        assertThat(steps.filter(new Locator.FilterOptions().setHasText("Node\u00a0" + next + " is leader")))
                .hasCount(1);
        assertThat(steps.last()).containsText(Pattern.compile("commits entry|follows node"));
        page.keyboard().press("Home");
        assertThat(steps.first().getByRole(AriaRole.BUTTON)).hasAttribute("aria-current", "step");
        page.keyboard().press("ArrowRight");
        assertThat(steps.nth(1)).hasClass("current");
        steps.filter(new Locator.FilterOptions().setHasText("votes for node"))
                .first()
                .click();
        assertThat(page.locator("#now")).containsText("votes for node");
        page.screenshot(new Page.ScreenshotOptions().setPath(PICTURES.resolve("replay.png")));
        page.keyboard().press("Escape");

        button("Restart node " + old).first().click();
        assertThat(page.locator("#facts")).containsText(ALL_ANSWER);
        stopped.clear();
    }

    @Test
    void aMemberIsPausedResumedAndMadeLeader() {
        final int follower = leader() % 3 + 1;
        stopped.add(follower);
        button("Pause: node " + follower).click();
        assertThat(page.locator("#facts")).containsText("2 of 3 reachable");
        assertThat(row(follower)).containsText("connected, but not responding");
        assertThat(row(follower)).isFocused();
        button("Resume: node " + follower).click();
        assertThat(page.locator("#facts")).containsText(ALL_ANSWER);
        stopped.clear();

        button("Make leader: node " + follower).click();
        assertThat(page.locator("#headline")).hasText("Node " + follower + " is the leader");
        assertThat(row(follower).locator(".role")).containsText("leader");
        assertThat(row(follower)).isFocused();
    }

    @Test
    void aBrowserKeepsTheKeyAndShowsNothingWithoutIt() {
        final Page secondTab = page.context().newPage();
        secondTab.navigate(clone.address().replaceFirst("#.*", ""));
        assertThat(secondTab.locator("#facts")).containsText(ALL_ANSWER);
        secondTab.close();

        page.evaluate("localStorage.clear()");
        isFailureExpected = true;
        page.reload();

        assertThat(page.locator("#facts")).containsText("the access key is missing or wrong");
        assertThat(button("Kill: node 1")).isHidden();

        page.navigate(clone.address());
        assertThat(page.locator("#facts")).containsText(ALL_ANSWER);
    }

    @Test
    void theConsoleMayEndAndComeBack() throws IOException {
        link("Log").click();
        isFailureExpected = true;
        page.getByLabel("Append an entry").fill("typed before");
        clone.killConsole();
        assertThat(page.locator("h1")).containsText("The console has stopped. Start it again with scripts/client web");
        button("Append").click();
        assertThat(page.locator("#answer"))
                .containsText("Not appended: the console has stopped. Your text is still here.");

        clone.startConsole();
        assertThat(page.locator("#facts")).containsText(ALL_ANSWER);
        button("Send it again").click();
        assertThat(page.locator("#entries .entry").first()).containsText("typed before");
    }

    @Test
    void aPageThatNobodySeesClosesItsStream() {
        link("Log").click();
        isFailureExpected = true;
        final AtomicInteger closed = new AtomicInteger();
        page.onRequestFailed(request -> closed.addAndGet(request.url().endsWith("/events") ? 1 : 0));
        hide(true);
        page.waitForCondition(() -> closed.get() == 1);

        final long index = client.append(bytes("while nobody looked"));
        page.waitForRequest("**/events", () -> hide(false));
        assertThat(page.locator("#entries .entry").first()).containsText(String.format("%,d", index));
    }

    /** A browser without a window never hides a page by itself. */
    private void hide(final boolean isHidden) {
        page.locator("html")
                .evaluate(
                        "(html, hidden) => {"
                                + " Object.defineProperty(document, 'hidden', {value: hidden, configurable: true});"
                                + " document.dispatchEvent(new Event('visibilitychange')); }",
                        isHidden);
    }

    // Streams.

    @Test
    @OpensItsOwnPage
    void namesAndMessagesAreShownAsText() {
        final String hostile = "<img src=x onerror=alert(1)>&\u202e" + "w".repeat(200);
        final String shown = hostile.replace("\u202e", "\\u202e");
        client.command("XADD", hostile, "1", "<b>", "<script>alert(1)</script>");
        client.command("XGROUP", "CREATE", hostile, hostile, "0");
        client.command("XREADGROUP", "GROUP", hostile, hostile, "STREAMS", hostile, ">");
        open(new Browser.NewContextOptions().setViewportSize(390, 844), JUDGE);
        link(shown).click();
        final Locator messages = page.locator("#message-list li");
        assertThat(messages).containsText("1-0<b> <script>alert(1)</script>");
        client.command(
                bytes("XADD"), bytes(hostile), bytes("2"), new byte[] {(byte) 0xff, 0}, bytes("x".repeat(65_600)));
        assertThat(messages.first()).containsText("2-0ff 00 xxx");
        messages.first().click();
        assertThat(page.getByText("and 66 more bytes")).isVisible();
        assertFits("a stream");
        isFailureExpected = true;
        enter("#stream-add textarea", "x");
        assertThat(page.locator("#stream-add output")).containsText("are not times");
        link(shown).click();
        assertThat(page.locator("#job-list")).containsText("with " + shown + ", attempt 1");
        assertFits("a group");
        assertThat(page.locator("main img, main script, .rows b")).hasCount(0);
    }

    @Test
    @OpensItsOwnPage
    void stuckMessageIsFoundAndFreed() {
        isFailureExpected = true;
        final long firstMs = System.currentTimeMillis() - 600_000;
        for (int i = 0; i < 33; i++) {
            run("XADD events-" + i + " * n 1");
            run("XADD orders " + (firstMs + 1000 * i) + " order {\"id\":" + i + ",\"items\":[\"lamp-" + i + "\"]}");
        }
        final String stuck = firstMs + "-0";
        run("XGROUP CREATE orders billing 0");
        run("XGROUP POLICY orders billing REDELIVER 240000 MAXDELIVER 5 DEADLETTER failed");
        run("XREADGROUP GROUP billing worker-1 COUNT 3 STREAMS orders >");
        run("XCLAIM orders billing worker-2 0 " + stuck + " IDLE 300000");
        run("XNACK orders billing FATAL IDS 1 " + (firstMs + 1000));
        open(new Browser.NewContextOptions().setViewportSize(1280, 900).setReducedMotion(ReducedMotion.REDUCE), JUDGE);
        assertThat(page.locator("#trouble")).containsText(stuck + " is stuck: with worker-2");
        assertThat(page.locator("#trouble")).containsText("1 dead letter in failed");
        inspect("cluster");

        link("orders / billing").click();
        final Locator pending = page.locator("#retrying-jobs li");
        pending.first().locator("summary").first().click();
        assertEquals(
                "{\n  \"id\": 0,\n  \"items\": [\n    \"lamp-0\"\n  ]\n}",
                pending.first().locator("dd .value").innerText());
        pending.first().getByText("Raw value").click();
        assertThat(pending.first().locator(".raw span")).hasText("{\"id\":0,\"items\":[\"lamp-0\"]}");
        inspect("group");
        button("Acknowledge " + stuck).click();
        button("Cancel").click();
        button("Claim " + stuck).click();
        inspect("dialog");
        enter("#confirm-input", "worker-3");
        final Locator running = page.locator("#running-jobs li");
        assertThat(running.first()).containsText("with worker-3");
        button("Acknowledge " + stuck).click();
        button("Acknowledge").click();
        assertThat(running).hasCount(1);
        button("Reset this group").click();
        page.locator("#confirm-input")
                .fill(Instant.ofEpochMilli(firstMs + 26_000).toString());
        assertThat(page.locator("#confirm-preview"))
                .containsText(Pattern.compile("at \\d{4}-\\d\\d-\\d\\d .* lag will be 7 messages"));
        picture("reset.png");
        page.keyboard().press("Enter");
        assertThat(page.locator("#group-chart")).containsText("Lag 7");

        link("failed").first().click();
        button("Requeue all dead letters").click();
        button("Requeue").click();
        assertThat(page.locator("#message-list")).containsText("There are no messages.");
        link("Streams").first().click();
        assertThat(page.locator("#stream-list li").first()).containsText("ordersLength 34Lag 8Pending 1");
        inspect("streams");
        page.locator("#stream-sort").selectOption("name");
        assertThat(page.locator("#stream-list li").first()).containsText("events-0");
        link("More streams").click();
        link("orders").click();
        final Locator messages = page.locator("#message-list li");
        assertThat(messages.first()).containsText("\"lamp-1\"");
        enter("#stream-add textarea", "grüße");
        assertThat(messages.first()).containsText("text grüße");
        inspect("stream");
        enter("#message-query", "lamp-0");
        assertThat(messages).hasCount(1);
        enter("#message-query", Instant.ofEpochMilli(firstMs + 4500).toString());
        page.reload();
        assertThat(messages.first()).containsText("lamp-5");
        page.goBack();
        assertThat(messages.first()).containsText("lamp-0");
    }

    @Test
    @OpensItsOwnPage
    void streamIsManagedAndItsValuesAreNotAltered() {
        isFailureExpected = true;
        client.command("XADD", "audit", "1", "line", "[INFO] user 48312 logged in");
        client.command("XADD", "audit", "2", "json", "[12345678901234567890.10]");
        run("XCFGSET audit MAXAGE 3600000");
        open(new Browser.NewContextOptions().setViewportSize(1280, 900), JUDGE);
        link("Streams").first().click();
        page.locator("#stream-filter").fill("audit");
        link("audit").click();
        assertThat(page.locator("#stream-state")).containsText("2 messages. MAXAGE deletes them after 1 h");
        final Locator messages = page.locator("#message-list li");
        assertEquals(
                "[\n  12345678901234567890.10\n]",
                messages.first().locator("dd .value").textContent());
        enter("#message-query", "48312");
        assertThat(messages).hasCount(1);
        messages.first().locator("summary").first().click();
        assertEquals(
                "[INFO] user 48312 logged in", messages.first().locator("dd").innerText());
        inspect("message");

        button("Delete 1-0").click();
        page.locator("#confirm-yes").click();
        assertThat(page.locator("#stream-state")).containsText("1 message.");
        run(
                "XADD audit 3 user 48312 dead-letter-stream audit dead-letter-id 1-0 dead-letter-group readers dead-letter-deliveries 1");
        button("Create a group").click();
        enter("#confirm-input", "readers");
        button("Requeue 3-0").click();
        page.locator("#confirm-yes").click();
        assertThat(page.locator("#outcome")).containsText("policy has no dead letters in this stream");
        link("readers").click();
        button("Delete this group").click();
        page.locator("#confirm-yes").click();
        assertThat(page.locator("#group-list")).containsText("There are none.");
        button("Delete this stream").click();
        enter("#confirm-input", "delete");
        assertThat(page.locator("#outcome")).containsText("The stream is deleted.");
        assertEquals(new Reply.Number(0), client.command("EXISTS", "audit"));
    }

    @Test
    @OpensItsOwnPage
    void queueIsPausedAndItsJobsAreRetriedAndPurged() {
        isFailureExpected = true;
        for (final String group : List.of("mailer", "audit")) {
            run("XGROUP CREATE emails " + group + " 0 MKSTREAM");
            run("XGROUP POLICY emails " + group
                    + " REDELIVER 600000 BACKOFF 3600000 MAXDELIVER 5 DEADLETTER emails:dead");
        }
        List.of("ada", "bob", "cy", "dee", "eve").forEach(name -> run("XADD emails * to " + name + "@example.com"));
        final List<String> ids = StreamReplies.messages(client.command("XRANGE", "emails", "-", "+")).stream()
                .map(job -> job.id().toString())
                .toList();
        run("XREADGROUP GROUP mailer worker-1 COUNT 3 STREAMS emails >");
        run("XCLAIM emails mailer worker-3 0 " + ids.get(0) + " IDLE 300000 JUSTID");
        run("XNACK emails mailer FAIL IDS 1 " + ids.get(1) + " DELAY 3600000");
        client.command(
                "XNACK", "emails", "mailer", "FATAL", "IDS", "1", ids.get(2), "REASON", "550 <b>no such mailbox</b>");
        run("XCFGSET emails:later SCHEDULE at emails");
        run("XADD emails:later 1 at 2099-01-02T12:00:00Z to last");
        run("XADD emails:later 2 at 2098-01-02T12:00:00Z to first");
        open(new Browser.NewContextOptions().setViewportSize(1280, 900).setTimezoneId("UTC"), JUDGE);

        link("Queues").click();
        final Locator queues = page.locator("#queue-list li");
        assertThat(queues.filter(new Locator.FilterOptions().setHasText("mailer")))
                .hasText("emails / mailerScheduled 2Ready 2Running 1Retrying 1Dead 11 dead letter in emails:dead.");
        assertThat(queues.filter(new Locator.FilterOptions().setHasText("audit")))
                .containsText("Dead 0");
        inspect("queues");

        link("emails / mailer").click();
        final Locator counts = page.locator(".counts");
        button("Pause this group").click();
        page.locator("#confirm-yes").click();
        assertThat(page.locator("#group-state")).containsText("Paused since");
        assertThat(page.locator(".policy")).containsText("Timeout10 minBackoffDoubles up to 60 minAttempts5");
        inspect("paused-group");
        assertTrue(client.command("XREADGROUP GROUP mailer c STREAMS emails >".split(" ")) instanceof Reply.Nothing);
        button("Resume this group").click();
        page.locator("#confirm-yes").click();
        button("Retry now " + ids.get(1)).click();
        assertThat(page.locator("#outcome")).containsText("is due now");
        run("XREADGROUP GROUP mailer worker-2 COUNT 1 STREAMS emails >");
        assertThat(page.locator("#running-jobs strong").first())
                .hasText(Pattern.compile("Running for (at least )?\\d+ min"));
        assertThat(button("Retry now " + ids.get(0))).hasCount(0);
        button("Dead-letter " + ids.get(0)).click();
        assertThat(page.locator("#confirm-text")).containsText("stops the handler");
        page.locator("#confirm-yes").click();
        assertThat(counts).hasText("2 Scheduled2 Ready1 Running0 Retrying2 Dead Ended");
        button("Purge this group").click();
        assertThat(page.locator("#confirm-yes")).isEnabled();
        enter("#confirm-input", "purge");
        assertThat(counts).hasText("2 Scheduled0 Ready1 Running0 Retrying2 Dead Ended");

        link("emails:dead").first().click();
        assertThat(page.locator("#message-list")).containsText("Failed in emails / mailer: 550 <b>no such mailbox</b>");
        inspect("dead-letters");
        link("Streams").first().click();
        link("emails:later").click();
        assertThat(page.locator("#message-list li").first()).containsText("Due at 2098-01-02 12:00:00 UTC");
        inspect("scheduled");
        button("Run now 2-0").click();
        page.locator("#confirm-yes").click();
        assertThat(page.locator("#message-list li")).hasCount(1);
        button("Cancel job 1-0").click();
        page.locator("#confirm-yes").click();
        assertThat(page.locator("#message-list")).containsText("There are no messages.");
        assertEquals(new Reply.Number(6), client.command("XLEN", "emails"));
    }

    @Test
    @OpensItsOwnPage
    void failingJobShowsItsReasonAndItsNextAttempt() {
        run("XGROUP CREATE emails mailer 0 MKSTREAM");
        run("XGROUP POLICY emails mailer REDELIVER 600000 MAXDELIVER 5 DEADLETTER emails:dead");
        open(new Browser.NewContextOptions().setViewportSize(1280, 900), JUDGE);
        link("Queues").click();
        link("emails / mailer").click();
        assertThat(page.locator("#failure-list")).hasText("No failure is recorded.");
        assertThat(page.locator("#throughput-chart")).containsText("Added 0Finished 0Failed 0");

        for (int id = 1; id <= 9; id++) {
            run("XADD emails " + id + " to ada@example.com");
        }
        run("XREADGROUP GROUP mailer worker-1 STREAMS emails >");
        run("XACK emails mailer 1 2 3 4 5 6 7");
        client.command("XNACK", "emails", "mailer", "FAIL", "IDS", "1", "8", "DELAY", "3600000", "REASON", "<b>full");

        assertThat(page.locator("#failure-list li")).hasText(Pattern.compile("^<b>full.*, in attempt 1 of job 8-0$"));
        assertThat(page.locator("#job-list")).containsText("Next is attempt 2 of at most 5, due at ");
        for (final String line : List.of("added", "finished", "failed")) {
            // The path of a line that has stayed at 0 has no other height than 110.
            assertThat(page.locator("#throughput-chart ." + line + ".line"))
                    .hasAttribute("d", Pattern.compile(" (?!110[Lh])"));
        }
        inspect("failures");
    }

    @Test
    @OpensItsOwnPage
    void openedJobListsItsAttemptsAsText() {
        final String markup = "<img/src=x/onerror=alert(1)><b>";
        final String stack = "<script>alert(1)</script>\n\tat " + markup + "Mailer.send(Mailer.java:17)\n\tat \u202e"
                + "w".repeat(200);
        run("XGROUP CREATE q g 0 MKSTREAM");
        run("XGROUP POLICY q g REDELIVER 1 MAXDELIVER 5 DEADLETTER q:dead");
        run("XADD q 1 job-type " + markup + " " + markup + " " + markup);
        run("XREADGROUP GROUP g " + markup + "crashed STREAMS q >");
        run("XREADGROUP GROUP g " + markup + " BLOCK 30000 STREAMS q >");
        run("XGROUP POLICY q g REDELIVER 600000 MAXDELIVER 5 DEADLETTER q:dead");
        client.command(
                "XNACK",
                "q",
                "g",
                "FAIL",
                "IDS",
                "1",
                "1",
                "DELAY",
                "0",
                "REASON",
                markup + "full",
                "STACK",
                stack,
                "ATTEMPTS",
                "3");
        run("XREADGROUP GROUP g w STREAMS q >");
        open(new Browser.NewContextOptions().setViewportSize(1280, 900), JUDGE);
        link("Queues").click();
        link("q / g").click();
        assertThat(page.locator("#running-jobs")).containsText("with w, attempt 3 of 3.");

        page.locator("#running-jobs .message-id").click();
        final Locator attempts = page.locator(".attempts li");
        assertThat(attempts).hasCount(2);
        assertThat(attempts.first())
                .hasText(Pattern.compile("^Attempt 1 of at most 5 timed out at .*, with <img.*<b>crashed\\.$"));
        assertThat(attempts.last())
                .hasText(Pattern.compile(
                        "^Attempt 2 of 3 failed at .*, after \\d+ m?s, with <img.*<b>\\.<img.*<b>fullStack"));
        assertThat(page.locator(".stack")).isHidden();
        page.locator(".attempts summary").click();
        assertThat(page.locator(".stack")).hasText(stack.replace("\u202e", "\\u202e"));
        assertThat(page.locator("main img, main script, .rows b")).hasCount(0);
        inspect("attempts");

        run("XNACK q g FAIL IDS 1 1 DELAY 3600000 REASON again");
        assertThat(attempts).hasCount(3);
        run("XNACK q g FATAL IDS 1 1");
        assertThat(page.locator("#dead-jobs .attempts")).containsText("again");
    }

    @Test
    void deletingAJobLeavesTheOtherJobsOfItsKey() {
        run("XGROUP CREATE q g 0 MKSTREAM");
        run("XGROUP POLICY q g REDELIVER 600000 MAXDELIVER 5 DEADLETTER q:dead");
        run("XCFGSET q:scheduled SCHEDULE job-at q REPLACEBY job-key");
        run("XCFGSET q JOBS g q:scheduled q:outcomes");
        for (int i = 0; i < 3; i++) {
            run("XJOBADD q k UNTIL STARTED FIELDS");
            run("XREADGROUP GROUP g w STREAMS q >");
            run("XNACK q g FAIL IDS 1 " + trackedJob("k").messageId() + " DELAY 3600000 REASON failure" + i);
        }
        run("XJOBADD q k UNTIL STARTED AT +1h FIELDS");
        link("Queues").click();
        link("q / g").click();

        final Locator retrying = page.locator("#retrying-jobs .job");
        retrying.nth(1)
                .getByText("Delete", new Locator.GetByTextOptions().setExact(true))
                .click();
        page.locator("#confirm-yes").click();
        assertThat(page.locator("#outcome")).hasText("Deleted 1 of 1 job.");
        assertThat(retrying).hasCount(2);
        page.locator("#scheduled-jobs")
                .getByText("Delete", new Locator.GetByTextOptions().setExact(true))
                .click();
        page.locator("#confirm-yes").click();
        assertThat(page.locator("#scheduled-jobs .job")).hasCount(0);
        final List<Reply> pending = StreamReplies.array(client.command("XPENDING", "q", "g"), 1);
        assertEquals(2, StreamReplies.number(pending.get(0)));

        link("Canceled").click();
        page.locator("#canceled-jobs .message-id").last().click();
        assertThat(page.locator(".attempt-error")).containsText("failure");
        assertThat(page.locator("#canceled-jobs")).not().containsText("job-message");
    }

    @Test
    @OpensItsOwnPage
    void jobIsFoundInAFloodAndActionsApplyToTheMatches() {
        isFailureExpected = true;
        run("XGROUP CREATE emails mailer 0 MKSTREAM");
        run("XGROUP POLICY emails mailer REDELIVER 600000 MAXDELIVER 5 DEADLETTER emails:dead");
        final List<byte[][]> jobs = IntStream.rangeClosed(1, 1003)
                .mapToObj(id -> StreamReplies.words("XADD", "emails", id, "job-type", "welcome", "to", "<" + id + ">"))
                .toList();
        client.commandsOnce(jobs.subList(0, 500));
        client.commandsOnce(jobs.subList(500, jobs.size()));
        run("XREADGROUP GROUP mailer worker-1 COUNT 1000 STREAMS emails >");
        run("XREADGROUP GROUP mailer worker-1 STREAMS emails >");
        run("XNACK emails mailer FAIL IDS 1 1001 DELAY 3600000 REASON <b>full");
        run("XNACK emails mailer FATAL IDS 2 1002 1003");
        final String flood =
                IntStream.rangeClosed(1, 1000).mapToObj(Integer::toString).collect(Collectors.joining(" "));
        run("XNACK emails mailer FAIL IDS 1000 " + flood + " DELAY 3600000 REASON refused");
        open(new Browser.NewContextOptions().setViewportSize(1280, 900), JUDGE);
        assertThat(page.locator("#trouble")).containsText("1,001 jobs are retrying.");
        link("emails / mailer").click();
        assertThat(page.locator("#headline")).hasText("emails");
        assertThat(page.locator("#failure-list li"))
                .containsText(new String[] {"refused1,000 failures", "<b>full1 failure"});

        enter("#job-query", "<1001>");
        assertThat(page.locator("#job-list li")).containsText(new String[] {"1001-0welcometo <1001>"});
        assertThat(page.locator(".job-error")).hasText("<b>full");
        enter("#job-query", "nobody");
        assertThat(page.locator("#job-status")).containsText("ended jobs are kept until");
        link("1,000 failures").click();
        assertThat(page.locator("#job-status")).containsText("Found 1,000 jobs");
        inspect("job-search");
        button("Delete all matching retrying jobs").click();
        assertThat(page.locator("#confirm-preview")).hasText("This applies to 1000 retrying jobs.");
        page.locator("#confirm-yes").click();
        assertThat(page.locator("#outcome")).hasText("Deleted 1000 of 1000 jobs.");
        assertThat(link("1 Retrying")).isVisible();

        link("emails:dead").first().click();
        enter("#message-query", "<1003>");
        button("Requeue all matching dead letters").click();
        page.locator("#confirm-yes").click();
        assertThat(page.locator("#outcome")).hasText("Requeued 1 of 1 job.");
        assertEquals(new Reply.Number(1), client.command("XLEN", "emails:dead"));
    }

    @Test
    @OpensItsOwnPage
    void emptySearchCountsUnknownErrorsAndOffersTheTextWithoutSpaces() {
        isFailureExpected = true;
        run("XGROUP CREATE emails mailer 0 MKSTREAM");
        run("XGROUP POLICY emails mailer REDELIVER 600000 MAXDELIVER 5 DEADLETTER emails:dead");
        run("XADD emails 1 data {\"to\":\"<Müller>\"}");
        run("XADD emails 2 data {}");
        run("XREADGROUP GROUP mailer worker-1 STREAMS emails >");
        run("XNACK emails mailer FAIL IDS 1 1 DELAY 3600000 REASON refused");
        run("XNACK emails mailer FAIL IDS 1 2 DELAY 3600000");
        open(new Browser.NewContextOptions().setViewportSize(1280, 900), JUDGE);
        link("Queues").click();
        link("emails / mailer").first().click();

        enter("#job-query", "\"to\": \"<Müller>\"");
        assertThat(page.locator("#job-status")).containsText("The search is case-sensitive.");
        assertThat(page.locator("#job-status")).containsText("the error of 1 retrying job, which is unknown");
        inspect("empty-job-search");
        link("Search for \"to\":\"<Müller>\"").click();
        assertThat(page.locator("#job-status")).containsText("Found 1 job");
        assertThat(page.locator("#job-status")).not().containsText("case-sensitive");

        button("Dead-letter 1-0").click();
        page.locator("#confirm-yes").click();
        assertThat(page.locator("#dead-jobs .job-error")).hasText("refused");
        link("emails:dead").first().click();
        enter("#message-query", "\"to\": \"<Müller>\"");
        link("Search for \"to\":\"<Müller>\"").click();
        assertThat(page.locator("#message-list .reason")).hasText("refused");
    }

    @Test
    @OpensItsOwnPage
    void onDeadGroupIsShownUnderItsQueue() {
        run("XGROUP CREATE emails mailer 0 MKSTREAM");
        run("XGROUP POLICY emails mailer REDELIVER 600000 MAXDELIVER 5 DEADLETTER emails:dead");
        run("XGROUP CREATE emails:dead on-dead:mailer $ MKSTREAM");
        run("XGROUP POLICY emails:dead on-dead:mailer REDELIVER 600000");
        List.of(1, 2, 3).forEach(id -> run("XADD emails " + id + " to ada"));
        run("XREADGROUP GROUP mailer worker-1 STREAMS emails >");
        run("XNACK emails mailer FATAL IDS 3 1 2 3");
        run("XREADGROUP GROUP on-dead:mailer worker-1 COUNT 2 STREAMS emails:dead >");
        final List<String> letters = StreamReplies.messages(client.command("XRANGE", "emails:dead", "-", "+")).stream()
                .map(letter -> letter.id().toString())
                .toList();
        run("XACK emails:dead on-dead:mailer " + letters.get(0));
        open(new Browser.NewContextOptions().setViewportSize(1280, 900), JUDGE);

        link("Queues").click();
        assertThat(page.locator("#queue-list")).containsText("on-dead:mailer: 1 ready, 1 running, 0 retrying.");
        assertThat(page.locator("#queue-list li")).hasCount(1);
        inspect("on-dead-group");

        link("emails / mailer").click();
        final Locator state = page.locator("#group-state");
        page.locator(".counts").getByText("Dead").click();
        for (final String action : List.of("Requeue " + letters.get(1), "Delete " + letters.get(2))) {
            button(action).click();
            page.locator("#confirm-yes").click();
            assertThat(button(action)).hasCount(0);
        }
        assertThat(state).containsText("1 dead letter in");
        assertThat(state).containsText("on-dead:mailer: 0 ready, 0 running, 0 retrying.");

        link("on-dead:mailer").click();
        assertThat(state).containsText("Each job here is a call");
    }

    @Test
    void reasonWithManyLinesDoesNotFillThePage() {
        run("XGROUP CREATE emails mailer 0 MKSTREAM");
        run("XADD emails 1 to ada");
        run("XREADGROUP GROUP mailer worker-1 STREAMS emails >");
        client.command("XNACK", "emails", "mailer", "FAIL", "IDS", "1", "1", "REASON", "line\n".repeat(200));
        link("Queues").click();
        link("emails / mailer").click();

        assertTrue(page.locator("#failure-list li").boundingBox().height < 450);
    }

    @ParameterizedTest
    @CsvSource({
        "view=cluster, #trouble, Looking for groups in trouble",
        "view=queues, #queue-list, Loading",
        "view=streams, #stream-list, Loading",
        "view=machines, #machine-list, Loading",
        "stream=q, #group-list, Loading",
        "stream=q&group=g, #group-state, Loading",
        "stream=q&group=g, #failure-list, Loading"
    })
    void noViewLooksHealthyBeforeItHasLoaded(final String query, final String part, final String text) {
        page.route(Pattern.compile("/(streams|queues|machines|groups?|messages)(\\?|$)"), unanswered -> {});

        page.navigate(clone.address().replaceFirst("/?(#|$)", "/?" + query + "$1"));

        assertThat(page.locator("#facts")).containsText(ALL_ANSWER);
        assertThat(page.locator(part)).containsText(text);
        assertThat(page.locator(part)).isVisible();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void oldFiguresAreMarkedUntilNewOnesArrive(final boolean leavesTheView) {
        final Locator warning = page.locator("#queues-view").getByText("may be out of date");
        link("Queues").click();
        assertThat(page.locator("#queue-list")).containsText("There are no queues yet");
        assertThat(warning).isHidden();

        final List<Route> held = new ArrayList<>();
        page.route(Pattern.compile("/queues(\\?|$)"), held::add);
        if (leavesTheView) {
            link("Log").click();
            assertThat(warning).hasJSProperty("hidden", false);
            assertThat(warning).isHidden();
            link("Queues").click();
        }
        assertThat(warning).isVisible();

        page.waitForCondition(() -> !held.isEmpty());
        page.route(Pattern.compile("/queues"), Route::resume); // The newest route takes precedence.
        held.get(0).resume();
        assertThat(warning).isHidden();
    }

    @Test
    @OpensItsOwnPage
    void trackedJobIsFollowedByItsKeyAndKeepsItsIdentity() {
        run("XGROUP CREATE q g 0 MKSTREAM");
        run("XGROUP POLICY q g REDELIVER 600000 MAXDELIVER 5 DEADLETTER q:dead");
        run("XCFGSET q:scheduled SCHEDULE job-at q REPLACEBY job-key");
        run("XCFGSET q JOBS g q:scheduled q:outcomes");
        run("XJOBADD q <i>export-17 AT +1h FIELDS job-type export user 17");
        open(new Browser.NewContextOptions().setViewportSize(1280, 900), JUDGE);
        link("q:outcomes").click();
        assertThat(page.locator("#stream-state")).containsText("done and canceled jobs of the queue q / g.");
        assertThat(page.locator("#stream-add")).isHidden();
        link("q / g").click();
        enter("#job-query", "<i>export-17");
        assertThat(page.locator("#job-status")).containsText("Found 1 job with the key or ID");
        button("Run now <i>export-17").click();
        page.locator("#confirm-yes").click();
        assertThat(page.locator("#ready-jobs .message-id")).hasText("<i>export-17");

        run("XJOBADD q <i>export-170 FIELDS job-type export user 170");
        run("XREADGROUP GROUP g w STREAMS q >");
        final JobRecord job = trackedJob("<i>export-17");
        run("XJOBPROGRESS q g w " + job.messageId() + " <b>40%");
        assertThat(page.locator("#running-jobs .job-report")).hasText("Progress: <b>40%");
        final String result = "{\"file\":\"<b>" + "x".repeat(200) + "\"}";
        run("XJOBDONE q g " + job.messageId() + " RESULT " + result);
        assertThat(page.locator("#done-jobs .job-report")).hasText("Result: " + result);

        link("Search for it as text").click();
        button("Cancel job <i>export-170").click();
        page.locator("#confirm-yes").click();
        assertThat(page.locator("#canceled-jobs .message-id")).hasText("<i>export-170");
        page.locator("#done-jobs .message-id").click();
        inspect("tracked-jobs");

        enter("#job-query", job.serial() + ":<i>export-17");
        assertThat(page.locator("#job-status")).containsText("Found 1 job with the key or ID");
        button("Delete <i>export-17").click();
        page.locator("#confirm-yes").click();
        assertThat(page.locator("#outcome")).hasText("Deleted 1 of 1 job.");
        link("Done").click();
        assertThat(page.locator("#job-status")).containsText("There are no done jobs.");

        run("XJOBADD q unwanted FIELDS user 18");
        page.locator("#group-title a").click();
        cancelByDeletingItsMessage("unwanted");

        run("XJOBADD q suspended AT +1h FIELDS user 19");
        run("XCFGSET q:scheduled SCHEDULE OFF");
        page.navigate(page.url().replace("stream=q", "stream=q:scheduled"));
        cancelByDeletingItsMessage("suspended");
    }

    private void cancelByDeletingItsMessage(final String key) {
        final String id = trackedJob(key).messageId().toString();
        page.locator("#message-list .message-id").getByText(id).click();
        button("Delete " + id).click();
        page.locator("#confirm-yes").click();
        assertThat(page.locator("#outcome")).hasText("The message is deleted.");
        assertEquals("canceled", trackedJob(key).state());
    }

    @Test
    void delayedJobHidesNoStuckOne() {
        List.of(
                        "XGROUP CREATE q g 0 MKSTREAM",
                        "XGROUP POLICY q g REDELIVER 1",
                        "XADD q 1 f v",
                        "XADD q 2 f v",
                        "XREADGROUP GROUP g c STREAMS q >",
                        "XNACK q g FAIL IDS 1 1 DELAY 3600000")
                .forEach(ConsoleFixture::run);
        assertThat(page.locator("#trouble")).containsText("Message 2-0 is stuck");
    }

    @Test
    @OpensItsOwnPage
    void machinesAndElectionsAreListedAndTheirStreamsOfferNoWrite() {
        run("XADD machine:store:log * quorumlog-machine 1 kind start");
        run("XADD machine:store:log * quorumlog-machine 1 kind commands version 3");
        run("XADD machine:store:snapshots * quorumlog-machine 1 bytes 1234");
        open(new Browser.NewContextOptions().setViewportSize(1280, 900), JUDGE);
        final Locator machines = page.locator("#machine-list");
        final Locator elections = page.locator("#lease-list");

        try (Election _ = Election.join(
                client, "beat", "<b>host</b>", Duration.ofMinutes(5), lease -> Thread.sleep(Long.MAX_VALUE))) {
            link("Machines").click();
            assertThat(machines).containsText("storeVersion 3Log 2Snapshots 1Its newest snapshot has 1,234 bytes");
            assertThat(machines).containsText("machine protect store");
            assertThat(elections).containsText(Pattern.compile("<b>host</b> has the lease .*, and renews it"));
            inspect("machines");
        }
        assertThat(elections).containsText("Nobody holds the lease.");

        link("store").click();
        run("XPROTECT machine:store:log ON");
        assertThat(page.locator("#stream-state")).containsText("The stream is read-only");
        assertThat(page.locator("#message-list li")).hasCount(2);
        assertThat(page.locator("#stream-view button:not(#stream-add *)")).hasCount(0);
        assertThat(page.locator("#stream-add")).isHidden();
        link("state machines and elections").click();
        assertThat(machines).not().containsText("machine protect store");
    }

    // For everybody.

    @Test
    @OpensItsOwnPage
    void aPhoneNeedsNoScrollingSideways() {
        client.append(bytes("w".repeat(3000)));
        open(new Browser.NewContextOptions().setViewportSize(390, 844).setColorScheme(ColorScheme.DARK));
        assertFits("now");
        picture("phone-dark.png");
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(ColorScheme.LIGHT));
        picture("phone.png");
        link("Log").click();
        page.locator("#entries .index").first().click();
        assertFits("an open entry");
        page.getByLabel("Hex").check();
        assertFits("hexadecimal");
        link("Cluster").click();
        button("Watch it in slow motion").click();
        assertThat(page.locator("#steps")).isVisible();
        assertFits("replay");
    }

    private void assertFits(final String what) {
        final Object width = page.locator("html").evaluate("html => document.scrollingElement.scrollWidth");
        assertEquals(390, width, what);
    }

    /** Their figures are made up, for the real cluster has three. */
    @ParameterizedTest
    @ValueSource(ints = {5, 9})
    void theWordsOfManyMembersStandApart(final int members) {
        final String cluster = IntStream.rangeClosed(1, members)
                .mapToObj(id -> String.format(
                        "{\"id\": %d, \"address\": \"node%d:6500\", \"answers\": true, \"role\": \"%s\", \"term\": 7, \"votedFor\": 0,"
                                + " \"leader\": 0, \"last\": 100000000, \"durable\": 100000000, \"commit\": 100000000,"
                                + " \"lastClient\": 100000000, \"uptimeMs\": 1000, \"liveBytes\": 0, \"reclaimableBytes\": 0, \"blank\": false}",
                        id, id, id == 1 ? "leader" : "pre-candidate"))
                .collect(Collectors.joining(",", "{\"demo\": false, \"members\": [", "]}"));
        final String stream =
                "event: hello\ndata: {\"token\": \"\", \"version\": \"\"}\n\nevent: cluster\ndata: " + cluster + "\n\n";
        page.route("**/events", route -> route.fulfill(new Route.FulfillOptions().setBody(stream)));
        page.setViewportSize(390, 844);
        page.reload();

        assertThat(page.locator("#facts")).containsText(members + " of " + members + " reachable");
        assertFits("the ring");
        final List<BoundingBox> words = page.locator("#ring .word, #ring .detail, #ring .body").all().stream()
                .map(Locator::boundingBox)
                .toList();
        assertEquals(3 * members, words.size());
        final BoundingBox ring = page.locator("#ring").boundingBox();
        for (int i = 0; i < words.size(); i++) {
            final BoundingBox word = words.get(i);
            assertTrue(word.x >= ring.x && word.x + word.width <= ring.x + ring.width, "word " + i + " is cut off");
            assertTrue(word.y >= ring.y && word.y + word.height <= ring.y + ring.height, "word " + i + " is cut off");
            for (int j = 0; j < i; j++) {
                assertTrue(isApart(word, words.get(j)), "words " + i + " and " + j + " meet");
            }
        }
    }

    /** A line of text has some room above and below, which may meet that of the next line. */
    private static boolean isApart(final BoundingBox a, final BoundingBox b) {
        final double room = 4;
        return a.x + a.width <= b.x
                || b.x + b.width <= a.x
                || a.y + a.height <= b.y + room
                || b.y + b.height <= a.y + room;
    }

    @ParameterizedTest
    @ValueSource(strings = {"cluster", "log"})
    void everythingIsReachedByKeyboardAndHasAName(final String view) {
        page.navigate(page.url() + "?view=" + view);
        // The charts and their buttons appear with the first measured append.
        ProcessCluster.untilTrue(
                "all controls",
                () -> client.append(bytes("x")) > 0
                        && page.locator(view.equals("log") ? "#entries .entry >> nth=9" : "#curves")
                                .isVisible());
        // Without updates, no control comes or goes during the test.
        isFailureExpected = true;
        hide(true);
        final Set<String> reached = new LinkedHashSet<>();
        page.locator("body").press("Tab");
        final Locator focused = page.locator("*:focus");
        while (focused.count() == 1 && reached.add(nameOf(focused))) {
            page.keyboard().press("Tab");
        }

        final Locator controls = page.locator(
                "button:visible, textarea:visible, select:visible, input[type=search]:visible, input[type=checkbox]:visible, input:checked:visible");
        for (final Locator control : controls.all()) {
            final String name = nameOf(control);
            assertTrue(reached.contains(name), () -> name + " is not among " + reached);
        }
        assertTrue(controls.count() > 10);
    }

    /** Which control it is, and how a screen reader names it. */
    private static String nameOf(final Locator control) {
        final String tree = control.ariaSnapshot();
        final Matcher name = NAME.matcher(tree);
        assertTrue(name.find(), () -> "no name: " + tree);
        return name.group(1);
    }

    @Test
    @OpensItsOwnPage
    void theJudgeOfAccessibilityFindsNothing() {
        open(new Browser.NewContextOptions().setViewportSize(1280, 900).setReducedMotion(ReducedMotion.REDUCE), JUDGE);
        assertEquals(List.of(), judged("{}"));
        page.emulateMedia(new Page.EmulateMediaOptions().setColorScheme(ColorScheme.DARK));
        picture("desktop-dark.png");
        assertEquals(List.of(), judged("{runOnly: ['color-contrast']}"));
        button("Watch it in slow motion").click();
        assertThat(page.locator("#steps")).isVisible();
        assertEquals(List.of(), judged("{}"));
        link("Log").click();
        assertEquals(List.of(), judged("{}"));
    }

    @Test
    @OpensItsOwnPage
    void withReducedMotionNothingMoves() {
        open(new Browser.NewContextOptions().setViewportSize(1280, 900).setReducedMotion(ReducedMotion.REDUCE));
        page.locator("#first-add textarea").fill("quietly");
        button("Add").click();
        assertThat(page.locator("#first-add output")).containsText("Added as");
        assertThat(page.locator("#ring .dot")).hasCount(0);
        link("Log").click();
        page.getByLabel("Append an entry").fill("quietly");
        button("Append").click();
        assertThat(page.locator("#entries .entry").first()).containsText("quietly");
        assertEquals(0, page.locator("html").evaluate("html => document.getAnimations().length"));
    }
}
