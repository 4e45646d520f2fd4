package io.quorumlog.client;

import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import org.jspecify.annotations.NullMarked;

/** Logs what fails on the library's own threads. A failed future is not enough, because nobody may look at it. */
@NullMarked
final class Failures {
    private static final Logger LOG = System.getLogger(QuorumLogClient.class.getName());

    private Failures() {}

    /** Logs an error. The message includes the cause, because many log formats and alerts show nothing else. */
    static void log(final String message, final Throwable cause) {
        LOG.log(Level.ERROR, message + ": " + cause, cause);
    }
}
