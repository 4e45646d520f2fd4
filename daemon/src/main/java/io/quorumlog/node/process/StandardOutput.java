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

/** Where a command prints what it was asked for. A node prints nothing here: its log is standard error. */
public final class StandardOutput {
    private static final int FILE_TYPE = 0170000;
    private static final int PIPE = 0010000;
    private static final int SOCKET = 0140000;

    private StandardOutput() {}

    /** What prints. */
    public interface Printer {
        void print(Writer output) throws IOException;
    }

    /** Prints, and ends the process if not all can be written; then it does not return. */
    public static void print(final Printer printer, final ProcessExit end) {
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
                end.quietly(ProcessExit.NO_OUTPUT); // whoever read has read enough
            }
            end.withLine(ProcessExit.NO_OUTPUT, "standard output can't be written: " + e.getMessage());
        }
    }

    /** By what it is, for the system says in its own language what is wrong. */
    private static boolean isPipe() {
        try {
            final int type = (int) Files.getAttribute(Path.of("/dev/fd/1"), "unix:mode") & FILE_TYPE;
            return type == PIPE || type == SOCKET;
        } catch (final IOException | UnsupportedOperationException | IllegalArgumentException notKnown) {
            return false;
        }
    }
}
