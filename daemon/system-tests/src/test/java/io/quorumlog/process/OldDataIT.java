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
import java.util.stream.Stream;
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

    static Stream<Path> archives() {
        return Version.released().stream().flatMap(version -> version.data().stream());
    }

    @ParameterizedTest
    @MethodSource("archives")
    void dataOfReleasedNodesOpensWhole(final Path archive) throws IOException {
        final List<Answer> answers = answers(archive);
        final int size = answers.size() / 2;
        final ProcessCluster cluster = new ProcessCluster(size);
        cluster.open();
        try {
            Version.unpack(archive, cluster.directory());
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
            if (answers.get(0).says(MEMBERS_CHANGED)) {
                moveSoleMember(cluster);
            }
            if (Files.exists(sibling(archive, ".commands"))) {
                assertRepliesAsReleased(cluster, archive);
            }
            assertTrue(cluster.append("one more") > 0);
            assertTrue(
                    cluster.figure(cluster.awaitLeader(), "level") <= Math.max(Level.STREAMS, levelOfRelease(archive)),
                    "a higher level needs a command");
        } finally {
            cluster.close();
        }
    }

    private static int levelOfRelease(final Path archive) {
        return switch (archive.getParent().getFileName().toString()) {
            case "8ac66fa" -> Level.VERSION_0_9;
            case "63dd37b" -> Level.VERSION_0_8;
            case "6f96e1b" -> Level.VERSION_0_7;
            case "aa89b9e" -> Level.VERSION_0_6;
            case "46b5767" -> Level.VERSION_0_5;
            case "c505a60" -> Level.VERSION_0_4;
            default -> Level.STREAMS;
        };
    }

    /** The released CLI gets the same replies about writers, streams and groups as it got from the released node. */
    private static void assertRepliesAsReleased(final ProcessCluster cluster, final Path archive) throws IOException {
        final Version released =
                Version.released(archive.getParent().getFileName().toString());
        final ProcessBuilder builder = released.script(
                        "client", List.of("--servers", cluster.servers(), "--timeout", "60"))
                .redirectInput(sibling(archive, ".commands").toFile());
        try (ClientProcess client =
                new ClientProcess("the CLI", builder, cluster.directory().resolve("replies"))) {
            client.end();
            assertIterableEquals(Files.readAllLines(sibling(archive, ".replies")), client.lines());
        }
    }

    /** The log has the addresses at which the data was written, and clients would be sent there. */
    private static void moveSoleMember(final ProcessCluster cluster) {
        try (RespClient client = cluster.client(1)) {
            final Object reply =
                    client.call("ADD", 1, cluster.host(1) + ":" + cluster.peerPort(1), cluster.clientAddress(1));
            assertInstanceOf(Long.class, reply, reply::toString);
        }
    }

    private static Path sibling(final Path archive, final String suffix) {
        return archive.resolveSibling(archive.getFileName().toString().replace(".zip", suffix));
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

    private static List<Answer> answers(final Path archive) throws IOException {
        final List<Answer> answers = new ArrayList<>();
        for (final String line : Files.readAllLines(sibling(archive, ".txt"))) {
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
