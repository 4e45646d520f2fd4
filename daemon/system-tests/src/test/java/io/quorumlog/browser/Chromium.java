package io.quorumlog.browser;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import com.microsoft.playwright.Browser;
import com.microsoft.playwright.BrowserContext;
import com.microsoft.playwright.BrowserType;
import com.microsoft.playwright.Page;
import com.microsoft.playwright.Playwright;
import io.quorumlog.process.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Predicate;
import org.opentest4j.TestAbortedException;

/** The browser, and what its pages complain about. */
final class Chromium implements AutoCloseable {
    /** Where {@code npm ci} has put the driver, which is written for Node.js, and the judge of accessibility. */
    static final Path PACKAGES = Version.ROOT
            .resolve("client/console/src/web/node_modules")
            .toAbsolutePath()
            .normalize();

    private final Playwright playwright;
    private final Browser browser;
    private final List<String> complaints = new ArrayList<>();

    private Chromium(final Playwright playwright, final Browser browser) {
        this.playwright = playwright;
        this.browser = browser;
    }

    static Chromium start() throws IOException {
        final Path program = program("chromium", "install Debian's package chromium");
        final Path node = program("node", "install Node.js");
        final Path driver = PACKAGES.resolve("playwright-core");
        need(Files.isDirectory(driver), "playwright-core is missing: npm ci --prefix client/console/src/web");
        // The driver's folder as Playwright for Java would unpack it.
        final Path folder =
                Files.createDirectories(Path.of("target/playwright")).toAbsolutePath();
        link(folder.resolve("package"), driver);
        link(folder.resolve("node"), node);
        System.setProperty("playwright.cli.dir", folder.toString());
        final Playwright playwright = Playwright.create();
        try {
            // Emulating a GPU costs more than drawing without one.
            final BrowserType.LaunchOptions options =
                    new BrowserType.LaunchOptions().setExecutablePath(program).setArgs(List.of("--disable-gpu"));
            return new Chromium(playwright, playwright.chromium().launch(options));
        } catch (final RuntimeException e) {
            playwright.close();
            throw e;
        }
    }

    private static Path program(final String name, final String remedy) {
        final Path path = Arrays.stream(System.getenv("PATH").split(":"))
                .map(directory -> Path.of(directory, name))
                .filter(Files::isExecutable)
                .findFirst()
                .orElse(null);
        need(path != null, name + " is not on the path: " + remedy);
        return path;
    }

    /** Skips a person's tests where something is missing; the build's own fail. */
    private static void need(final boolean isThere, final String problem) {
        if (!isThere) {
            assertNotEquals("true", System.getenv("CI"), problem);
            throw new TestAbortedException(problem);
        }
    }

    private static void link(final Path link, final Path target) throws IOException {
        Files.deleteIfExists(link);
        Files.createSymbolicLink(link, target);
    }

    /** A window of its own, like that of another person. */
    Page open(final Browser.NewContextOptions options) {
        final BrowserContext context = browser.newContext(options);
        context.setDefaultTimeout(30_000);
        final Page page = context.newPage();
        page.onPageError(complaints::add);
        page.onDialog(dialog -> {
            complaints.add("dialog: " + dialog.message());
            dialog.dismiss();
        });
        page.onConsoleMessage(message -> {
            if (message.type().equals("error") || message.type().equals("warning")) {
                complaints.add(message.text() + " at " + message.location());
            }
        });
        return page;
    }

    /** Checks that no page has broken a rule of its own, thrown an error or opened a dialog since the last call. */
    void assertNoComplaints(final Predicate<String> expected) {
        final List<String> left = complaints.stream().filter(expected.negate()).toList();
        complaints.clear();
        assertEquals(List.of(), left);
    }

    @Override
    public void close() {
        browser.close();
        playwright.close();
    }
}
