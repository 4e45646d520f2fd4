package io.quorumlog.languages;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Types the commands of the manual's {@code console} blocks, and compares their output with the page. */
class TranscriptsIT {
    private static final Pattern BLOCK = Pattern.compile("(?ms)^```console\n(.*?)^```$");

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(3);

    @Test
    @Tag("slow")
    void quickStartAndWorkQueuesPrintWhatTheyShow() throws IOException {
        Library.REDIS_PY.assume();
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        try (RunningProgram worker =
                Library.REDIS_PY.start(cluster.directory(), LanguagesPage.example("streams/worker.py", cluster))) {
            follow("start/quick-start.md");
            assertEquals(
                    3,
                    worker.lines().stream()
                            .filter(line -> line.startsWith("failed "))
                            .count());
        }
        follow("develop/work-queues.md");
    }

    @ParameterizedTest
    @ValueSource(strings = {"worker.py", "worker.mjs", "Worker.java", "WithSpring.java", "worker.go"})
    void pageShowsTheWorkerThatTheTestsRun(final String file) throws IOException {
        assertTrue(page("develop/languages.md").contains(page("examples/streams/" + file)));
    }

    private void follow(final String file) throws IOException {
        final String transcript =
                BLOCK.matcher(page(file)).results().map(block -> block.group(1)).collect(Collectors.joining());
        assertFalse(transcript.isEmpty());
        for (final String step : transcript.substring(2).split("(?m)^\\$ ", -1)) {
            final List<String> lines = step.lines().toList();
            final String command = LanguagesPage.withPortsOf(cluster, lines.get(0))
                    .replace("scripts/", Version.ROOT.toAbsolutePath() + "/scripts/");
            try (RunningProgram shell = RunningProgram.start(cluster.directory(), "sh", "-c", command)) {
                assertEquals(
                        withoutTimes(lines.subList(1, lines.size())), withoutTimes(shell.awaitEnd()), lines.get(0));
            }
        }
    }

    private static String withoutTimes(final List<String> lines) {
        return String.join("\n", lines).replaceAll("[0-9]{13}", "TIME");
    }

    private static String page(final String file) throws IOException {
        return Files.readString(Version.ROOT.resolve("docs").resolve(file));
    }
}
