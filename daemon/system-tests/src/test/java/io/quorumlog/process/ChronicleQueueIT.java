package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The programs on {@code docs/develop/chronicle-queue.md}, each run by the command below it. */
@Tag("slow")
final class ChronicleQueueIT {
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @Test
    void programOnThePagePrintsTheEntriesOfACopy() throws Exception {
        cluster.startAll();
        final long first = cluster.append("hello");
        final long second = cluster.append("gr\u00fc\u00dfe");
        final String written = appendAsWriter();
        final Path place = Files.createDirectory(cluster.directory().resolve("place"));
        Files.writeString(place.resolve("PrintLog.java"), block("java", "PrintLog"));
        final Path built = Version.ROOT.toAbsolutePath().resolve("daemon/target");
        final String command = block("sh", "PrintLog")
                .replace("daemon/target", built.toString())
                .replace("data/node-1", cluster.dataDir(1).toString());

        final ProcessBuilder builder = new ProcessBuilder("sh", "-euc", "PATH=\"$JAVA_HOME/bin:$PATH\"\n" + command);
        Version.setJava(builder.environment());
        final Process process = builder.directory(place.toFile())
                .redirectError(place.resolve("errors").toFile())
                .start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(0, process.waitFor(), () -> read(place.resolve("errors")));
        assertEquals(first + " hello\n" + second + " gr\u00fc\u00dfe\n" + written, output);
        assertNoJvmWarning(place);
    }

    @Test
    void programOnThePageFollowsARunningNode() throws Exception {
        cluster.startAll();
        final long first = cluster.append("hello");
        final Path place = Files.createDirectory(cluster.directory().resolve("place"));
        Files.writeString(place.resolve("FollowLog.java"), block("java", "FollowLog"));
        final Path built = Version.ROOT.toAbsolutePath().resolve("daemon/target");
        final String command = block("sh", "FollowLog")
                .replace("daemon/target", built.toString())
                .replace("data/node-1", cluster.dataDir(1).toString());
        final ProcessBuilder builder =
                new ProcessBuilder("sh", "-euc", "PATH=\"$JAVA_HOME/bin:$PATH\"\nexec " + command);
        Version.setJava(builder.environment());
        final Path output = place.resolve("output");
        final Process process = builder.directory(place.toFile())
                .redirectOutput(output.toFile())
                .redirectError(place.resolve("errors").toFile())
                .start();
        try {
            ProcessCluster.untilTrue("the first entry", () -> read(output).endsWith("\n") || !process.isAlive());
            final String written = appendAsWriter();
            final long second = cluster.append("again");
            ProcessCluster.untilTrue("the second entry", () -> read(output).endsWith("again\n") || !process.isAlive());

            assertEquals(
                    first + " hello\n" + written + second + " again\n",
                    read(output),
                    () -> read(place.resolve("errors")));
            assertNoJvmWarning(place);
        } finally {
            process.destroyForcibly().waitFor();
        }
    }

    /** The JVM warns of native calls and of {@code sun.misc.Unsafe} unless the command allows them. */
    private static void assertNoJvmWarning(final Path place) {
        final String errors = read(place.resolve("errors"));
        assertFalse(errors.contains("WARNING:"), errors);
    }

    /** Adds table entries and a batch to the log. Returns the lines that a reader must print for them. */
    private String appendAsWriter() {
        try (RespClient client = cluster.client(1)) {
            final Object writer = ((List<?>) client.call("WRITER", "billing")).get(0);
            final Object single = client.call("APPENDONCE", writer, 1, "once");
            client.call("MULTI");
            client.call("APPENDONCE", writer, 2, "debit");
            client.call("APPENDONCE", writer, 3, "credit");
            final List<?> batch = (List<?>) client.call("EXEC");
            return single + " once\n" + batch.get(0) + " debit\n" + batch.get(1) + " credit\n";
        }
    }

    private static String block(final String language, final String program) {
        final Matcher block = Pattern.compile("(?ms)^```" + language + "\n(.*?)^```$")
                .matcher(read(Version.ROOT.resolve("docs/develop/chronicle-queue.md"))
                        + read(Version.ROOT.resolve("docs/internals/formats.md")));
        while (block.find()) {
            if (block.group(1).contains(program)) {
                return block.group(1);
            }
        }
        throw new AssertionError("no " + language + " for " + program + " on the page");
    }

    private static String read(final Path file) {
        try {
            return Files.readString(file);
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }
}
