package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertIterableEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.processes.NodeProcess;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Data directories that released nodes have left, see {@code scripts/old-version}. Today's program says of them what the
 * released one said, which is written down beside them, and today's nodes go on with all that is in them.
 */
@Tag("slow")
final class OldDataIT {
    private static final String PROMPT = "$ scripts/node ";
    private static final String MEMBERS_CHANGED = "members changed ";
    private static final Pattern TRIMMED = Pattern.compile("quorumlog: entries below ([0-9]+) are trimmed");
    /** A start reads no more of a log that is sound. */
    private static final int FILES_READ = 5;

    /** What was asked of the released program, and its answer. */
    private record Answer(List<String> question, List<String> lines) {
        boolean says(final String text) {
            return lines.stream().anyMatch(line -> line.contains(text));
        }
    }

    static List<StoredData> directories() throws IOException {
        return StoredData.withFile(".txt");
    }

    @ParameterizedTest
    @MethodSource("directories")
    void dataOfReleasedNodesOpensWhole(final StoredData data) throws Exception {
        final List<Answer> answers = answers(data);
        final int size = answers.size() / 2;
        final ProcessCluster cluster = new ProcessCluster(size);
        cluster.open();
        try {
            data.unpackInto(cluster);
            for (final Answer answer : answers) {
                assertIterableEquals(
                        errorsLast(answer.lines),
                        errorsLast(ask(cluster, answer.question)),
                        () -> String.join(" ", answer.question));
            }

            trustCopiesThatCannotElect(cluster, answers);
            cluster.startAll();
            ProcessCluster.untilTrue(
                    "the recovery report", () -> cluster.node(1).output().contains(" recovered entries="));
            final long files = answers.get(0).lines.stream()
                    .filter(line -> line.startsWith("file "))
                    .count();
            assertEquals(
                    files > FILES_READ, cluster.node(1).output().contains(" unread=" + (files - FILES_READ)), "unread");

            final List<String> entries = cluster.awaitEqualLogs().stream()
                    .map(entry -> entry.index() + "@" + entry.term())
                    .toList();
            assertTrue(entries.containsAll(heldByMajority(answers, size)), entries::toString);
            assertOnlyTheLevelHasChanged(cluster, data);
            if (answers.get(0).says(MEMBERS_CHANGED)) {
                moveSoleMember(cluster);
            }
            if (Files.exists(data.file(".commands"))) {
                StoredContents.assertSameReplies(data, cluster);
            }
            if (StoredContents.hasWork(data)) {
                // The second start replays the old entries and the raise together.
                cluster.killAll();
                cluster.startAll();
                StoredContents.assertWorkContinues(data, cluster);
            }
            assertTrue(cluster.append("one more") > 0);
        } finally {
            cluster.close();
        }
    }

    /** The level rises without a command, and no further. Compaction stays as the release has left it. */
    private static void assertOnlyTheLevelHasChanged(final ProcessCluster cluster, final StoredData data) {
        for (int id = 1; id <= cluster.size(); id++) {
            assertEquals(Level.OLDEST, cluster.figure(id, "level"));
            assertEquals(storedCompaction(data), cluster.status(id).get("compaction"));
        }
    }

    /** Since 0.4, {@code scripts/cluster} has chosen {@code auto} for a new cluster, unless its level was below 6. */
    private static String storedCompaction(final StoredData data) {
        return switch (data.name()) {
            case "policies" -> "on";
            case "writers", "members", "streams", "raised" -> "off";
            default -> data.release().isAtLeast(StoredRelease.V0_4) ? "auto" : "off";
        };
    }

    /** The log has the addresses at which the data was written, and clients would be sent there. */
    private static void moveSoleMember(final ProcessCluster cluster) {
        try (RespClient client = cluster.client(1)) {
            final Object reply =
                    client.call("ADD", 1, cluster.host(1) + ":" + cluster.peerPort(1), cluster.clientAddress(1));
            assertInstanceOf(Long.class, reply, reply::toString);
        }
    }

    /** Copies elect no leader if a member lost entries or the members have changed, so an operator must vouch for them. */
    private static void trustCopiesThatCannotElect(final ProcessCluster cluster, final List<Answer> answers) {
        if (answers.stream().anyMatch(answer -> answer.says("yes, it lost entries") || answer.says(MEMBERS_CHANGED))) {
            answers.stream()
                    .filter(answer -> answer.says("yes, it is a copy"))
                    .forEach(answer -> ask(cluster, List.of("--trust-copy", "--data-dir", answer.question.get(2))));
        }
    }

    /** A dump also shows trimmed entries that are still in the files. */
    private static long trimmedBefore(final List<Answer> answers) {
        return answers.stream()
                .flatMap(answer -> answer.lines.stream())
                .map(TRIMMED::matcher)
                .filter(Matcher::matches)
                .mapToLong(line -> Long.parseLong(line.group(1)))
                .max()
                .orElse(1);
    }

    /** Another thread writes standard error, so the position of its lines among the others varies. */
    private static List<String> errorsLast(final List<String> lines) {
        return lines.stream()
                .sorted(Comparator.comparing(line -> line.startsWith("quorumlog: ")))
                .toList();
    }

    private static List<Answer> answers(final StoredData data) throws IOException {
        final List<Answer> answers = new ArrayList<>();
        for (final String line : Files.readAllLines(data.file(".txt"))) {
            if (line.startsWith(PROMPT)) {
                final String question = line.substring(PROMPT.length());
                answers.add(new Answer(Arrays.asList(question.split(" ")), new ArrayList<>()));
            } else {
                answers.get(answers.size() - 1).lines.add(line);
            }
        }
        return answers;
    }

    private static List<String> ask(final ProcessCluster cluster, final List<String> question) {
        final Path output = cluster.directory().resolve("output");
        final ProcessBuilder builder = Version.TODAY.node(output, question);
        builder.environment().put("JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        // In a shared file, a line of standard error can land in the middle of another line.
        final Path errors = cluster.directory().resolve("errors");
        builder.redirectErrorStream(false).redirectError(errors.toFile());
        builder.directory(cluster.directory().toFile());
        try (NodeProcess process = NodeProcess.start(output, builder)) {
            final int status = process.awaitExit();
            final String text = process.output() + Files.readString(errors);
            assertEquals(0, status, text);
            process.forgetOutput();
            return text.lines().toList();
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Clients' entries, as index@term, that may have been acknowledged. In all this data the last terms are the same. */
    private static List<String> heldByMajority(final List<Answer> answers, final int size) {
        final Map<String, Integer> holders = new HashMap<>();
        answers.stream()
                .flatMap(answer -> answer.lines.stream())
                .filter(line -> line.contains("Z client ") && !line.endsWith(" (superseded)"))
                .forEach(line -> holders.merge(line.split(" ")[0], 1, Integer::sum));
        return holders.keySet().stream()
                .filter(entry -> holders.get(entry) > size / 2)
                .filter(entry -> Long.parseLong(entry.split("@")[0]) >= trimmedBefore(answers))
                .toList();
    }
}
