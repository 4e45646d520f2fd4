package io.quorumlog.node.process;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.LoggerFactory;

/**
 * Ends the process. This is the only exit path, except for a signal that arrives before a node exists
 * ({@code StopSignal}). It waits briefly for the last line to reach standard error, then halts the JVM regardless of
 * what other threads are doing or which locks they hold. Thread-safe: the first caller determines the status and the
 * message.
 *
 * <p>A node reports errors as log lines. A command reports them with the prefix {@code quorumlog:}.
 */
public final class ProcessExit {
    /** A requested stop, or a command that succeeded. */
    public static final int STOPPED = 0;
    /** A startup failure or fatal error. */
    public static final int FAILED = 1;
    /** An invalid setting. */
    public static final int WRONG_SETTING = 2;
    /** A command's output could not be written. */
    static final int NO_OUTPUT = 3;

    private static final long LINE_TIMEOUT_MS = 500;
    private static final int FRAMES_SHOWN = 6;
    private static final byte[] OUT_OF_MEMORY =
            "ERROR out of memory; the node is exiting\n".getBytes(StandardCharsets.US_ASCII);
    /** Enough memory to write one log line after an {@link OutOfMemoryError}. */
    private static final int RESERVE_BYTES = 64 * 1024;

    private final StandardError standardError;
    private byte[] reserve = new byte[RESERVE_BYTES];
    private final AtomicBoolean isEnding = new AtomicBoolean();

    public ProcessExit(final StandardError standardError) {
        this.standardError = standardError;
    }

    /** Exits without a message; does not return. */
    public void quietly(final int status) {
        begin();
        finish(status);
    }

    /** Prints a command's error message and exits; does not return. */
    public void withLine(final int status, final String line) {
        begin();
        try {
            write(("quorumlog: " + oneLine(line) + "\n").getBytes(StandardCharsets.UTF_8));
        } finally {
            finish(status);
        }
    }

    /** Logs a startup failure or fatal error and exits; does not return. */
    public void withError(final String line) {
        begin();
        try {
            log(line);
        } finally {
            finish(FAILED);
        }
    }

    /** Logs an unexpected error and exits; does not return. */
    public void withThrowable(final Throwable thrown) {
        begin();
        try {
            if (thrown instanceof OutOfMemoryError) {
                reserve = null;
            }
            log(describe(thrown));
        } catch (final Throwable noMemory) {
            // The preallocated line can be written without allocating.
            write(OUT_OF_MEMORY);
        } finally {
            finish(FAILED);
        }
    }

    /** Returns only for the first caller, and blocks all others forever. */
    private void begin() {
        if (!isEnding.compareAndSet(false, true)) {
            while (true) {
                LockSupport.park(this);
            }
        }
        standardError.reserveForCurrentThread();
    }

    private void finish(final int status) {
        try {
            standardError.drain(LINE_TIMEOUT_MS);
        } catch (final Throwable ignored) {
            // Nothing may prevent the exit.
        } finally {
            Runtime.getRuntime().halt(status);
        }
    }

    /** Gets the logger lazily, because a logger created before the time zone is set would use the wrong one. */
    private static void log(final String line) {
        LoggerFactory.getLogger(ProcessExit.class).error(oneLine(line));
    }

    private void write(final byte[] line) {
        standardError.write(line, 0, line.length);
    }

    /** Describes the exception, its causes and its innermost stack frames in one line, for developers. */
    private static String describe(final Throwable thrown) {
        if (thrown instanceof OutOfMemoryError) {
            return "out of memory" + (thrown.getMessage() == null ? "" : " (" + thrown.getMessage() + ")")
                    + "; the node is exiting";
        }
        final StringBuilder text = new StringBuilder("internal error: ").append(thrown);
        for (Throwable cause = thrown.getCause(); cause != null; cause = cause.getCause()) {
            text.append("; caused by ").append(cause);
        }
        final StackTraceElement[] frames = thrown.getStackTrace();
        for (int i = 0; i < Math.min(frames.length, FRAMES_SHOWN); i++) {
            text.append(i == 0 ? " at " : " < ").append(frames[i]);
        }
        return text.toString();
    }

    private static String oneLine(final String text) {
        final StringBuilder line = new StringBuilder(text.length());
        for (int i = 0; i < text.length(); i++) {
            line.append(Character.isISOControl(text.charAt(i)) ? ' ' : text.charAt(i));
        }
        return line.toString();
    }
}
