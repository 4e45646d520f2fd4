package io.quorumlog.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Download;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Mouse;
import com.microsoft.playwright.Route;
import io.quorumlog.client.Election;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.process.ProcessCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The console's forms, and its pages for the log and for streams. */
@NullMarked
final class ConsoleStreamsIT extends ConsoleFixture {
    @Test
    void appendIsSentOnceAndWaitsForItsReply() {
        link("Log").click();
        final long before = client.append(bytes("before"));
        final List<Route> held = hold("/append");
        page.locator("#message").fill("once");

        button("Append").dblclick();
        page.locator("#message").press("Enter");

        assertWaits(button("Append"));
        picture("waiting.png");
        awaitFirst(held).resume();
        assertThat(page.locator("#answer")).containsText("Appended as entry");
        assertThat(button("Append")).isEnabled();
        assertEquals(1, held.size());
        assertEquals(1, client.read(before + 1, 10).size());
    }

    @Test
    void confirmedActionWaitsAlsoAfterItsViewWasLeft() {
        run("XADD a 1 f v");
        visit("stream=a");
        final List<Route> held = hold("/create-group");
        button("Create a group").click();
        enter("#confirm-input", "readers");

        link("Log").click();
        page.goBack();

        assertWaits(button("Create a group"));
        button("Create a group").press("Enter");
        assertThat(page.locator("#confirm")).isHidden();
        awaitFirst(held).resume();
        assertThat(button("Create a group")).isEnabled();
        assertEquals(1, held.size());
    }

    @Test
    void secondClickOfADoubleClickConfirmsNothing() {
        run("XADD a 1 f v");
        visit("stream=a");
        page.locator("#message-list summary").click();
        button("Delete 1-0").click();

        page.locator("#confirm-yes").hover();
        page.mouse().down(new Mouse.DownOptions().setClickCount(2));
        page.mouse().up(new Mouse.UpOptions().setClickCount(2));

        assertThat(page.locator("#confirm")).isVisible();
        assertEquals(1, length("a"));
    }

    @Test
    void streamStartsWithAnEmptyForm() {
        List.of("a", "b").forEach(stream -> run("XADD " + stream + " * f v"));
        visit("stream=a");
        enter("#stream-add textarea", "sent");
        assertThat(page.locator("#stream-add output")).containsText("Added as");
        page.locator("#stream-add textarea").fill("draft");
        button("Another field").click();

        openStream("b");

        assertThat(page.locator("#stream-add textarea")).hasCount(1);
        assertThat(page.locator("#stream-add textarea")).hasValue("");
        assertThat(page.locator("#stream-add output")).isEmpty();

        final List<Route> held = hold("/add");
        enter("#stream-add textarea", "late");
        assertWaits(button("Add"));
        openStream("a");
        assertThat(button("Add")).isEnabled();
        isFailureExpected = true;
        awaitFirst(held).abort();
        assertThat(page.locator("#outcome")).containsText("Uncertain: adding to b:");
        assertThat(page.locator("#stream-add output")).isEmpty();
    }

    private void openStream(final String name) {
        link("Streams").first().click();
        link(name).click();
        assertThat(page.locator("#stream-title")).hasText("Streams / " + name);
    }

    @Test
    void firstMessageLinksToItsStream() {
        page.locator("#first-stream").fill(" <b>demo ");
        enter("#first-add textarea", "hello");
        assertThat(page.locator("#first-add output")).containsText("Added as");
        picture("first-message.png");

        link("Show it in the stream <b>demo").click();

        assertThat(page.locator("#message-list")).containsText("text hello");
    }

    @Test
    void protectedStreamsAreReadOnly() {
        isFailureExpected = true;
        run("XADD machine:press:log * temperature 80");
        try (Election _ =
                Election.join(client, "beat", "host", Duration.ofMinutes(5), _ -> Thread.sleep(Long.MAX_VALUE))) {
            ProcessCluster.untilTrue("a holder", () -> length("election:beat:lease") > 0);
            assertReadOnly("election:beat:lease");

            link("Cluster").click();
            page.locator("#first-stream").fill("election:beat:lease");
            enter("#first-add textarea", "mine");
            assertThat(page.locator("#first-add output")).containsText("only its library may change it");
        }
        visit("stream=machine:press:log");
        assertThat(button("Delete this stream")).isVisible();
    }

    private void assertReadOnly(final String stream) {
        visit("stream=" + stream);
        assertThat(page.locator("#stream-state")).containsText("The stream is read-only");
        page.locator("#message-list summary").first().click();
        assertThat(page.locator("#stream-view button:visible")).hasCount(0);
        link("state machines and elections").click();
        assertThat(page.locator("#machines-view")).containsText(stream.split(":", -1)[1]);
    }

