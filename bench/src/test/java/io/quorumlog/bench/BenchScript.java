package io.quorumlog.bench;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code scripts/bench} as built, with its data in a directory of the test. */
abstract class BenchScript {
    private static final Path ROOT = Path.of(System.getProperty("quorumlog.root", ".."));
    static final Duration PATIENCE = Duration.ofSeconds(240);

    /** Several benchmarks on one machine do not matter here. */
    static final String NO_LOCK = "-Djmh.ignoreLock=true";

    /** In a run of seconds, the optimizing compiler takes more processor time than it saves. */
    private static final String QUICK_COMPILER = "-XX:TieredStopAtLevel=1";

    @TempDir
    Path directory;

    final Map<String, String> environment = new HashMap<>(); // beside what each run gets

    record Outcome(int status, String output) {}

    Path data() {
        return directory.resolve("a b");
    }

    List<Path> left() {
        try (Stream<Path> paths = Files.exists(data()) ? Files.list(data()) : Stream.empty()) {
            return paths.toList();
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }

    Outcome run(final String... arguments) {
        try {
            final Process process = start(arguments);
            if (!process.waitFor(PATIENCE.toSeconds(), TimeUnit.SECONDS)) {
                process.destroyForcibly();
                throw new AssertionError(Arrays.toString(arguments) + " does not end: " + read(output()));
            }
            return new Outcome(process.exitValue(), read(output()));
        } catch (final IOException | InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    Process start(final String... arguments) throws IOException {
        final List<String> command = new ArrayList<>();
        command.add(ROOT.resolve("scripts/bench").toAbsolutePath().toString());
        command.addAll(List.of(arguments));
        final ProcessBuilder builder = new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(output().toFile())
                .redirectInput(Path.of("/dev/null").toFile());
        builder.environment().put("JAVA_HOME", System.getProperty("java.home"));
        builder.environment().put("JAVA_OPTS", NO_LOCK + " " + QUICK_COMPILER);
        builder.environment().put("BENCH_DIR", data().toString());
        builder.environment().put("QUORUMLOG_ELECTION_TIMEOUT_MS", "3000"); // An election would end a run.
        builder.environment().put("QUORUMLOG_WARM_UP", "off");
        builder.environment().putAll(environment);
        builder.environment().remove("JAVA_TOOL_OPTIONS");
        builder.environment().remove("JDK_JAVA_OPTIONS");
        return builder.start();
    }

    private Path output() {
        return directory.resolve("output");
    }

    static String read(final Path path) {
        try {
            return Files.readString(path, StandardCharsets.UTF_8);
        } catch (final IOException e) {
            throw new AssertionError(e);
        }
    }

    // JSON, as far as it is needed.

    static void assertAllPositive(final int count, final String json, final String key) {
        final List<Double> numbers = numbers(json, key);
        assertEquals(count, numbers.size(), json);
        assertTrue(numbers.stream().allMatch(number -> number > 0), json);
    }

    static List<Double> numbers(final String json, final String key) {
        final Matcher matcher = Pattern.compile('"' + Pattern.quote(key) + "\"\\s*:\\s*([-0-9.E]+)")
                .matcher(json);
        return matcher.results()
                .map(result -> Double.parseDouble(result.group(1)))
                .toList();
    }
}
