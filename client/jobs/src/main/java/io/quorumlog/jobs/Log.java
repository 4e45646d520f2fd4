package io.quorumlog.jobs;

import java.lang.System.Logger.Level;
import org.jspecify.annotations.Nullable;

/** Logs the warnings and errors that must also appear while the JVM shuts down. */
final class Log {
    private Log() {}

    static void warn(final String message) {
        write(Level.WARNING, message, null);
    }

    /** Adds the reason to the message, because many log formats and alerts show nothing else. */
    static void failure(final Level level, final String message, final Throwable error) {
        write(level, message + ": " + Reasons.of(error), error);
    }

    private static void write(final Level level, final String message, final @Nullable Throwable error) {
        // java.util.logging removes its handlers in a shutdown hook, which runs beside the one that closes the workers.
        if (usesDefaultLogging() && isShuttingDown()) {
            System.err.println(level + ": " + message);
            if (error != null) {
                error.printStackTrace(System.err);
            }
        } else {
            Link.LOG.log(level, message, error);
        }
    }

    private static boolean usesDefaultLogging() {
        final Module backend = Link.LOG.getClass().getModule();
        return "java.logging".equals(backend.getName()) && System.getProperty("java.util.logging.manager") == null;
    }

    private static boolean isShuttingDown() {
        try {
            Runtime.getRuntime().removeShutdownHook(Thread.currentThread());
            return false;
        } catch (IllegalStateException e) {
            return true;
        }
    }
}
