package io.quorumlog.node.process;

import java.io.BufferedWriter;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/** Writes a command's result to standard output. A running node prints nothing there; it logs to standard error. */
public final class StandardOutput {
    private static final int FILE_TYPE = 0170000;
    private static final int PIPE = 0010000;
    private static final int SOCKET = 0140000;

    private StandardOutput() {}

    /** Produces a command's output. */
    public interface Printer {
        void print(Writer output) throws IOException;
    }

    /** Runs the printer, and exits the process if the output can't be written completely. */
    public static void print(final Printer printer, final ProcessExit exit) {
        final Writer output = new BufferedWriter(
                new OutputStreamWriter(new FileOutputStream(FileDescriptor.out), StandardCharsets.UTF_8));
        try {
            try {
                printer.print(output);
            } finally {
                output.flush();
            }
        } catch (final IOException e) {
            if (isPipe()) {
                exit.quietly(ProcessExit.NO_OUTPUT); // the reader closed the pipe, as head does
            }
            exit.withLine(ProcessExit.NO_OUTPUT, "standard output can't be written: " + e.getMessage());
        }
    }

    /** Checks the file type, because the operating system's error messages are localized. */
    private static boolean isPipe() {
        try {
            final int type = (int) Files.getAttribute(Path.of("/dev/fd/1"), "unix:mode") & FILE_TYPE;
            return type == PIPE || type == SOCKET;
        } catch (final IOException | UnsupportedOperationException | IllegalArgumentException notKnown) {
            return false;
        }
    }
}