    @Test
    void holderThatNoLongerRenewsIsMarked() {
        link("Machines").click();
        final Locator elections = page.locator("#lease-list li");
        try (Election _ =
                Election.join(client, "alive", "host", Duration.ofSeconds(3), _ -> Thread.sleep(Long.MAX_VALUE))) {
            assertThat(elections).containsText("and renews it");

            // A killed holder leaves its last renewal behind.
            final List<Object> copy = new ArrayList<>(List.of("XADD", "election:killed:lease", "*"));
            copy.addAll(StreamReplies.messages(client.command("XREVRANGE", "election:alive:lease", "+", "-"))
                    .getFirst()
                    .fields());
            StreamReplies.checked(client.command(StreamReplies.words(copy.toArray())));

            assertThat(elections).containsText(new String[] {"and renews it", "but has not renewed it for"});
        }
    }

    @Test
    void numberOfNewerEntriesIsNeverGuessed() {
        link("Log").click();
        client.append(bytes("paused here"));
        assertThat(page.locator("#entries .entry").first()).containsText("paused here");
        button("Pause").click();

        client.appendAll(Collections.nCopies(3, bytes("few")));
        assertThat(page.locator("#hold")).hasText("Newest (3 more)");
        client.appendAll(Collections.nCopies(300, bytes("many")));
        assertThat(page.locator("#hold")).hasText("Newest (at least 50 more)");

        page.reload();
        assertThat(page.locator("#entries .entry").first()).containsText("paused here");
    }

    @Test
    void logIsReadForwardFromAUrlAndAnyEntryIsDownloaded() throws IOException {
        final List<Long> indexes = client.appendAll(
                IntStream.range(0, 25).mapToObj(i -> bytes("entry " + i)).toList());
        final Locator oldest = page.locator("#entries .payload").last();
        link("Log").click();
        enter("#jump-to", indexes.getFirst().toString());
        assertThat(oldest).hasText("entry 0");

        button("Newer").click();
        assertThat(oldest).hasText("entry 10");
        page.reload();
        assertThat(oldest).hasText("entry 10");
        page.locator("#entries .index").last().click();
        picture("log-forward.png");
        final Download download =
                page.waitForDownload(() -> link("Download 8 bytes").click());
        assertArrayEquals(bytes("entry 10"), Files.readAllBytes(download.path()));
        button("Newer").click();
        assertThat(oldest).hasText("entry 20");
        assertThat(button("Newer")).isHidden();
        page.goBack();
        assertThat(oldest).hasText("entry 10");
    }

    @ParameterizedTest
    @ValueSource(strings = {"Asia/Kolkata", "America/New_York"})
    @OpensItsOwnPage
    void printedTimeIsPastedAndFebruary30IsRefused(final String zone) {
        final long noonMs = Instant.parse("2026-03-02T12:00:00Z").toEpochMilli();
        List.of(-1, 0, 1).forEach(second -> run("XADD times " + (noonMs + 1000 * second) + " second " + second));
        open(new Browser.NewContextOptions().setTimezoneId(zone));
        visit("stream=times");
        final String printed = page.locator("#message-list time").nth(1).textContent();

        for (final String time : List.of(printed, "2026-03-02T14:00:00+02:00")) {
            enter("#message-query", time);
            assertThat(page.locator("#message-list")).containsText("From " + noonMs + " onward");
            link("Follow live").click();
            assertThat(page.locator("#message-list")).containsText("Live");
        }
        assertRefusesFebruary30("#message-query");

        client.append(bytes("find me"));
        link("Log").click();
        assertThat(page.locator("#entries .entry").first()).containsText("find me");
        final Locator time = page.locator("#entries time").first();
        final long atMs = Instant.parse(time.getAttribute("datetime")).toEpochMilli();
        enter("#jump-to", time.innerText());
        assertThat(page).hasURL(Pattern.compile("at=" + atMs));
        assertThat(page.locator("#entries")).containsText("find me");
        assertRefusesFebruary30("#jump-to");
    }

    private void assertRefusesFebruary30(final String field) {
        final String url = page.url();
        enter(field, "2026-02-30 12:00");
        assertThat(page.locator(field))
                .hasJSProperty("validationMessage", "The date or time 2026-02-30 12:00 does not exist.");
        assertEquals(url, page.url());
    }

    @Test
    void groupNameIsTrimmedAndWhatIsDeletedOffersNothing() {
        run("XADD a 1 f v");
        visit("stream=a");
        button("Create a group").click();
        enter("#confirm-input", "  ");
        assertThat(page.locator("#confirm")).isVisible();
        enter("#confirm-input", " readers ");
        link("readers").click();
        assertThat(button("Purge this group")).isVisible();

        assertEquals(new Reply.Number(1), client.command("XGROUP", "DESTROY", "a", "readers"));
        assertThat(page.locator("#group-state")).containsText("This group is gone");
        assertThat(page.locator("#group-view button:visible")).hasCount(0);
        picture("group-gone.png");

        link("a").click();
        assertThat(button("Delete this stream")).isVisible();
        run("DEL a");
        assertThat(page.locator("#stream-state")).containsText("This stream is gone");
        assertThat(page.locator("#stream-view button:visible")).hasCount(0);
        run("XADD a 1 f v");
        assertThat(button("Delete this stream")).isVisible();
    }
}
