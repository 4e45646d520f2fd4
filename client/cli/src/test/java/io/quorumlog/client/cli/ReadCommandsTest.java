package io.quorumlog.client.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.fake.FakeNode;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A command of the CLI does all that it was asked for, or fails. */
@NullMarked
@Timeout(90)
final class ReadCommandsTest {
    private final FakeNode node = new FakeNode();

    private record Result(int status, long lines, String errors) {}

    @AfterEach
    void closeNode() {
        node.close();
    }

    private Result run(final String line) {
        return run(line, "60");
    }

    private Result run(final String line, final String timeout) {
        final ByteArrayInputStream in = new ByteArrayInputStream((line + "\n").getBytes(UTF_8));
        final ByteArrayOutputStream out = new ByteArrayOutputStream();
        final ByteArrayOutputStream err = new ByteArrayOutputStream();
        final int status = new ClientMain(in, out, err, false, Map.of(), user -> null)
                .run(new String[] {"--servers", node.address(), "--timeout", timeout});
        return new Result(status, out.toString(UTF_8).lines().count(), err.toString(UTF_8));
    }

    private static Result printed(final long lines) {
        return new Result(0, lines, "");
    }

    @ParameterizedTest
    @CsvSource({
        "read --since 1970-01-01T00:00:01Z, 2500",
        "read @1000 fresh, 2500",
        "read 0, 2500",
        "read 101 all, 2400",
        "read 1 count 1500, 1500",
        "read --last 1200, 1200"
    })
    void readPrintsEverythingUnlessItIsLimited(final String line, final long lines) {
        node.log().addAll(Collections.nCopies(2500, "x"));

        assertEquals(printed(lines), run(line));
    }

    @ParameterizedTest
    @ValueSource(strings = {"read 1", "read 1 all"})
    void readEndsAlthoughAProducerKeepsAppending(final String line) {
        node.log().addAll(Collections.nCopies(250, "x"));
        node.script((words, session) -> {
            if (words.contains("READ")) {
                node.log().add("later");
            }
            return false;
        });

        final Result result = run(line);

        assertEquals(0, result.status());
        assertTrue(result.lines() >= 250, result.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"read 1", "read 1 all", "tail --last 1"})
    void outageIsAnErrorThatNamesStale(final String line) {
        node.knowsNoLeader().log().add("x");

        final Result result = run(line, "2");

        assertEquals(1, result.status());
        assertEquals(0, result.lines());
        assertTrue(result.errors().contains("add stale"), result.errors());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "read 1 stale",
                "read 1 STALE block 1s",
                "read --last 5 stale",
                "read @0 stale all",
                "read --last 5 all stale",
                "tail 1 stale",
                "tail @0 stale",
                "tail 1 all stale"
            })
    void staleReadsTheLastNodeOfAnOutage(final String line) {
        node.knowsNoLeader().log().addAll(List.of("x", "y"));

        assertEquals(printed(2), run(line));
    }

    @ParameterizedTest
    @CsvSource({
        "read 0 all, read from 3",
        "read 2 all, read from 3",
        "tail 0 all, 'entries 1 to 2, 2 in total; use --skip-trimmed to continue at 3'"
    })
    void replayOfATrimmedHistoryFails(final String line, final String advice) {
        node.trim(3).log().addAll(List.of("a", "b", "c"));

        final Result result = run(line);

        assertEquals(1, result.status());
        assertEquals(0, result.lines());
        assertTrue(result.errors().contains(advice), result.errors());
    }

    @ParameterizedTest
    @ValueSource(strings = {"read --last 5 all", "tail --last 5 all", "tail 0 all --skip-trimmed"})
    void restOfATrimmedHistoryCanBeAskedFor(final String line) {
        node.trim(3).log().addAll(List.of("a", "b", "c"));

        final Result result = run(line);

        assertEquals(0, result.status(), result.errors());
        assertEquals(1, result.lines());
    }

    @Test
    void trimThatKeepsPlainEntriesOutlastsALostReply() {
        loseFirstReplyTo("KEEP");

        assertEquals(printed(1), run("TRIM 7 KEEP"));
    }

    @Test
    void trimWithAMistypedKeepDeletesNothing() {
        assertEquals(1, run("trim 7 kept").status());
        assertEquals(List.of(), node.received());
    }

    @ParameterizedTest
    @ValueSource(strings = {"read 1 fresh stale", "tail 1 stale fresh"})
    void freshAndStaleExcludeEachOther(final String line) {
        assertEquals(1, run(line).status());
        assertEquals(List.of(), node.received());
    }

    @Test
    void stateKeepsTheTimeBeforeTheFirstEntry(@TempDir final Path directory) {
        final String state = " --state " + directory.resolve("position");
        node.log().add("too old");

        assertEquals(printed(0), run("tail --since 1h" + state));
        assertEquals(printed(0), run("tail" + state));
    }

    @Test
    void stateKeepsTheEndBeforeTheFirstEntry(@TempDir final Path directory) {
        final String line = "tail $ --state " + directory.resolve("position");
        node.log().add("too old");
        assertEquals(printed(0), run(line));

        node.log().add("between the runs");

        assertEquals(printed(1), run(line));
    }

    @Test
    void linesForAnotherDatabaseAreNotRun() {
        assertEquals(1, run("select 1\ndel orders").status());
        assertEquals(List.of(), node.received());
    }

    private void loseFirstReplyTo(final String word) {
        final AtomicBoolean isFirst = new AtomicBoolean(true);
        node.script((words, session) -> {
            if (!words.contains(word)) {
                return false;
            }
            if (isFirst.getAndSet(false)) {
                session.reset();
            } else {
                session.reply("+OK\r\n");
            }
            return true;
        });
    }

    @Test
    void idempotentChangeOutlastsALostReply() {
        loseFirstReplyTo("compaction");

        assertEquals(printed(1), run("compaction on"));
    }

    @Test
    void typedChangeIsNotRepeated() {
        loseFirstReplyTo("writer");

        final Result result = run("writer");

        assertEquals(1, result.status());
        assertTrue(result.errors().contains("may or may not take effect"), result.errors());
        assertEquals(List.of("writer"), node.received());
    }
}
