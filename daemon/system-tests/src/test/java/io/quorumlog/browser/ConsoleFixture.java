package io.quorumlog.browser;

import static com.microsoft.playwright.assertions.PlaywrightAssertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.Locator;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Route;
import com.microsoft.playwright.assertions.PlaywrightAssertions;
import com.microsoft.playwright.options.AriaRole;
import com.microsoft.playwright.options.ScreenshotAnimations;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.streams.GroupCounts;
import io.quorumlog.client.streams.JobRecord;
import io.quorumlog.client.streams.StreamReplies;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.process.ProcessCluster;
import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInfo;

/**
 * A browser, and the console of a cluster of three. The tests of a class share them, and each leaves the cluster whole. They run alone,
 * because Chromium aborts its requests whenever another test adds a network interface.
 */
@NullMarked
@SuppressWarnings("NullAway.Init") // JUnit calls the methods that set the fields.
@Tag("slow")
@Tag("timing")
abstract class ConsoleFixture {
    static final Path PICTURES = Path.of("target/console");
    static final Path JUDGE = Chromium.PACKAGES.resolve("axe-core/axe.min.js");
    private static final Pattern HEADLINE = Pattern.compile("Node (\\d) is the leader");
    static final Pattern ALL_ANSWER = Pattern.compile("3 of 3 reachable");

    /** Generous, because tests share few cores. */
    private static final double PATIENCE_MS = 30_000;

    private static Chromium chromium;
    static DemoClone clone;
    static QuorumLogClient client;

    Page page;
    /** A request that is refused on purpose stands on the browser's console, too. */
    boolean isFailureExpected;
    /** The members that a test has killed or paused, and that must be restarted after it. */
    final Set<Integer> stopped = new TreeSet<>();

    /** Marks a test that needs a window with other options. */
    @Retention(RetentionPolicy.RUNTIME)
    @interface OpensItsOwnPage {}

    @BeforeAll
    static void startAll() throws IOException {
        chromium = Chromium.start();
        PlaywrightAssertions.setDefaultAssertionTimeout(PATIENCE_MS);
        clone = DemoClone.start(3);
        client = QuorumLogClient.builder()
                .servers(clone.servers())
                .timeout(ProcessCluster.PATIENCE)
                .build();
        ProcessCluster.untilTrue("streams", () -> client.command("DBSIZE") instanceof Reply.Number);
        client.append(bytes("{\"order\":90071992547409931234,\"items\":[1,2]}"));
    }

    @AfterAll
    static void stopAll() throws IOException {
        if (client != null) {
            client.close();
        }
        if (clone != null) {
            clone.close();
        }
        if (chromium != null) {
            chromium.close();
        }
    }

    @BeforeEach
    void openThePage(final TestInfo test) {
        if (!test.getTestMethod().orElseThrow().isAnnotationPresent(OpensItsOwnPage.class)) {
            open(new Browser.NewContextOptions().setViewportSize(1280, 900));
        }
    }

    void open(final Browser.NewContextOptions options, final Path... scripts) {
        page = chromium.open(options);
        for (final Path script : scripts) {
            page.addInitScript(script);
        }
        page.navigate(clone.address());
        assertThat(page.locator("#facts")).containsText(ALL_ANSWER);
    }

    @AfterEach
    void nothingWasWrong() throws IOException {
        page.unrouteAll(); // A route that is being fulfilled would fail while the page closes.
        page.context().close();
        for (final int member : stopped) {
            clone.cluster("restart", Integer.toString(member));
        }
        client.command("FLUSHALL", "FORCE");
        chromium.assertNoComplaints(text -> isFailureExpected && text.startsWith("Failed to load resource"));
    }

    static JobRecord trackedJob(final String key) {
        return new JobRecord(StreamReplies.array(client.command("XJOBGET", "q", "key:" + key), 1)
                .get(0));
    }

    static void run(final String command) {
        // After a slow reply, the client would repeat a read, and so take further messages.
        final Reply reply = command.startsWith("XREADGROUP")
                ? client.commandsOnce(List.<byte[][]>of(StreamReplies.words((Object[]) command.split(" "))))
                        .get(0)
                : client.command(command.split(" "));
        assertTrue(!(reply instanceof Reply.Failure), reply::toString);
    }

    /** Opens a view as a bookmark does. */
    void visit(final String query) {
        page.navigate(clone.address().replaceFirst("/?#.*", "/?" + query));
    }

    /** Keeps the page's requests to a path from reaching the console, until the test resumes them. */
    List<Route> hold(final String path) {
        final List<Route> held = new ArrayList<>();
        page.route(Pattern.compile(path + "(\\?|$)"), held::add);
        return held;
    }

    Route awaitFirst(final List<Route> held) {
        page.waitForCondition(() -> !held.isEmpty());
        return held.getFirst();
    }

    static void assertWaits(final Locator button) {
        assertThat(button).isDisabled();
        assertThat(button).hasAttribute("aria-busy", "true");
    }

    void confirm(final String action) {
        button(action).click();
        page.locator("#confirm-yes").click();
    }

    /** Creates the stream q with the group g. */
    static void createQueue(final String policy) {
        run("XGROUP CREATE q g 0 MKSTREAM");
        run("XGROUP POLICY q g " + policy + " DEADLETTER q:dead");
    }

    /** Adds jobs to q, whose IDs count from 1. */
    static void addJobs(final int count) {
        IntStream.rangeClosed(1, count)
                .mapToObj(id -> StreamReplies.words("XADD", "q", id, "n", id))
                .gather(Gatherers.windowFixed(500))
                .forEach(client::commandsOnce);
    }

    static GroupCounts counts() {
        return GroupCounts.of(client.command("XINFO", "WAITING", "q", "g", "FULL"));
    }

    static long length(final String stream) {
        return StreamReplies.number(client.command("XLEN", stream));
    }

    void enter(final String selector, final String text) {
        page.locator(selector).fill(text);
        page.keyboard().press("Enter");
    }

    Locator link(final String name) {
        return page.getByRole(
                AriaRole.LINK, new Page.GetByRoleOptions().setName(name).setExact(true));
    }

    /** Checks a view, narrow and wide. */
    void inspect(final String view) {
        page.setViewportSize(390, 844);
        page.waitForFunction("() => document.scrollingElement.scrollWidth === 390");
        picture(view + "-narrow.png");
        page.setViewportSize(1280, 900);
        assertEquals(List.of(), judged("{}"), view);
        picture(view + "-wide.png");
    }

    void picture(final String name) {
        page.screenshot(new Page.ScreenshotOptions()
                .setPath(PICTURES.resolve(name))
                .setFullPage(true)
                .setAnimations(ScreenshotAnimations.DISABLED));
    }

    /** What axe-core finds wrong. */
    @Nullable
    Object judged(final String options) {
        return page.evaluate("async () => (await axe.run(" + options + ")).violations"
                + ".map(found => found.id + ': ' + found.nodes.map(node => node.target).join(', '))");
    }

    int leader() {
        assertThat(page.locator("#headline")).hasText(HEADLINE);
        final Matcher headline = HEADLINE.matcher(page.locator("#headline").textContent());
        assertTrue(headline.find());
        return Integer.parseInt(headline.group(1));
    }

    Locator button(final String name) {
        return page.getByRole(
                AriaRole.BUTTON, new Page.GetByRoleOptions().setName(name).setExact(true));
    }

    Locator row(final int member) {
        return page.locator("#members tr").nth(member - 1);
    }

    static byte[] bytes(final String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    static String text(final byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8);
    }
}
