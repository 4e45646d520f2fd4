package io.quorumlog.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fake.FakeNode;
import java.io.ByteArrayOutputStream;
import java.io.InputStream;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What {@code queue create} sends and prints. The daemon's {@code QueueSetTest} has the rules of the request. */
@NullMarked
@Timeout(90)
final class QueueCreateTest {
    private static final String UNCERTAIN = "-UNCERTAIN the leader has changed\r\n";
    private static final String UNCHANGED = "nothing was changed, because the queue has these settings already";

    private final FakeNode node = new FakeNode();
    private final Queue<String> execReplies = new ConcurrentLinkedQueue<>();
    private volatile String settings = array(bulk("trimacked"), ":0\r\n");

    private record Result(int status, String output, String errors) {}

    @BeforeEach
    void scriptNode() {
        node.script((words, session) -> {
            switch (words.get(0)) {
                case "DBSIZE" -> session.reply(":0\r\n");
                case "MULTI" -> session.reply("+OK\r\n");
                case "XQUEUE" -> session.reply("+QUEUED\r\n");
                case "EXEC" -> session.reply(execReplies.remove());
                case "XINFO" -> session.reply(words.get(1).equals("CONFIG") ? settings : array());
                default -> {
                    return false;
                }
            }
            return true;
        });
    }

    @AfterEach
    void closeNode() {
        node.close();
    }

    private Result create(final String flags, final String... replies) {
        execReplies.addAll(List.of(replies));
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final ByteArrayOutputStream err = new ByteArrayOutputStream();
        final String line = "--servers " + node.address() + " --timeout 60 queue create q " + flags;
        final int status = new ClientMain(InputStream.nullInputStream(), out, err, false, Map.of(), user -> null)
                .run(line.strip().split(" ", -1));
        return new Result(status, out.toString(UTF_8), err.toString(UTF_8));
    }

    private List<String> transactions() {
        return node.received().stream()
                .filter(request -> request.matches("MULTI|EXEC|XQUEUE .*"))
                .toList();
    }

    private static String bulk(final String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    private static String array(final String... elements) {
        return "*" + elements.length + "\r\n" + String.join("", elements);
    }

    private static String command(final String... words) {
        return "*" + words.length + "\r\n"
                + Arrays.stream(words).map(QueueCreateTest::bulk).collect(Collectors.joining());
    }

    private static String ran(final String... commands) {
        return array(array(bulk("commands"), array(commands), bulk("differences"), array()));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''                                     | ''
            --group g --timeout 2m --backoff 1h    | GROUP g REDELIVER 120000 BACKOFF 3600000
            --attempts 8 --order-by k              | MAXDELIVER 8 ORDERBY k
            --max-in-flight 1 --strict-order off   | MAXPENDING 1 UNORDERED 1
            --strict-order ON                      | UNORDERED OFF
            --rate 2/h                             | RATE 2 RATE-MS 3600000
            --rate off --keep-dead off             | RATE OFF KEEPLAST OFF
            --max-in-flight off --order-by off     | MAXPENDING OFF ORDERBY off
            --order-by off --max-in-flight 100001  | MAXPENDING 100001 ORDERBY off
            --trim-acked --keep-dead 0             | KEEPLAST 0 TRIMACKED ON
            --trim-acked --keep-ended 50           | TRIMACKED 50
            --delay-stream later --scheduled       | DELAYSTREAM later SCHEDULED 1
            --tracked --keep-results 2h --on-dead  | JOBS-MAXAGE 7200000 TRACKED 1 ONDEAD $
            """)
    void onlyTheNamedOptionsAreSent(final String flags, final String options) {
        assertEquals(new Result(0, "", "client: " + UNCHANGED + "\n"), create(flags, ran()));
        assertEquals(List.of("MULTI", ("XQUEUE SET q " + options).strip(), "EXEC"), transactions());
    }

    @ParameterizedTest
    @CsvSource({
        "--timeout, 30",
        "--keep-results, 0s",
        "--attempts, 0",
        "--max-in-flight, 2147483648",
        "--keep-ended, off",
        "--keep-dead, all",
        "--rate, 10",
        "--rate, 1/99ms",
        "--strict-order, no"
    })
    void wrongValueIsNamedAndNotSent(final String flag, final String value) {
        final Result result = create(flag + " " + value);

        assertEquals(2, result.status());
        final String expected = "client: nothing was sent: " + flag + " needs .*, not '" + value + "'\n";
        assertTrue(result.errors().matches(expected), result.errors());
        assertEquals(List.of(), transactions());
    }

    @Test
    void orderLowersTheHighestLimit() {
        final String expected = "--max-in-flight needs off, or a number from 1 to 100000, not '100001'";

        assertEquals(
                new Result(2, "", "client: nothing was sent: " + expected + "\n"),
                create("--order-by k --max-in-flight 100001", ran()));
    }

    @Test
    void commandsArePrintedAsTheyWouldBeTyped() {
        final String reply = ran(command("XGROUP", "CREATE", "q", "a \"b\"", "0"), command("XCFGSET", "q", "\n"));

        assertEquals(new Result(0, "XGROUP CREATE q \"a \\\"b\\\"\" 0\nXCFGSET q \"\\n\"\n", ""), create("", reply));
    }

    @Test
    void streamThatKeepsFinishedJobsGetsANote() {
        settings = array();

        final Result result = create("", ran(command("XGROUP", "CREATE", "q", "workers", "0")));

        assertEquals(0, result.status());
        assertTrue(
                result.errors().endsWith("keeps finished jobs; to remove them, add --trim-acked\n"), result.errors());
    }

    @Test
    void refusalIsShownOnceWithoutItsTransaction() {
        final String error = "CONFLICT the queue has another order";

        final Result result = create("", "-EXECABORT Transaction discarded because of: " + error + "\r\n");

        assertEquals(new Result(1, "", "client: " + error + "\n"), result);
        assertEquals(List.of("MULTI", "XQUEUE SET q", "EXEC"), transactions());
    }

    @Test
    void requestIsRepeatedUntilALeaderHasAnswered() {
        final Result result = create("", "-NOLEADER no leader yet\r\n", UNCERTAIN, ran(command("XCFGSET", "q")));

        assertEquals(new Result(0, "XCFGSET q\n", ""), result);
    }

    @Test
    void outcomeThatStaysUnknownIsReported() {
        final Result result = create("", UNCERTAIN, UNCERTAIN, UNCERTAIN);

        assertEquals(1, result.status());
        assertTrue(
                result.errors().endsWith("may or may not have changed, so run the command again\n"), result.errors());
    }
}
