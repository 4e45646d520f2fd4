package io.quorumlog.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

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
import org.junit.jupiter.params.provider.ValueSource;

/** The CLI's stream commands when a scripted node fails, refuses, or removes messages. */
@Timeout(90)
class StreamCommandsTest {
    private final FakeNode node = new FakeNode().atLevel(3);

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
    @ValueSource(strings = {"streams", "xadd s * f v", "xrange s", "xtail s", "xlen s"})
    void oldNodeIsNamedAsTheCause(String line) {
        Result result = run("", line.split(" ", -1));

        assertEquals(1, result.status());
        assertTrue(result.errors().startsWith("client: the node's version has no streams: upgrade"), result.errors());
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
}
