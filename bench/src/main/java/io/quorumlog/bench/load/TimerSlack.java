package io.quorumlog.bench.load;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Makes short sleeps exact. Linux extends them by up to 50 &mu;s to group wake-ups, which is too much for a thread that
 * paces a load or polls for a reply. Spinning instead would take a core from the nodes.
 */
public final class TimerSlack {
    private TimerSlack() {}

    /** Makes the calling thread wake as soon as the kernel can. Does nothing except on Linux. */
    public static void minimize() {
        try {
            final Path thread = Files.readSymbolicLink(Path.of("/proc/thread-self"));
            Files.writeString(Path.of("/proc").resolve(thread.getFileName()).resolve("timerslack_ns"), "1");
        } catch (final IOException | UnsupportedOperationException notThere) {
            // The thread keeps the usual slack.
        }
    }
}
