package io.quorumlog.client.web;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.internal.Access;
import io.quorumlog.fake.FakeNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullAndEmptySource;
import org.junit.jupiter.params.provider.ValueSource;

/** The console among browsers and nodes that play a script. */
@Timeout(60)
class WebConsoleTest {
    private static final String NO_ENTRIES = "{\"entries\":[],\"more\":0}";

    private final FakeNode node = new FakeNode();
    private final FakeNode second = node.peer().withId(2).follows(node);
    private final QuorumLogClient client = client(Duration.ofSeconds(10));
    private final WebConsole console;

    WebConsoleTest() throws IOException {
        console = console(client);
    }

    private QuorumLogClient client(Duration timeout) {
        return QuorumLogClient.builder()
                .servers(node.address())
                .timeout(timeout)
                .build();
    }

    private WebConsole console(QuorumLogClient through) throws IOException {
        return new WebConsole(
                new WebConsole.Settings(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        List.of("console.example"),
                        List.of(node.address()),
                        Access.ANONYMOUS,
                        null,
                        null),
                through);
    }

    @AfterEach
    void closeAll() {
        console.close();
        client.close();
        node.close();
        second.close();
    }

    private Browser browser() {
        return Browser.of(console);
    }

    private Browser page() throws IOException {
        return Browser.page(console);
    }

    /** Appends through another console, whose client soon times out. */
    private Browser.Answer appendImpatiently() throws IOException {
        try (QuorumLogClient impatient = client(Duration.ofMillis(1500));
                WebConsole other = console(impatient)) {
            return Browser.page(other).post("/append", "x");
        }
    }

    // What is served to whom.

    @Test
    void pageIsServedAndNothingElseOfTheProgram() throws IOException {
        Browser.Answer page = browser().get("/");

        assertEquals(200, page.status());
        assertTrue(page.body().startsWith("<!doctype html>"), page.body());
        assertTrue(
                page.head().toLowerCase().contains("content-security-policy: default-src 'none'; script-src 'self'"));
        for (String path :
                List.of("/index.html", "/WebConsole.class", "/../cli/ClientMain.class", "/nosuch.js", "/%2e%2e/x.js")) {
            assertEquals(404, browser().get(path).status(), path);
        }
    }

    @ParameterizedTest
    @CsvSource(
            nullValues = "none",
            value = {
                "421, Host, evil.example",
                "421, Host, localhost.evil.example",
                "403, Origin, none",
                "403, Origin, http://evil.example",
                "403, Origin, null",
                "403, X-Quorumlog-Key, none",
                "403, X-Quorumlog-Key, 00000000000000000000000000000000",
                "403, X-Quorumlog-Token, none",
                "403, X-Quorumlog-Token, 00000000000000000000000000000000",
                "403, Sec-Fetch-Site, cross-site",
                "403, Sec-Fetch-Site, same-site",
            })
    void strangersChangeNothing(int status, String header, String value) throws IOException {
        Browser stranger = page().with(header, value);

        assertEquals(status, stranger.post("/append", "evil").status());
        assertEquals(status, stranger.post("/transfer?to=2", "").status());

        assertEquals(List.of(), node.log());
        assertFalse(node.received().contains("TRANSFER 2"));
    }

    @Test
    void strangersReadNothing() throws IOException {
        for (String path : List.of("/events", "/entries?from=1", "/search?text=a", "/entries/1/payload")) {
            assertEquals(421, browser().with("Host", "evil.example").get(path).status());
            assertEquals(
                    403,
                    browser().with("Origin", "http://evil.example").get(path).status());
            assertEquals(
                    403,
                    browser().with("Sec-Fetch-Site", "cross-site").get(path).status());
        }
        assertEquals(List.of(), node.received());
    }

