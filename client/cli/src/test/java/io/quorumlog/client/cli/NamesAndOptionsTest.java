package io.quorumlog.client.cli;

import static io.quorumlog.fake.FakeNode.bulk;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fake.FakeNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.Map;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** An option never becomes a name, and a name never changes the layout of the output. */
@Timeout(90)
class NamesAndOptionsTest {
    private final FakeNode node = new FakeNode();

    private record Result(int status, String output, String errors) {}

    @AfterEach
    void closeNode() {
        node.close();
    }

    private Result run(String line) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        int status = new ClientMain(new ByteArrayInputStream(new byte[0]), out, err, false, Map.of(), user -> null)
                .run(("--servers " + node.address() + " --timeout 60 " + line).split(" ", -1));
        return new Result(status, out.toString(UTF_8), err.toString(UTF_8));
    }

    private void answer(String request, String reply) {
        node.script((words, session) -> {
            boolean matches = String.join(" ", words).matches("(?i)" + request);
            if (matches) {
                session.reply(reply);
            }
            return matches;
        });
    }

    private static String pending(String consumer) {
        return "*1\r\n*4\r\n" + bulk("7-0") + bulk(consumer) + ":300\r\n:4\r\n";
    }

    @ParameterizedTest
    @ValueSource(strings = {"xpending s g - + 10 --json", "--json xpending s g - + 10", "xpending s g - + 10 c --json"})
    void pendingMessagesAsJson(String line) {
        answer("xpending s g - \\+ 10( c)?", pending("c"));

        assertEquals(
                new Result(0, "{\"id\":\"7-0\",\"consumer\":\"c\",\"idle_ms\":300,\"deliveries\":4}\n", ""), run(line));
    }

    @Test
    void pendingSummaryAsJson() {
        answer("xpending s g", "*4\r\n:2\r\n" + bulk("1-0") + bulk("2-0") + "*1\r\n*2\r\n" + bulk("c") + bulk("2"));
        assertEquals(
                "{\"pending\":2,\"first_id\":\"1-0\",\"last_id\":\"2-0\",\"consumers\":[{\"consumer\":\"c\",\"pending\":2}]}\n",
                run("xpending s g --json").output());

        answer("xpending s g", "*4\r\n:0\r\n$-1\r\n$-1\r\n*-1\r\n");
        assertEquals(
                "{\"pending\":0,\"first_id\":null,\"last_id\":null,\"consumers\":[]}\n",
                run("xpending s g --json").output());
    }

    @ParameterizedTest
    @CsvSource({
        "1, xpending s g - + 10 --raw",
        "2, del s --json",
        "2, del s --timeout=3",
        "2, del prices --dry-run",
        "2, del prices -h",
        "2, xlen --verbose",
        "2, xtail --follow s",
        "2, groups --all",
        "2, xadd --force * a b",
        "2, xadd --force --json",
        "2, xadd t * a b --yes c",
        "2, xadd t * a b --servers other:6500",
        "2, xadd t maxlen ~ 5 idmp p i * --timeout 3",
        "2, xgroup create --dry-run g 0",
        "2, xgroup policy s g maxdeliver 3 deadletter --json",
        "2, xcfgset s schedule at --dry-run",
        "2, xread count 1 streams s --verbose 0 0"
    })
    void misplacedOptionIsRefused(final int status, final String line) {
        Result result = run(line);

        assertEquals(status, result.status());
        assertTrue(result.errors().contains("nothing was sent"), result.errors());
        assertFalse(node.received().contains(line));
    }

    @Test
    void misplacedOptionOnStandardInputIsRefusedToo() {
        answer("xadd .*", bulk("1-0"));
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final ClientMain main = new ClientMain(
                new ByteArrayInputStream("xadd t * --json 1\nxadd t * a --json\n".getBytes(UTF_8)),
                out,
                new ByteArrayOutputStream(),
                false,
                Map.of(),
                user -> null);

        assertEquals(2, main.run(new String[] {"--servers", node.address()}));
        assertEquals("1-0\n", out.toString(UTF_8));
    }

    @ParameterizedTest
    @CsvSource({
        "xadd t * a --json, xadd t * a --json",
        "xnack s g fail ids 2 1 2 reason delay delay 5s, xnack s g fail ids 2 1 2 reason delay delay 5000",
        "xadd t * a -- --servers x, xadd t * a --servers x",
        "xadd t * maxage 7d, xadd t * maxage 7d",
        "xcfgset s maxage 7d idmp-duration 2m, xcfgset s maxage 604800000 idmp-duration 120",
        "xcfgset s schedule maxage 7d, xcfgset s schedule maxage 7d",
        "xgroup policy s g redeliver 30s backoff 1h30m, xgroup policy s g redeliver 30000 backoff 5400000",
        "xreadgroup group block 5s claim 1m streams block 0, xreadgroup group block 5s claim 60000 streams block 0",
        "xclaim s g c 2s 1-0, xclaim s g c 2000 1-0",
        "expire s 500ms, expire s 1"
    })
    void onlyDurationsAreRewritten(final String typed, final String sent) {
        answer(Pattern.quote(sent), ":7\r\n");

        assertEquals(new Result(0, "7\n", ""), run(typed));
    }

    @ParameterizedTest
    @CsvSource({"true, n, false", "true, '', false", "true, y, true", "false, n, true"})
    void onlyAPersonIsAskedBeforeABareDurationRemovesMessages(
            final boolean isTerminal, final String typed, final boolean isSent) {
        answer("xcfgset s maxage 7", "+OK\r\n");
        final ByteArrayOutputStream out = new ByteArrayOutputStream();

        final int status = new ClientMain(
                        new ByteArrayInputStream((typed + "\n").getBytes(UTF_8)),
                        out,
                        new ByteArrayOutputStream(),
                        isTerminal,
                        Map.of(),
                        user -> null)
                .run(("--servers " + node.address() + " --timeout 60 xcfgset s maxage 7").split(" ", -1));

        assertEquals(isSent ? 0 : 1, status);
        assertEquals(
                (isTerminal ? "Remove the messages of 's' after 7 ms? [y/N] " : "") + (isSent ? "OK\n" : ""),
                out.toString(UTF_8));
    }

    @Test
    void fieldThatOnlyLooksLikeAnOptionIsSentWithAWarning() {
        final String field = "--own";
        answer(Pattern.quote("xadd t * " + field + " b"), ":7\r\n");

        assertEquals(
                new Result(
                        0,
                        "7\n",
                        "client: warning: xadd has no option " + field
                                + ", and stores a field with this name; to delay a job, see help queue create\n"),
                run("xadd t * " + field + " b"));
    }

    @Test
    void escapedNameMayLookLikeAnOption() {
        answer("del s --json", ":2\r\n");

        assertEquals(new Result(0, "2\n", ""), run("--escaped del s \\x2d-json"));
    }

    @ParameterizedTest
    @CsvSource({"0x202e,a\\xe2\\x80\\xaeb", "0x2028,a\\xe2\\x80\\xa8b", "0x2066,a\\xe2\\x81\\xa6b"})
    void layoutControlsInNamesAreEscaped(int codePoint, String escaped) {
        String name = new String(("a" + Character.toString(codePoint) + "b").getBytes(UTF_8), ISO_8859_1);

        answer("xpending .*", pending(name));
        assertPrints(escaped, "xpending s g - + 10");
        answer(
                "xinfo consumers s g",
                "*1\r\n*6\r\n" + bulk("name") + bulk(name) + bulk("pending") + ":3\r\n" + bulk("idle") + ":1\r\n");
        assertPrints(escaped, "consumers s g");
        answer(
                "xreadgroup .*",
                "*1\r\n*2\r\n" + bulk(name) + "*1\r\n*2\r\n" + bulk("1-0") + "*2\r\n" + bulk(name) + bulk("v"));
        assertPrints(escaped + "\t1-0\t" + escaped, "xreadgroup group g c streams s >");
        answer("xpending .*", "-NOGROUP No such key '" + name + "'\r\n");
        assertPrints(escaped, "xpending s g");
    }

    private void assertPrints(String expected, String line) {
        Result result = run(line);
        assertTrue((result.output() + result.errors()).contains(expected), result::toString);
    }
}
