package io.quorumlog.client.web;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.internal.Access;
import io.quorumlog.fake.FakeNode;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Base64;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The console's list of streams, against a scripted node. */
@Timeout(90)
class StreamPagesTest {
    private static final int STREAMS = 3000;
    private static final Pattern NAME = Pattern.compile("\"payload\":\"([^\"]*)\"");

    private final FakeNode node = new FakeNode();
    private final QuorumLogClient client = QuorumLogClient.builder()
            .servers(node.address())
            .timeout(Duration.ofSeconds(60))
            .build();
    private final WebConsole console;

    StreamPagesTest() throws IOException {
        InetSocketAddress address = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
        console = new WebConsole(
                new WebConsole.Settings(address, List.of(), List.of(node.address()), Access.ANONYMOUS, null, null),
                client);
    }

    @AfterEach
    void closeAll() {
        console.close();
        client.close();
        node.close();
    }

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    /** The streams s0 to s2999. The cursor is a position. */
    private void haveManyStreams() {
        node.script((words, session) -> {
            switch (words.get(0)) {
                case "DBSIZE" -> session.reply(":" + STREAMS + "\r\n");
                case "XLEN" -> session.reply(":1\r\n");
                case "XRANGE" -> session.reply("*0\r\n");
                case "XINFO" ->
                    session.reply(words.get(1).equals("GROUPS") ? groupsOf(words.get(2)) : "-ERR no such key\r\n");
                case "CLIENT" -> session.reply("*0\r\n");
                case "SCAN" -> {
                    int from = Integer.parseInt(words.get(1));
                    int end = Math.min(STREAMS, from + Integer.parseInt(words.get(5)));

                    List<String> names =
                            IntStream.range(from, end).mapToObj(i -> "s" + i).toList();

                    session.reply("*2\r\n" + bulk(Integer.toString(end % STREAMS)) + "*" + names.size() + "\r\n"
                            + names.stream().map(StreamPagesTest::bulk).collect(Collectors.joining()));
                }
                default -> {
                    return false;
                }
            }
            return true;
        });
    }

    /** The stream s2998 has the groups g10 to g29 with those lags, s2 has too many for a reply, and s3 is forbidden. */
    private static String groupsOf(String stream) {
        if (stream.equals("s3")) {
            return "-NOPERM the right has just been removed\r\n";
        }
        if (!stream.equals("s2998")) {
            return stream.equals("s2") ? "-ERR the reply would exceed 4 MiB\r\n" : "*0\r\n";
        }
        return IntStream.range(10, 30)
                .mapToObj(i -> "*10\r\n" + bulk("name") + bulk("g" + i) + bulk("consumers") + ":1\r\n" + bulk("pending")
                        + ":0\r\n" + bulk("last-delivered-id") + bulk("0-0") + bulk("lag") + ":" + i + "\r\n")
                .collect(Collectors.joining("", "*20\r\n", ""));
    }

    private String get(String path) throws IOException {
        Browser.Answer answer = Browser.of(console).get(path);
        assertEquals(200, answer.status(), answer.body());
        return answer.body();
    }

    private static List<String> names(String page) {
        return NAME.matcher(page)
                .results()
                .map(name -> new String(Base64.getDecoder().decode(name.group(1)), StandardCharsets.UTF_8))
                .toList();
    }

    @Test
    void allStreamsAreSortedFilteredAndPaged() throws IOException {
        haveManyStreams();
        String page;
        do {
            page = get("/streams?sort=lag");
        } while (page.contains("\"isComplete\":false"));
        assertTrue(page.startsWith("{\"total\":3000,"), page);
        assertEquals(List.of("s2998", "s0", "s1"), names(page).subList(0, 3));
        assertEquals(StreamPages.LENGTH, names(page).size());
        assertEquals(List.of("s2998", "s2999"), names(get("/streams?sort=name&text=s299&offset=9")));
        assertEquals(List.of(), names(get("/streams?text=s*")));
    }

    @Test
    void groupsAreSortedByTheirBacklog() throws IOException {
        haveManyStreams();
        assertEquals(List.of("s2998", "g11", "s2998", "g10"), names(get("/groups?stream=czI5OTg&offset=18")));
        assertTrue(get("/groups?stream=czI").startsWith("{\"problem\":\"ERR the reply would exceed"));
    }

    @Test
    void nodesErrorIsAStateAndBadInputIsRefused() throws IOException {
        assertTrue(get("/streams").startsWith("{\"problem\":\"ERR unknown command"));
        for (String path :
                List.of("/streams?sort=x", "/groups?stream=!", "/messages?stream=!", "/messages?stream=&to=x")) {
            assertEquals(400, Browser.of(console).get(path).status(), path);
        }
    }
}