    @ParameterizedTest
    @NullAndEmptySource
    @ValueSource(strings = "00000000000000000000000000000000")
    void browserWithoutTheKeyGetsOnlyTheFilesOfThePage(String key) throws IOException {
        node.log().add("x");
        Browser other = browser().with("X-Quorumlog-Key", key);

        assertEquals(200, other.get("/").status());
        assertEquals(200, other.get("/main.js").status());
        for (String path : List.of("/entries/1/payload", "/entries?from=1", "/search?text=x", "/streams", "/events")) {
            Browser.Answer answer = other.get(path);
            assertEquals(403, answer.status(), path);
            assertTrue(answer.body().contains("the access key is missing or wrong; open the full URL"), answer.body());
        }
        assertEquals(List.of(), node.received());
    }

    @Test
    void everyConsoleHasItsOwnKey() throws IOException {
        try (WebConsole other = console(client)) {
            assertNotEquals(
                    URI.create(console.url()).getFragment(),
                    URI.create(other.url()).getFragment());
        }
    }

    @Test
    void linkOnAnotherSiteLeadsToThePage() throws IOException {
        Browser follower = browser().with("Sec-Fetch-Site", "cross-site").with("Sec-Fetch-Mode", "navigate");

        assertEquals(200, follower.get("/").status());
        assertEquals(403, follower.get("/entries?from=1").status());
    }

    @Test
    void everyNameOfThisMachineWillDoAtAnyPort() throws IOException {
        for (String host : List.of("localhost", "LOCALHOST:8080", "127.0.0.1:1", "[::1]:8080", "console.example:80")) {
            Browser browser = page().with("Host", host).with("Origin", "http://" + host);

            assertEquals(200, browser.post("/append", "x").status(), host);
        }
        assertEquals(5, node.log().size());
    }

    @Test
    void wrongMethodsAreRefused() throws IOException {
        assertEquals(405, page().send("PUT", "/append", "x").status());
        assertEquals(405, page().post("/entries?from=1", "x").status());
        assertEquals(404, page().get("/append").status());
        assertEquals("", page().send("HEAD", "/", "").body());
        assertEquals(List.of(), node.log());
    }

    @Test
    void withoutADemoClusterNobodyKillsNodes() throws IOException {
        assertEquals(403, page().post("/nodes/1/kill", "").status());
    }

    // Appends, transfers.

    @Test
    void appendIsAnsweredWithItsIndex() throws IOException {
        Browser.Answer answer = page().post("/append", "h\u00ff\u0000\r\n");

        assertTrue(answer.body().matches("\\{\"index\":1,\"micros\":[0-9]+}"), answer.body());
        assertEquals(List.of("h\u00ff\u0000\r\n"), node.log());
    }

    @Test
    void appendBehindAnotherEntryIsRefused() throws IOException {
        node.log().add("a");

        assertEquals(200, page().post("/append?last=1", "b").status());
        Browser.Answer answer = page().post("/append?last=1", "c");

        assertEquals(409, answer.status());
        assertTrue(answer.body().startsWith("{\"last\":2,\"text\":\""), answer.body());
        assertEquals(List.of("a", "b"), node.log());
    }

    @ParameterizedTest
    @CsvSource({
        "-TOOBIG the payload has 5 bytes, 413",
        "-ERR refused, 502",
        "-UNCERTAIN leadership was lost, 504",
        "-NOLEADER none is known, 503",
    })
    void errorSaysWhatHasBecomeOfTheAppend(String reply, int status) throws IOException {
        boolean timesOut = reply.startsWith("-NOLEADER") || reply.startsWith("-UNCERTAIN");
        node.script((words, session) -> {
            boolean isAppend = words.get(0).equals("APPENDONCE");
            if (isAppend) {
                if (timesOut) {
                    node.knowsNoLeader(); // A retry that is in flight at the timeout would be uncertain.
                }
                session.reply(reply + "\r\n");
            }
            return isAppend;
        });

        Browser.Answer answer = timesOut ? appendImpatiently() : page().post("/append", "x");

        assertEquals(status, answer.status(), answer.body());
        assertTrue(answer.body().startsWith("{\"text\":\""), answer.body());
    }

    @Test
    void appendWithoutAnAnswerIsUncertain() throws IOException {
        node.script((words, session) -> words.get(0).equals("APPENDONCE"));

        assertEquals(504, appendImpatiently().status());
    }

