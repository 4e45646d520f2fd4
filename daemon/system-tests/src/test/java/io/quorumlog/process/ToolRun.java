package io.quorumlog.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.params.provider.Arguments.arguments;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A finished run of an offline tool or of the CLI, with both of its output streams. */
record ToolRun(int status, String output) {
    static ToolRun offline(final ProcessCluster cluster, final int id, final String... flags) throws IOException {
        final List<String> arguments = new ArrayList<>(List.of(flags));
        arguments.addAll(List.of("--data-dir", cluster.dataDir(id).toString()));
        if (arguments.contains("--survivor")) {
            arguments.addAll(List.of("--cluster", cluster.clusterSetting()));
        }
        return run(cluster, Version.TODAY.script("node", arguments), "");
    }

    static ToolRun client(final ProcessCluster cluster, final String input, final String... flags) throws IOException {
        final List<String> arguments = new ArrayList<>(List.of("--servers", cluster.servers(), "--timeout", "60"));
        arguments.addAll(List.of(flags));
        return run(cluster, Version.TODAY.script("client", arguments), input);
    }

    static ToolRun run(final ProcessCluster cluster, final ProcessBuilder builder, final String input)
            throws IOException {
        final Path output = cluster.directory().resolve("tool.out");
        builder.environment().put("JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        final Process process = builder.redirectErrorStream(true)
                .redirectInput(Files.writeString(cluster.directory().resolve("tool.in"), input)
                        .toFile())
                .redirectOutput(output.toFile())
                .start();
        try {
            ProcessCluster.untilTrue(builder.command() + " to end", () -> !process.isAlive());
            return new ToolRun(process.exitValue(), Files.readString(output));
        } finally {
            process.destroyForcibly();
        }
    }

    void expect(final int expectedStatus, final String text) {
        assertEquals(expectedStatus, status, output);
        assertTrue(output.contains(text), output);
    }
}
