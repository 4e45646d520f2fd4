package io.quorumlog.dist;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** A clone as Git for Windows makes it, for WSL or a container to run. */
@Timeout(60)
@Tag("tools")
final class CheckoutIT {
    @TempDir
    Path directory;

    @Test
    void scriptsRunFromACheckoutThatAsksForCrLf() throws Exception {
        final Path root = Path.of(System.getProperty("quorumlog.root"));
        assumeTrue(Files.exists(root.resolve(".git")), "there is no history to clone");
        final Path clone = directory.resolve("clone");
        run(
                "git",
                "clone",
                "--quiet",
                "--config",
                "core.autocrlf=true",
                root.toUri().toString(),
                clone.toString());

        run(clone.resolve("scripts/cluster").toString(), "help");

        final List<Path> run;
        try (Stream<Path> scripts = Files.list(clone.resolve("scripts"))) {
            run = Stream.concat(scripts, Stream.of(clone.resolve("daemon/src/main/docker/healthcheck")))
                    .toList();
        }
        assertEquals(List.of(), run.stream().filter(CheckoutIT::hasCr).toList());
    }

    private static boolean hasCr(final Path file) {
        try {
            return Files.readString(file, StandardCharsets.ISO_8859_1).indexOf('\r') >= 0;
        } catch (final IOException e) {
            throw new IllegalStateException(e);
        }
    }

    private static void run(final String... command) throws IOException, InterruptedException {
        final Process process =
                new ProcessBuilder(command).redirectErrorStream(true).start();
        final String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertEquals(0, process.waitFor(), output);
    }
}