    @Test
    void largerThanAnyNodeTakesIsReadAndRefused() throws IOException {
        Browser.Answer answer = page().post("/append", "x".repeat(QuorumLogClient.MAX_PAYLOAD_BYTES + 500_000));

        assertEquals(413, answer.status());
        assertEquals(List.of(), node.log());
    }

    @Test
    void transferAsksTheLeader() throws IOException {
        assertEquals("{}", page().post("/transfer?to=2", "").body());
        assertEquals(400, page().post("/transfer?to=0", "").status());
        assertEquals(400, page().post("/transfer", "").status());

        assertEquals(1, node.received().stream().filter("TRANSFER 2"::equals).count());
    }

    // Entries.

    @Test
    void windowsOfTheLog() throws IOException {
        node.log().addAll(List.of("a", "b", "c"));

        assertEquals(
                "{\"entries\":[{\"index\":2,\"term\":1,\"at\":1000,\"bytes\":1,\"payload\":\"Yg==\"}]}",
                browser().get("/entries?from=2&count=1").body());
        assertEquals(
                browser().get("/entries?from=2&count=1").body(),
                browser().get("/entries?before=3&count=1").body());
        assertEquals(
                browser().get("/entries?from=1").body(),
                browser().get("/entries?at=1000").body());
        for (String wrong :
                List.of("", "?from=-1", "?from=x", "?from=1&count=101", "?at=99999999999999999999", "?from=%zz")) {
            assertEquals(400, browser().get("/entries" + wrong).status(), wrong);
        }
    }

    @Test
    void windowsAndSearchesOfATrimmedLogSayWhatIsMissing() throws IOException {
        node.log().addAll(List.of("a", "b", "c"));
        node.trim(3);

        String entry = "{\"entries\":[{\"index\":3,\"term\":1,\"at\":1000,\"bytes\":1,\"payload\":\"Yw==\"}]";
        assertEquals(
                entry + ",\"trimmed\":[{\"first\":2,\"last\":2}]}",
                browser().get("/entries?from=2").body());
        assertEquals(entry + "}", browser().get("/entries?from=0").body());
        assertEquals(
                "{\"entries\":[],\"trimmed\":[{\"first\":1,\"last\":1}]}",
                browser().get("/entries?before=2").body());
        assertTrue(browser().get("/search?text=a").body().endsWith("{\"end\":\"trimmed\",\"next\":3}\n"));
        Browser.Answer payload = browser().get("/entries/1/payload");
        assertEquals(410, payload.status());
        assertEquals("{\"text\":\"entries below 3 are trimmed\"}", payload.body());
    }

    @Test
    void payloadsAreCutInWindowsAndWholeInDownloads() throws IOException {
        String large = "\u0001".repeat(5000);
        node.log().add(large);

        String entry = browser().get("/entries?from=1").body();
        Browser.Answer download = browser().get("/entries/1/payload");

        assertTrue(entry.contains("\"bytes\":5000,"), entry);
        assertEquals(
                4096, java.util.Base64.getDecoder().decode(entry.replaceAll(".*payload\":\"([^\"]*).*", "$1")).length);
        assertEquals(large, download.body());
        assertTrue(download.head().contains("attachment; filename=\"entry-1\""), download.head());
        assertEquals(404, browser().get("/entries/2/payload").status());
    }

    @Test
    void searchFindsBytesNewestFirst() throws IOException {
        node.log().addAll(List.of("gr\u00c3\u00bcn", "blau", "gr\u00c3\u00bcner", "gr"));

        String[] lines = browser().get("/search?text=gr%C3%BCn").body().split("\n");

        List<String> found =
                Arrays.stream(lines).filter(line -> line.contains("index")).toList();
        assertEquals(2, found.size());
        assertTrue(found.get(0).contains("\"index\":3"), found.get(0));
        assertTrue(String.join("", lines).contains("{\"end\":\"all\",\"next\":1}"));
        assertEquals(400, browser().get("/search?text=").status());
        assertEquals(400, browser().get("/search").status());
    }

