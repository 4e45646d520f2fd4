package io.quorumlog.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;

/** One line on standard error that is overwritten, if that is a terminal. */
public final class ProgressLine implements AutoCloseable {
    private static final long PAUSE_NS = 200_000_000;
    private static final String ERASE = "\r\033[K";

    private final boolean isShown = isTerminal(2);
    private final PrintStream err = new PrintStream(new FileOutputStream(FileDescriptor.err), true, UTF_8);
    private long shownNs = System.nanoTime() - PAUSE_NS;

    /** Java tells only whether both ends together are a terminal, and some versions are wrong. */
    @SuppressWarnings("SystemConsoleNull")
    public static boolean isTerminal(final int descriptor) {
        try {
            final String file = Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
                    .toString();
            return file.startsWith("/dev/pts/") || file.startsWith("/dev/tty") || file.equals("/dev/console");
        } catch (IOException | UnsupportedOperationException e) {
            return System.console() != null;
        }
    }

    public void show(final String text) {
        if (isShown && System.nanoTime() - shownNs >= PAUSE_NS) {
            shownNs = System.nanoTime();
            err.print(ERASE + text);
        }
    }

    @Override
    public void close() {
        if (isShown) {
            err.print(ERASE);
        }
    }
}
