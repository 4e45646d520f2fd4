package io.quorumlog.spring;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import javax.tools.ToolProvider;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The example of each release is compiled against that release, and runs with its settings on the current starter. */
final class ReleasedExampleIT extends Applications {
    private static final Path RELEASES =
            Path.of(System.getProperty("quorumlog.root"), "daemon/system-tests/src/test/resources/old");
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir
    Path directory;

    @ParameterizedTest
    @CsvSource({"6f96e1b, delivering Welcome to ada", "63dd37b, offering 10% to ada", "8ac66fa, offering 10% to ada"})
    void declaresItsQueueAndItsRuleAndRunsAJob(final String commit, final String expected) throws IOException {
        runExample(commit, "ada", () -> {
            assertHas(Files.readString(output()), expected);
            assertEquals("", command("XPENDING", "mail", "workers", "-", "+", "10"));
            assertHas(command("XINFO", "CONFIG", "mail", "workers"), "maxdeliver 10");
            assertHas(command("XINFO", "WAITING", "mail", "workers", "FULL"), "rate 10 rate-ms 1000");
            assertHas(command("XRANGE", "mail:scheduled", "-", "+"), "digest", "cron 0 9 * * MON-FRI Europe/Berlin");
        });
    }

    @Test
    void storesTheResultOfATrackedJob() throws IOException {
        runExample("8ac66fa", "--export=ada", () -> {
            assertHas(Files.readString(output()), "adding drafts to ada.zip");
            assertHas(
                    command("XJOBGET", "exports", "FULL", "key:ada"),
                    "state done",
                    "job-result {\"file\":\"ada.zip\"}");
        });
    }

    private Path output() {
        return directory.resolve("output");
    }

    /** Runs the example until the assertions hold. */
    private void runExample(final String commit, final String argument, final ThrowingRunnable assertions)
            throws IOException {
        command("DEL", "mail:scheduled", "mail");
        compileExample(RELEASES.resolve(commit));
        final ProcessBuilder builder = new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                directory + ":" + CLASS_PATH,
                "example.Mailer",
                argument);
        builder.command().addAll(arguments("logging.level.org.springframework=error", "logging.level.example=info"));
        final Process application = builder.redirectErrorStream(true)
                .redirectOutput(output().toFile())
                .start();
        try {
            await().atMost(Duration.ofSeconds(90)).untilAsserted(assertions);
        } finally {
            application.destroyForcibly().onExit().join();
        }
    }

    private void compileExample(final Path release) throws IOException {
        // The release's classes hide the current ones.
        final String classPath = release.resolve("api.jar") + ":" + CLASS_PATH;
        final List<String> arguments =
                new ArrayList<>(List.of("-proc:none", "-cp", classPath, "-d", directory.toString()));
        try (FileSystem examples = FileSystems.newFileSystem(release.resolve("jobs.zip"));
                DirectoryStream<Path> sources =
                        Files.newDirectoryStream(examples.getPath("spring/src/main/java/example"))) {
            for (final Path source : sources) {
                final Path copy = directory.resolve(source.getFileName().toString());
                arguments.add(Files.copy(source, copy).toString());
            }
            Files.copy(
                    examples.getPath("spring/src/main/resources/application.yml"),
                    directory.resolve("application.yml"));
        }
        final String[] words = arguments.toArray(String[]::new);
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(System.in, System.out, System.err, words));
    }
}