    // Streams.

    @Test
    void nothingIsAskedBeforeAPageIsOpen() throws IOException {
        browser().get("/");
        assertEquals(0, node.connections());

        try (Browser.Stream stream = browser().events()) {
            stream.next("cluster", data -> data.contains("\"answers\":true"));
        }
    }

    @Test
    void pageSeesMembersAndNewEntries() throws IOException {
        node.withMembers(node.address(), second.address());

        try (Browser.Stream stream = browser().events()) {
            String members =
                    stream.next("cluster", data -> data.contains("\"id\":2") && !data.contains("false,\"problem"));
            assertTrue(
                    members.startsWith("{\"demo\":false,\"members\":[{\"id\":1,\"address\":\"" + node.address()
                            + "\",\"answers\":true,\"role\":\"leader\","),
                    members);
            stream.next("entries", NO_ENTRIES::equals);
            node.log().add("a");
            String entries = stream.next("entries", data -> !data.equals(NO_ENTRIES));
            assertTrue(entries.startsWith("{\"entries\":[{\"index\":1,"), entries);
        }
    }

    @Test
    void pageIsToldWhatWasTrimmedBeforeItWasRead() throws IOException {
        node.log().addAll(List.of("a", "b"));
        node.trim(3);

        try (Browser.Stream stream = browser().events()) {
            stream.next("entries", "{\"entries\":[],\"trimmed\":[{\"first\":1,\"last\":2}],\"more\":0}"::equals);
            synchronized (node.log()) {
                node.log().addAll(List.of("c", "d"));
                node.trim(4);
            }
            String entries = stream.next("entries", data -> data.contains("\"index\":4,"));
            assertTrue(entries.contains("\"trimmed\":[{\"first\":1,\"last\":3}]"), entries);
            for (int i = 0; i < 50; i++) {
                node.log().add("e");
            }
            stream.next("entries", data -> data.contains("\"index\":54,") && !data.contains("trimmed"));
        }
    }

    @Test
    void pageKeepsEntriesThatCompactionHasCarried() throws IOException {
        node.log().addAll(List.of("a", "b", "c"));

        try (Browser.Stream stream = browser().events()) {
            stream.next("entries", data -> data.startsWith("{\"entries\":[{\"index\":1,"));
            node.withStatus("first_index:4").trim(2);
            stream.next("entries", data -> data.startsWith("{\"entries\":[{\"index\":2,"));
        }
    }

    @Test
    void pageDropsEntriesThatAreTrimmedAfterItReadThem() throws IOException {
        node.log().addAll(List.of("a", "b", "c"));

        try (Browser.Stream stream = browser().events()) {
            stream.next("entries", data -> data.startsWith("{\"entries\":[{\"index\":1,"));
            node.trim(3);
            stream.next(
                    "entries",
                    data -> data.startsWith("{\"entries\":[{\"index\":3,")
                            && data.contains("\"trimmed\":[{\"first\":1,\"last\":2}]"));
            node.trim(4);
            stream.next("entries", "{\"entries\":[],\"trimmed\":[{\"first\":1,\"last\":3}],\"more\":0}"::equals);
        }
    }

    @ParameterizedTest
    @CsvSource({"200, [fd00::7]:6580", "200, [FD00:0:0:0:0:0:0:7]", "200, [fe80::1]:80", "421, [fd00::8]:6580"})
    void ipv6AddressIsRecognizedInEveryNotation(int status, String host) throws IOException {
        WebConsole.Settings settings = new WebConsole.Settings(
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                List.of("[fd00:0:0:0:0:0:0:7]", "fe80::1%eth0"),
                List.of(node.address()),
                Access.ANONYMOUS,
                null,
                null);
        try (WebConsole other = new WebConsole(settings, client)) {
            assertEquals(
                    status,
                    new Browser(other.port()).with("Host", host).get("/").status());
        }
    }

