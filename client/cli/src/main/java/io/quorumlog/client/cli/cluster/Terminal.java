package io.quorumlog.client.cli.cluster;

import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;

/**
 * The standard streams of a command.
 *
 * @param scriptName the name by which the script was called, which may be that of a link
 * @param isInteractive whether standard input is a terminal
 */
record Terminal(String scriptName, InputStream in, boolean isInteractive, PrintStream out, PrintStream err) {
    void warn(String message) {
        err.println("cluster: " + message);
    }

    /** Like {@link #warn}, for a {@linkplain RawText raw} message. */
    void warnRaw(String message) {
        err.writeBytes(("cluster: " + message + "\n").getBytes(StandardCharsets.ISO_8859_1));
    }

    /** Prints one line, whatever control characters the message quotes. */
    void error(String message) {
        err.println((scriptName + ": " + message).replaceAll("\\p{Cntrl}", "?"));
    }

    boolean confirm(String question) throws IOException {
        out.print(question + " [y/N] ");
        out.flush();
        // Byte by byte, to leave the rest of the input to the caller.
        StringBuilder answer = new StringBuilder();
        for (int c = in.read(); c >= 0 && c != '\n'; c = in.read()) {
            answer.append((char) c);
        }
        if (!isInteractive) {
            out.println();
        }
        return answer.toString().matches("(?i)[ \t]*y(es)?[ \t]*");
    }
}
