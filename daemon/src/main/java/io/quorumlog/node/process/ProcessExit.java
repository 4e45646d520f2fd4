package io.quorumlog.node.process;

import java.nio.charset.StandardCharsets;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import org.slf4j.LoggerFactory;

/**
 * Ends the process. There is no other way out, except for a signal while there is no node ({@link StopSignal}). A last
 * line goes to stderr, if stderr takes it soon enough. Then the process ends at once, whatever other threads do or
 * hold. Any thread may call; the first call's status and line count.
 *
 * <p>What a node says is a line of its log. What is said to somebody who has just typed a command begins with our name.
 */
public final class ProcessExit {
    /** Asked to stop, and done. */
    public static final int STOPPED = 0;
    /** Can't start, or can't go on. */
    public static final int FAILED = 1;
    /** A setting is wrong. */
    public static final int WRONG_SETTING = 2;
    /** What was asked for can't be printed. */
    static final int NO_OUTPUT = 3;

    private static final long LINE_TIMEOUT_MS = 500;
    private static final int FRAMES_SHOWN = 6;
    private static final byte[] OUT_OF_MEMORY =
            "ERROR out of memory; the node ends\n".getBytes(StandardCharsets.US_ASCII);
    /** Enough to write a line of the log when memory has run out. */
    private static final int RESERVE_BYTES = 64 * 1024;

    private final StandardError standardError;
    private byte[] reserve = new byte[RESERVE_BYTES];
    private final AtomicBoolean isEnding = new AtomicBoolean();

    public ProcessExit(final StandardError standardError) {
        this.standardError = standardError;
    }

    /** Ends the process without a line; does not return. */
    public void quietly(final int status) {
        begin();
        finish(status);
    }

    /** Ends a command with a line for whoever typed it; does not return. */
    public void withLine(final int status, final String line) {
        begin();
        try {
            write(("quorumlog: " + oneLine(line) + "\n").getBytes(StandardCharsets.UTF_8));
        } finally {
            finish(status);
        }
    }

    /** Ends a node that can't start or can't go on, with an error in its log; does not return. */
    public void withError(final String line) {
        begin();
        try {
            log(line);
        } finally {
            finish(FAILED);
        }
    }

    /** Ends the process because of an unexpected error; does not return. */
    public void withThrowable(final Throwable thrown) {
        begin();
        try {
            if (thrown instanceof OutOfMemoryError) {
                reserve = null;
            }
            log(describe(thrown));
        } catch (final Throwable noMemory) {
            // The prepared line needs none, and is good enough.
            write(OUT_OF_MEMORY);
        } finally {
            finish(FAILED);
        }
    }

    /** Returns to the first caller only. */
    private void begin() {
        if (!isEnding.compareAndSet(false, true)) {
            while (true) {
                LockSupport.park(this);
            }
        }
    }

    private void finish(final int status) {
        try {
            standardError.drain(LINE_TIMEOUT_MS);
        } catch (final Throwable anyway) {
            // Nothing may keep the process from ending.
        } finally {
            Runtime.getRuntime().halt(status);
        }
    }

    /** The logger is looked for only here: made before the process has set its time zone, it would use another one. */
    private static void log(final String line) {
        LoggerFactory.getLogger(ProcessExit.class).error(oneLine(line));
    }

    private void write(final byte[] line) {
        standardError.write(line, 0, line.length);
    }

    /** What was thrown and where, innermost frames first, for a line that a developer will want. */
    private static String describe(final Throwable thrown) {
        if (thrown instanceof OutOfMemoryError) {
            return "out of memory" + (thrown.getMessage() == null ? "" : " (" + thrown.getMessage() + ")")
                    + "; the node ends";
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
