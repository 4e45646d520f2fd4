package io.quorumlog.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.cli.session.Start;
import io.quorumlog.fake.FakeNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The CLI against a scripted node: writers, batches, and where reads start. */
@Timeout(90)
class WriterCommandsTest {
    private final FakeNode node = new FakeNode();

    private record Result(int status, String output, String errors) {}

    @AfterEach
    void closeNode() {
        node.close();
    }

    private Result run(String input, String... args) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        List<String> all = new ArrayList<>(List.of("--servers", node.address(), "--timeout", "60"));
        all.addAll(List.of(args));
        int status = new ClientMain(
                        new ByteArrayInputStream(input.getBytes(UTF_8)), out, err, false, Map.of(), user -> null)
                .run(all.toArray(new String[0]));
        return new Result(status, out.toString(UTF_8), err.toString(UTF_8));
    }

    private static Result printed(String output) {
        return new Result(0, output, "");
    }

    @Test
    void lostReplyDoesNotReachTheUser() {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        node.script((words, session) -> {
            boolean loses = words.contains("b") && isFirst.getAndSet(false);
            if (loses) {
                session.defaultReply(words);
                session.reset();
            }
            return loses;
        });

        assertEquals(printed("1\n2\n3\n"), run("append a\nappend b\nappend c\n"));
        assertEquals(List.of("a", "b", "c"), node.log());
    }

    @Test
    void namedWriterResumesItsInput() {
        String start = "append a\n\nmulti\nappend b\nappend c\nexec\n";

        assertEquals(printed("1\n2\n3\n"), run(start, "--writer", "import"));
        assertEquals(
                new Result(0, "4\n5\n", "client: resuming after line 6\n"),
                run(start + "appendif 3 d\nappend e\n", "--writer", "import"));
        assertEquals(List.of("a", "b", "c", "d", "e"), node.log());
        assertEquals(2, run("", "--writer", "import", "append", "x").status());
    }

    @Test
    void namedWriterStopsAtAFailedAppend() {
        assertEquals(
                new Result(1, "1\n", "client: line 2: conflict: the log's last entry is 1\n"),
                run("append a\nappendif 7 b\nappend c\n", "--writer", "import"));
        assertEquals(List.of("a"), node.log());
    }

    @ParameterizedTest
    @ValueSource(strings = {"append \\q", "append", "apend b"})
    void namedWriterStopsAtAMalformedLine(String line) {
        assertEquals(
                1,
                run("append a\n" + line + "\nappend c\n", "--escaped", "--writer", "import")
                        .status());
        assertEquals(List.of("a"), node.log());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "multi\nappend a\nappend b\n",
                "multi now\nappend a\nexec\n",
                "multi\nappend a\nlast\nappend b\nexec\n",
                "multi\nappend a\nappend\nexec\n",
                "multi\nappend a\nappendif 7 b\nexec\n",
                "multi\nappendif 0 a\nappendif 1 b\nexec\n",
                "exec\n"
            })
    void faultyBatchAppendsNothing(String input) {
        assertEquals(1, run(input).status());
        assertEquals(List.of(), node.log());
    }

    @Test
    void batchIsDiscardedAsAWhole() {
        assertEquals(printed("1\n"), run("multi\nappend a\ndiscard\nappend b\n"));
        assertEquals(1, run("", "multi").status());
        assertEquals(List.of("b"), node.log());
    }

    @Test
    void lastCountsEntriesNotIndexes() {
        List<Long> indexes = List.of(4L, 6L, 500L, 502L, 504L);
        node.script((words, session) -> {
            if (words.get(0).equals("LAST")) {
                session.reply(":504\r\n");
            } else if (words.get(0).equals("READ")) {
                List<String> entries = indexes.stream()
                        .filter(index -> index >= Long.parseLong(words.get(1)))
                        .limit(Long.parseLong(words.get(3)))
                        .map(index -> "*4\r\n:" + index + "\r\n:1\r\n:1000\r\n" + FakeNode.bulk("x"))
                        .toList();
                session.reply("*" + entries.size() + "\r\n" + String.join("", entries));
            }
            return words.get(0).equals("LAST") || words.get(0).equals("READ");
        });

        assertEquals(printed("6\tx\n500\tx\n502\tx\n504\tx\n"), run("", "read", "--last", "4"));
        assertEquals(printed("502\tx\n504\tx\n"), run("tail --last 2\n"));
        assertEquals(5, run("", "read", "--last", "9").output().lines().count());
        assertEquals(printed(""), run("", "read", "$"));
    }

    @Test
    void lastStopsAtTrimmedEntries() {
        node.trim(198)
                .log()
                .addAll(LongStream.rangeClosed(1, 199).mapToObj(Long::toString).toList());

        assertEquals(printed("198\n199\n"), run("", "read", "--last", "5", "--raw"));
    }

    @Test
    void readAndTailStartAtATime() {
        node.log().add("a");

        assertEquals(printed("1\ta\n"), run("", "read", "@1000", "count", "5", "FRESH"));
        assertEquals(printed("1\ta\n"), run("tail --since 1970-01-01T01:00:01+01:00\n"));
        assertEquals(printed(""), run("read --since 10m\ntail --since 10m\n"));
        assertEquals(printed("1\n"), run("", "last", "fresh"));
        assertTrue(node.received().containsAll(List.of("READ @1000 COUNT 5 FRESH", "LAST FRESH")));
        assertEquals(Instant.ofEpochSecond(600), Start.time("1h30m", Instant.ofEpochSecond(6000)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"read --since 10", "tail --last x", "read 1 --last 2", "tail --last 1 --since 1s"})
    void invalidStartIsRejected(String line) {
        assertEquals(1, run(line + "\n").status());
        assertEquals(List.of(), node.received());
    }

    @Test
    void startWithoutAValueIsAnInvalidOption() {
        assertEquals(2, run("read --since\n").status());
        assertEquals(List.of(), node.received());
    }

    @Test
    void writersListsAllPages() {
        Map<String, String> pages = Map.of(
                "WRITERS", "*1\r\n*4\r\n:7\r\n$-1\r\n:1\r\n:4\r\n",
                "WRITERS 7", "*1\r\n*4\r\n:9\r\n$1\r\nb\r\n:2\r\n:6\r\n",
                "WRITERS 9", "*0\r\n");
        node.script((words, session) -> {
            String page = pages.get(String.join(" ", words));
            if (page != null) {
                session.reply(page);
            }
            return page != null;
        });

        assertEquals(printed("7\t(none)\t1\t4\n9\tb\t2\t6\n"), run("", "writers"));
    }
}
