package io.quorumlog.languages;

import static io.quorumlog.languages.JobApplication.JAVA;
import static io.quorumlog.languages.JobApplication.JAVASCRIPT;
import static io.quorumlog.languages.JobApplication.PYTHON;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.process.ProcessCluster;
import io.quorumlog.process.RespClient;
import io.quorumlog.process.Version;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the lines of {@code docs/develop/job-applications.md} and the NestJS example, with installed packages. */
@NullMarked
@Tag("slow")
class JobApplicationGuideIT {
    private static final Path ROOT = Version.ROOT.toAbsolutePath().normalize();

    @RegisterExtension
    final ProcessCluster cluster = new ProcessCluster(1);

    private record Span(String trace, String parent, String id, String name) {
        static Span parse(final String line) {
            final String[] words = line.split(" ", 5);
            return new Span(words[1], words[2], words[3], words[4]);
        }
    }

    @BeforeEach
    void startCluster() throws IOException {
        cluster.startAll();
        cluster.awaitLevel(Level.NEWEST);
        // Node.js also looks for packages in a program's parent directory.
        Files.createSymbolicLink(
                cluster.directory().resolve("node_modules"), Library.installed("node-apps/node_modules"));
    }

    /** After the page's lines, each program passes one typed job on to the next language. */
    @Test
    void everyTaskWorksAndOneTraceCrossesAllLanguages() throws IOException {
        try (RunningProgram javascript = startGuide(JAVASCRIPT, "guide.mjs", "tracing.mjs");
                RunningProgram python = startGuide(PYTHON, "guide.py", "tracing.py");
                RunningProgram java = startGuide(JAVA, "guide.jsh", "Tracing.java");
                RespClient client = cluster.client(1)) {
            final List<Span> spans = new ArrayList<>();
            for (final RunningProgram program : List.of(python, javascript, java)) {
                final List<String> lines =
                        program.awaitLines("two spans", all -> spansIn(all).size() == 2);
                program.awaitLines(
                        "mails", all -> all.containsAll(List.of("to ada", "to bob", "to support", "backlog 0")));
                spans.addAll(spansIn(lines));
            }
            assertTrue(java.lines().contains("to eve"));
            assertEquals(1, spans.stream().map(Span::trace).distinct().count());
            assertEquals(
                    List.of("send python", "process python", "send node", "process node", "send java", "process java"),
                    descendants("0".repeat(16), spans).toList());
            assertTrue(String.valueOf(client.call("XINFO", "CONFIG", "reports", "workers"))
                    .contains("maxdeliver, 3"));
        }
    }

    private static List<Span> spansIn(final List<String> lines) {
        return lines.stream()
                .filter(line -> line.startsWith("span "))
                .map(Span::parse)
                .toList();
    }

    private static Stream<String> descendants(final String id, final List<Span> spans) {
        return spans.stream()
                .filter(span -> span.parent().equals(id))
                .flatMap(span -> Stream.concat(Stream.of(span.name()), descendants(span.id(), spans)));
    }

    private RunningProgram startGuide(final JobApplication language, final String frame, final String middleware)
            throws IOException {
        final String tracing = Files.readString(ROOT.resolve("docs/examples/jobs/tracing/" + middleware));
        final String page = Files.readString(ROOT.resolve("docs/develop/job-applications.md"));
        // Otherwise the programs would take each other's jobs.
        final String lines = JobGuideIT.blocks(language, page).replace("\"signups\"", "\"signups-" + language + "\"");
        final String source =
                Files.readString(ROOT.resolve("daemon/system-tests/src/test/resources/languages/" + frame));
        final JobApplication.Built built =
                language.buildLines(cluster.directory(), source.replace("LINES_OF_THE_PAGE", tracing + lines));
        final Map<String, String> environment = Map.of("QUORUMLOG_SERVERS", cluster.servers());
        if (language == PYTHON) {
            final String python = Library.installed("python-apps/bin/python").toString();
            return RunningProgram.start(built.directory(), environment, python, "billing.py");
        }
        return built.start(environment);
    }

    @Test
    void nestApplicationCompilesAndPassesItsTests() throws IOException {
        final Path directory =
                JAVASCRIPT.build(cluster.directory(), UnaryOperator.identity()).directory();
        RunningProgram.check(directory, "cp", "-R", ROOT + "/docs/examples/jobs/nestjs/.", ".");
        Files.copy(ROOT.resolve("client/javascript/test-support/types.cts"), directory.resolve("src/types.ts"));
        runTool(directory, "tsc --ignoreConfig --module node16 --strict --noEmit --types node src/types.ts");
        runTool(directory, "tsc");
        // In one process, Jest does not exit while the library has left a socket or a timer open.
        runTool(directory, "jest --runInBand --cacheDirectory cache");
        final Map<String, String> environment = Map.of("QUORUMLOG_SERVERS", cluster.servers());
        try (RunningProgram program = RunningProgram.start(directory, environment, "node", "dist/src/main.js")) {
            program.awaitLines("invoice", lines -> lines.contains("to ada: Please pay 900 cents"));
            program.terminate();
            program.awaitEnd();
        }
    }

    private void runTool(final Path directory, final String command) {
        final List<String> words = new ArrayList<>(List.of("env", "QUORUMLOG_SERVERS=" + cluster.servers(), "node"));
        // Jest needs this flag to load NestJS, which consists of ES modules.
        words.add("--experimental-vm-modules");
        words.addAll(List.of(("../node_modules/.bin/" + command).split(" ", -1)));
        RunningProgram.check(directory, words.toArray(String[]::new));
    }
}
