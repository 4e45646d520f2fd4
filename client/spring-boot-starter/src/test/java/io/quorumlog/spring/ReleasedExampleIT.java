package io.quorumlog.spring;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The example of release 0.7 is compiled against that release, and runs with its settings on the current starter. */
final class ReleasedExampleIT extends Applications {
    private static final Path RELEASE =
            Path.of(System.getProperty("quorumlog.root"), "daemon/system-tests/src/test/resources/old/6f96e1b");
    private static final String CLASS_PATH = System.getProperty("java.class.path");

    @TempDir
    Path directory;

    @Test
    void declaresItsQueueAndItsRuleAndRunsAJob() throws IOException {
        compileExample();
        final Path output = directory.resolve("output");
        final ProcessBuilder builder = new ProcessBuilder(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-cp",
                directory + ":" + CLASS_PATH,
                "example.Mailer");
        builder.command().addAll(arguments("logging.level.org.springframework=error"));
        final Process application = builder.redirectErrorStream(true)
                .redirectOutput(output.toFile())
                .start();
        try {
            await().atMost(Duration.ofSeconds(90)).untilAsserted(() -> {
                assertHas(Files.readString(output), "delivering Welcome to ada");
                assertEquals("", command("XPENDING", "mail", "workers", "-", "+", "10"));
            });
            assertHas(command("XINFO", "CONFIG", "mail", "workers"), "maxdeliver 10");
            assertHas(command("XINFO", "WAITING", "mail", "workers", "FULL"), "rate 10 rate-ms 1000");
            assertHas(command("XRANGE", "mail:scheduled", "-", "+"), "digest", "cron 0 9 * * MON-FRI Europe/Berlin");
        } finally {
            application.destroyForcibly().onExit().join();
        }
    }

    private void compileExample() throws IOException {
        final Path source = directory.resolve("Mailer.java");
        try (FileSystem examples = FileSystems.newFileSystem(RELEASE.resolve("jobs.zip"))) {
            Files.copy(examples.getPath("spring/src/main/java/example/Mailer.java"), source);
            Files.copy(
                    examples.getPath("spring/src/main/resources/application.yml"),
                    directory.resolve("application.yml"));
        }
        // The release's classes hide the current ones.
        final String classPath = RELEASE.resolve("api.jar") + ":" + CLASS_PATH;
        final String[] options = {"-proc:none", "-cp", classPath, "-d", directory.toString(), source.toString()};
        assertEquals(0, ToolProvider.getSystemJavaCompiler().run(System.in, System.out, System.err, options));
    }
}
