package io.quorumlog.process;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/** Runs a passage of the Kubernetes page in a shell, and lets a test answer each call of {@code kubectl}. */
final class Kubectl {
    private static final String FUNCTIONS = """
            exec 3>&1 4<&0 </dev/null >&2
            kubectl() { echo "$*" $(cat) >&3; read -r status output <&4; echo "$output"; return "$status"; }
            sleep() { command sleep 0.1; }
            """;

    /** The test's side of {@code kubectl}. */
    interface Server {
        /**
         * @param call the arguments, followed by the standard input
         * @return the output, or nothing if the call fails
         */
        Optional<String> answer(String call) throws IOException;
    }

    private Kubectl() {}

    /** Runs the block that contains a text, in a directory that has the scripts. */
    static void run(final Path clone, final String text, final Server server) throws IOException {
        final Path errors = clone.resolve("errors");
        final Process shell = new ProcessBuilder("sh", "-ec", FUNCTIONS + Runbook.blockWith("kubernetes.md", text))
                .directory(clone.toFile())
                .redirectError(errors.toFile())
                .start();
        try (BufferedReader calls = shell.inputReader(UTF_8);
                Writer answers = shell.outputWriter(UTF_8)) {
            for (String call = calls.readLine(); call != null; call = calls.readLine()) {
                answers.write(server.answer(call).map(output -> "0 " + output).orElse("1") + "\n");
                answers.flush();
            }
            assertEquals(0, shell.onExit().join().exitValue(), Files.readString(errors));
        } finally {
            shell.destroyForcibly();
        }
    }
}
