package io.quorumlog.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.cli.text.Format;
import io.quorumlog.client.cli.text.Output;
import io.quorumlog.client.cli.text.ReplyPrinter;
import io.quorumlog.client.streams.GroupReader;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.fake.FakeNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The CLI's stream commands when a scripted node fails, refuses, or removes messages. */
@Timeout(90)
class StreamCommandsTest {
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

    private static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    @ParameterizedTest
    @ValueSource(strings = {"xadd s * f v", "del s"})
    void changeWithoutAReplyIsNotRepeated(String line) {
        node.script((words, session) -> {
            boolean isChange = line.startsWith(words.get(0));
            if (isChange) {
                session.reset();
            }
            return isChange;
        });

        for (Result result : List.of(run("", line.split(" ", -1)), run(line + "\n"))) {
            assertEquals(1, result.status());
            assertTrue(
                    result.errors().matches(".*UNCERTAIN.*may or may not.*check before you retry\n"), result.errors());
        }
        assertEquals(2, Collections.frequency(node.received(), line));
    }

    @ParameterizedTest
    @CsvSource({"del later q, true", "unlink q, true", "expire q 5, true", "del later, false", "del secret, false"})
    void deletionWarnsOnlyThatTrackingEnds(final String line, final boolean warns) {
        node.script((words, session) -> {
            final boolean isKnown =
                    line.startsWith(words.get(0)) || words.get(0).equals("XINFO");
            if (isKnown) {
                session.reply(
                        switch (String.join(" ", words)) {
                            case "XINFO CONFIG later" -> "*2\r\n" + bulk("schedule-field") + bulk("at");
                            case "XINFO CONFIG q" ->
                                "*8\r\n" + bulk("jobs-group") + bulk("g") + bulk("jobs-schedule") + bulk("later")
                                        + bulk("jobs-outcomes") + bulk("ended") + bulk("jobs-maxage") + ":1\r\n";
                            case "XINFO CONFIG secret" -> "-NOPERM no right\r\n";
                            default -> ":1\r\n";
                        });
            }
            return isKnown;
        });

        for (final Result result : List.of(run("", line.split(" ", -1)), run(line + "\n"))) {
            assertEquals(0, result.status(), result.errors());
            assertEquals(warns, result.errors().contains("ends with the stream 'q'"), result.errors());
            assertEquals(warns ? 1 : 0, result.errors().lines().count());
        }
    }

    @Test
    void uncertainMessageIsRepeatedOnlyOnRequest() {
        AtomicInteger attempts = new AtomicInteger();
        node.script((words, session) -> {
            if (words.get(0).equals("xadd")) {
                session.reply(attempts.incrementAndGet() == 1 ? "-UNCERTAIN lost\r\n" : bulk("1-0"));
            }
            return words.get(0).equals("xadd");
        });

        assertEquals(new Result(0, "1-0\n", ""), run("xadd s * f v\n", "--retry-uncertain"));
        assertEquals(1, run("xadd s * f v\n", "--writer", "w").status());
        assertEquals(2, attempts.get());
    }

    @Test
    void groupReadWaitsInShortRequestsUntilItsTimeIsUpOrAMessageComes() {
        List<String> times = Collections.synchronizedList(new ArrayList<>());
        node.script((words, session) -> {
            if (words.get(0).equals("xreadgroup")) {
                times.add(words.get(words.size() - 4));
                String message = "*1\r\n*2\r\n" + bulk("1-0") + "*2\r\n" + bulk("f") + bulk("v");
                session.reply(times.size() < 5 ? "*-1\r\n" : "*1\r\n*2\r\n" + bulk("s") + message);
            }
            return words.get(0).equals("xreadgroup");
        });

        assertEquals(
                0,
                run("xreadgroup group block streams BLOCK 600 streams block >\n")
                        .status());
        assertEquals(new Result(0, "s\t1-0\tf\tv\n", ""), run("xreadgroup group g c noack block 0 streams s >\n"));
        assertEquals(List.of("250", "250", "100", "250", "250"), times);
    }

