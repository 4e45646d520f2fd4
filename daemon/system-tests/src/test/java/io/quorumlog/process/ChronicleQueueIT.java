package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The program on {@code docs/develop/chronicle-queue.md}, run by the command below it, on a copy of a log. */
@Tag("slow")
final class ChronicleQueueIT {
    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    @Test
    void programOnThePagePrintsTheEntriesOfACopy() throws Exception {
        cluster.startAll();
        final long first = cluster.append("hello");
        final long second = cluster.append("gr\u00fc\u00dfe");
        final Path place = Files.createDirectory(cluster.directory().resolve("place"));
        Files.writeString(place.resolve("PrintLog.java"), block("java"));
        final Path built = Version.ROOT.toAbsolutePath().resolve("daemon/target");
        final String command = block("sh")
                .replace("daemon/target", built.toString())
                .replace("data/node-1", cluster.dataDir(1).toString());

        final ProcessBuilder builder = new ProcessBuilder("sh", "-euc", "PATH=\"$JAVA_HOME/bin:$PATH\"\n" + command);
        Version.setJava(builder.environment());
        final Process process = builder.directory(place.toFile())
                .redirectError(place.resolve("errors").toFile())
                .start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);

        assertEquals(0, process.waitFor(), () -> read(place.resolve("errors")));
        assertEquals(first + " hello\n" + second + " gr\u00fc\u00dfe\n", output);
    }

    private static String block(final String language) {
        final Matcher block = Pattern.compile("(?ms)^```" + language + "\n(.*?)^```$")
                .matcher(read(Version.ROOT.resolve("docs/develop/chronicle-queue.md")));
        if (!block.find()) {
            throw new AssertionError("no " + language + " on the page");
        }
        return block.group(1);
    }

    private static String read(final Path file) {
        try {
            return Files.readString(file);
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }
}
