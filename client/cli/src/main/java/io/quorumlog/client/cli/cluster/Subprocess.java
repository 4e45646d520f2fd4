package io.quorumlog.client.cli.cluster;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The result of a short-lived helper process. Its output and errors are {@linkplain RawText raw}. */
record Subprocess(int status, String output, String errors) {
    /** The process must write no more errors than a pipe holds, because they are read last. */
    static Subprocess run(List<String> command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(command).start();
        process.getOutputStream().close();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        String errors = new String(process.getErrorStream().readAllBytes(), StandardCharsets.ISO_8859_1);
        return new Subprocess(process.waitFor(), output, errors);
    }

    /** Returns the output as text, without the final line feed. */
    String text() {
        return RawText.decode(output.endsWith("\n") ? output.substring(0, output.length() - 1) : output);
    }
}