    @Test
    void linesKeepTheirOrderThroughAChangeOfLeader() {
        try (FakeNode next = node.peer().withId(2)) {
            List<String> added = Collections.synchronizedList(new ArrayList<>());
            for (FakeNode each : List.of(node, next)) {
                each.script((words, session) -> {
                    if (!words.get(0).equals("xadd")) {
                        return false;
                    }
                    if (each == node && added.size() >= 100) {
                        node.follows(next);
                        session.reply("-NOTLEADER 2 " + next.address() + "\r\n");
                    } else {
                        added.add(words.get(4));
                        session.reply(bulk(added.size() + "-0"));
                    }
                    return true;
                });
            }
            List<String> values =
                    IntStream.rangeClosed(1, 600).mapToObj(i -> "  value " + i).toList();

            Result result = run(values.stream()
                    .map(value -> "xadd s * f -- " + value + "\n")
                    .collect(Collectors.joining()));

            String ids = IntStream.rangeClosed(1, 600).mapToObj(i -> i + "-0\n").collect(Collectors.joining());
            assertEquals(new Result(0, ids, ""), result);
            assertEquals(values, added);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"streams", "groups s", "pending s g", "waiting s g", "xadd s * f v"})
    void errorThatNamesALevelReachesTheUser(String line) {
        String error = "ERR this needs feature level 13";
        node.script((words, session) -> {
            boolean isRefused = words.get(0).matches("(?i)scan|x.*");
            if (isRefused) {
                session.reply("-" + error + "\r\n");
            }
            return isRefused;
        });

        assertEquals(new Result(1, "", "client: " + error + "\n"), run("", line.split(" ", -1)));
    }

    private static String group(String name, int pending) {
        return "*10\r\n" + bulk("name") + bulk(name) + bulk("consumers") + ":2\r\n" + bulk("pending") + ":" + pending
                + "\r\n" + bulk("last-delivered-id") + bulk("9-0") + bulk("lag") + ":40\r\n";
    }

    /** The stream "s" has two groups. The stream "gone" and the group "left" are deleted while they are listed. */
    private void haveGroups() {
        Map<String, String> replies = Map.of(
                "SCAN 0 MATCH * COUNT 1000", "*2\r\n" + bulk("0") + "*2\r\n" + bulk("s") + bulk("gone"),
                "XINFO GROUPS gone", "-ERR no such key\r\n",
                "XINFO GROUPS s", "*2\r\n" + group("g", 3) + group("left", 1),
                "XPENDING s g - + 1", "*1\r\n*4\r\n" + bulk("7-0") + bulk("a\tb") + ":300000\r\n:4\r\n",
                "XPENDING s left - + 1", "-NOGROUP No such key 's' or consumer group 'left'\r\n",
                "XINFO CONSUMERS s g",
                        "*1\r\n*6\r\n" + bulk("name") + bulk("a\tb") + bulk("pending") + ":3\r\n" + bulk("idle")
                                + ":1500\r\n");
        node.script((words, session) -> {
            String reply = replies.get(String.join(" ", words));
            if (reply != null) {
                session.reply(reply);
            }
            return reply != null;
        });
    }

    @Test
    void groupsShowWhoHoldsTheOldestPendingMessage() {
        haveGroups();

        assertEquals(
                new Result(0, "s\tg\t2\t3\t40\t9-0\t7-0\ta\\tb\t300000\t4\ns\tleft\t2\t1\t40\t9-0\t\t\t\t\n", ""),
                run("", "groups"));
        assertEquals(new Result(0, "a\\tb\t3\t1500\n", ""), run("", "consumers", "s", "g"));
        assertEquals("""
                {"stream":"s","group":"g","consumers":2,"pending":3,"lag":40,"last_delivered_id":"9-0",\
                "oldest_pending":{"id":"7-0","consumer":"a\\tb","idle_ms":300000,"deliveries":4}}
                {"stream":"s","group":"left","consumers":2,"pending":1,"lag":40,"last_delivered_id":"9-0",\
                "oldest_pending":null}
                {"consumer":"a\\tb","pending":3,"idle_ms":1500}
                """, run("groups s --json\nconsumers s g --json\n").output());
        assertEquals(new Result(1, "", "client: there is no stream 'gone'; try streams\n"), run("", "groups", "gone"));
        assertEquals(1, run("", "groups", "s", "g").status());
        assertEquals(1, run("", "consumers", "s").status());
    }

