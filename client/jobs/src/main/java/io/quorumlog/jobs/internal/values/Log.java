package io.quorumlog.jobs.internal.values;

import java.lang.System.Logger.Level;
import java.util.HexFormat;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Writes the library's log, also while the JVM shuts down. Keys, types and error messages come from users, so no text may forge a line or
 * control a terminal.
 */
public final class Log {
    public static final System.Logger LOG = System.getLogger("io.quorumlog.jobs");

    /** Control characters, the separators of lines and paragraphs, and the controls of bidirectional text. */
    private static final Pattern CONTROLS =
            Pattern.compile("[\\x00-\\x1f\\x7f-\\x9f\\u061c\\u200e\\u200f\\u2028-\\u202e\\u2066-\\u2069]");

    private Log() {}

    public static String escape(final String text) {
        return CONTROLS.matcher(text)
                .replaceAll(
                        found -> Matcher.quoteReplacement(escapeOf(found.group().charAt(0))));
    }

    private static String escapeOf(final char control) {
        return switch (control) {
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> "\\u" + HexFormat.of().toHexDigits(control);
        };
    }

    public static void info(final String message) {
        write(Level.INFO, message, null);
    }

    public static void warn(final String message) {
        write(Level.WARNING, message, null);
    }

    /** Adds the reason to the message, because many log formats and alerts show nothing else. */
    public static void failure(final Level level, final String message, final Throwable error) {
        write(level, message + ": " + Reasons.of(error), PackageAccess.get().escapeIfNeeded(error));
    }

    private static void write(final Level level, final String text, final @Nullable Throwable error) {
        final String message = escape(text);
        // java.util.logging removes its handlers in a shutdown hook, which runs beside the one that closes the workers.
        if (usesDefaultLogging() && isShuttingDown()) {
            System.err.println(level + ": " + message);
            if (error != null) {
                error.printStackTrace(System.err);
            }
        } else {
            LOG.log(level, message, error);
        }
    }

    private static boolean usesDefaultLogging() {
        final Module backend = LOG.getClass().getModule();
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