    @Test
    void pageForgetsTheEntriesOfAClusterThatWasSetUpAnew() throws IOException {
        node.ofCluster("a".repeat(32)).log().add("a");

        try (Browser.Stream stream = browser().events()) {
            stream.next("entries", data -> data.startsWith("{\"entries\":[{\"index\":1,"));
            node.log().clear();
            node.ofCluster("b".repeat(32));
            stream.next("entries", NO_ENTRIES::equals);
        }
    }

    @Test
    @Tag("slow")
    void pageReadsTheEntriesAgainAfterAllMembersWereDown() throws IOException {
        node.log().addAll(List.of("a", "b"));

        try (Browser.Stream stream = browser().events()) {
            stream.next("entries", data -> data.contains("\"index\":2,"));
            node.fallSilent();
            stream.next("cluster", data -> data.contains("\"problem\":\"connected, but not responding\""));
            node.log().clear(); // as a restore of an older backup does
            // Staying down for several looks is part of the case: a restart takes at least that long.
            LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
            node.speakAgain();

            stream.next("entries", NO_ENTRIES::equals);
        }
    }

    @Test
    @Tag("slow")
    void silentMemberHoldsUpNobodyElsesFigures() throws IOException {
        node.withMembers(node.address(), second.address());
        second.fallSilent();

        try (Browser.Stream stream = browser().events()) {
            stream.next("cluster", data -> data.contains("\"problem\":\"connected, but not responding\""));
            for (int i = 1; i <= 4; i++) {
                node.log().add("a");
                String last = "\"last\":" + i + ",";
                long beganNs = System.nanoTime();
                stream.next("cluster", data -> data.contains(last));
                assertTrue(Duration.ofNanos(System.nanoTime() - beganNs).toMillis() < 900, "waited for the silent one");
            }
            second.speakAgain();
            stream.next("cluster", data -> !data.contains("problem"));
        }
    }

    @Test
    void deadMemberIsShownWithItsProblem() throws IOException {
        node.withMembers(node.address(), second.address());
        second.close();

        try (Browser.Stream stream = browser().events()) {
            stream.next(
                    "cluster",
                    data -> data.contains("{\"id\":2,\"address\":\"" + second.address()
                            + "\",\"answers\":false,\"problem\":\"connection refused\""));
        }
    }

    @Test
    void pageWithoutAClusterSaysWhy() throws IOException {
        node.close();

        try (Browser.Stream stream = browser().events()) {
            String members = stream.next("cluster", data -> true);
            assertTrue(
                    members.contains("{\"id\":null,\"address\":\"" + node.address() + "\",\"answers\":false,"
                            + "\"problem\":\"connection refused\",\"silentMs\":"),
                    members);
        }
    }

    @Test
    void pageBeyondTheLastIsRefusedUntilAnotherHasGone() throws IOException {
        List<Browser.Stream> open = new ArrayList<>();
        for (int i = 0; i < Routes.MOST_STREAMS; i++) {
            open.add(browser().events());
        }

        Browser.Answer refused = browser().get("/events");

        assertEquals(503, refused.status());
        assertEquals("{\"text\":\"too many pages are open\"}", refused.body());
        assertEquals(200, browser().get("/entries?from=1").status());
        open.remove(0).close();
        await().until(() -> {
            try (Socket socket = browser().open("GET", "/events", "")) {
                return new String(socket.getInputStream().readNBytes(12)).endsWith("200");
            }
        });
        open.forEach(Browser.Stream::close);
    }

    @Test
    @Tag("slow")
    void pageThatDoesNotReadHoldsUpNobody() throws IOException {
        try (Socket lazy = browser().open("GET", "/events", "");
                Browser.Stream stream = browser().events()) {
            assertEquals('H', lazy.getInputStream().read());
            for (int i = 1; i <= 30; i++) {
                for (int k = 0; k < 50; k++) {
                    node.log().add("x".repeat(5000));
                }
                String newest = "\"index\":" + 50 * i + ",";
                stream.next("entries", data -> data.contains(newest));
            }
        }
    }
}