    @Test
    void promptShowsGroupsInColumns() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ReplyPrinter printer = new ReplyPrinter(new Output(out), true, Format.PLAIN);
        byte[] stream = "orders".getBytes(UTF_8);
        byte[] consumer = "worker-2".getBytes(UTF_8);
        GroupReader.Group group = new GroupReader.Group("billing".getBytes(UTF_8), 2, 3, 40, MessageId.ZERO);

        printer.group(stream, group, new GroupReader.Pending(new MessageId(7, 0), consumer, 300_000, 4), true);
        printer.group(stream, group, null, false);
        printer.consumer(new GroupReader.Consumer(consumer, 3, 1500), true);
        printer.flush();

        assertEquals("""
                stream              group           consumers  pending  lag       oldest pending
                orders              billing         2          3        40        7-0 with worker-2, idle for 5 min, delivered 4 times
                orders              billing         2          3        40
                consumer                        pending  idle
                worker-2                        3        1 s
                """, out.toString(UTF_8));
    }

    /** A stream with message 1. After that was read, it has only message 5, or is gone. */
    private void removeAfterTheFirstMessage(boolean isDeleted) {
        AtomicInteger stage = new AtomicInteger();
        node.script((words, session) -> {
            if (words.get(0).equals("XREAD")) {
                String after = words.get(words.size() - 1);
                stage.accumulateAndGet(after.equals("0-0") ? 0 : 1, Math::max);
                String id = after.equals("0-0") ? "1-0" : after.equals("1-0") && !isDeleted ? "5-0" : null;
                session.reply(
                        id == null
                                ? "*-1\r\n"
                                : "*1\r\n*2\r\n" + bulk("s") + "*1\r\n*2\r\n" + bulk(id) + "*2\r\n" + bulk("f")
                                        + bulk("v"));
            } else if (words.get(0).equals("XINFO")) {
                int last = stage.get() == 0 ? 1 : 5;
                session.reply(
                        isDeleted && last == 5
                                ? "-ERR no such key\r\n"
                                : "*6\r\n" + bulk("length") + ":1\r\n" + bulk("last-generated-id") + bulk(last + "-0")
                                        + bulk("entries-added") + ":" + last + "\r\n");
            }
            return words.get(0).startsWith("X");
        });
    }

    @Test
    void tailStopsAtMessagesThatWereRemovedUnread() {
        removeAfterTheFirstMessage(false);

        assertEquals(
                new Result(
                        1,
                        "1-0\tf\tv\n",
                        "client: trimmed or deleted before they were read: at least 3 of the messages after 1-0; use"
                                + " --skip-trimmed to continue\n"),
                run("", "xtail", "s", "0"));
    }

    @Test
    void tailEndsWhenItsStreamIsDeleted() {
        removeAfterTheFirstMessage(true);

        assertEquals(
                new Result(1, "1-0\tf\tv\n", "client: the stream was deleted or replaced after message 1-0\n"),
                run("", "xtail", "s", "0", "--skip-trimmed"));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void quotesOnStandardInputAreResolvedOnce(boolean isEscaped) {
        List<String> fields = Collections.synchronizedList(new ArrayList<>());
        node.script((words, session) -> {
            if (words.get(0).equals("xadd")) {
                fields.add(String.join("|", words.subList(3, words.size())));
                session.reply(bulk("1-0"));
            }
            return words.get(0).equals("xadd");
        });
        String input = """
                xadd s * note "hello big world"
                xadd s * 'tis {"a":1}
                xadd s * 'a b' -- "c d"
                xadd s * f "--" g ''
                xadd s * "a\\tb" "c\\\\n"
                xadd s * f a\\tb
                """;

        assertEquals(new Result(0, "1-0\n".repeat(6), ""), isEscaped ? run(input, "--escaped") : run(input));
        assertEquals(
                List.of(
                        "note|hello big world",
                        "'tis|{\"a\":1}",
                        "a b|\"c d\"",
                        "f|--|g|",
                        "a\tb|c\\n",
                        isEscaped ? "f|a\tb" : "f|a\\tb"),
                fields);
    }
}
