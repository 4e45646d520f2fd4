package io.quorumlog.node.process;

import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import org.slf4j.LoggerFactory;

/**
 * Standard error behind a queue of bounded size, which a thread of its own empties. So a pipe that is closed, or that
 * nobody reads, holds up that thread only. Writes that find no room are dropped, and their number is reported when
 * there is room again.
 *
 * <p>It replaces {@code System.err} and {@code System.out} for the whole process, because a queue in the logging alone
 * is not enough: libraries flush both streams when they are loaded, and would wait for the lock of a thread that is
 * stuck in a write. Any thread may write; a call costs a copy of the bytes.
 */
public final class StandardError extends OutputStream {
    private static final int CAPACITY_BYTES = 64 * 1024;
    private static final int MASK = CAPACITY_BYTES - 1;
    private static final int PIECE_BYTES = 4 * 1024;

    private final byte[] queue = new byte[CAPACITY_BYTES];
    private long written; // bytes ever put in; guarded by this, like the next two
    private long taken; // bytes ever passed on to the system
    private long dropped; // writes that found no room since the last report

    private final OutputStream target;
    private final LongConsumer onLost;

    /**
     * @param target may block or fail, which affects only the thread that is made here
     * @param onLost is told how many writes were lost, once there is room to say so
     */
    StandardError(final OutputStream target, final LongConsumer onLost) {
        this.target = target;
        this.onLost = onLost;
        final Thread writer = new Thread(this::passOn, "stderr");
        writer.setDaemon(true);
        writer.start();
    }

    /** Puts a new one in place of {@code System.err} and {@code System.out}. */
    public static StandardError install() {
        final StandardError standardError = new StandardError(
                new FileOutputStream(FileDescriptor.err),
                lost -> LoggerFactory.getLogger(StandardError.class)
                        .warn("nobody read standard error; lines lost: {}", lost));
        final PrintStream stream = new EscapingPrintStream(standardError);
        System.setErr(stream);
        System.setOut(stream);
        return standardError;
    }

    @Override
    public void write(final int b) {
        write(new byte[] {(byte) b}, 0, 1);
    }

    /** Takes all or nothing. */
    @Override
    public synchronized void write(final byte[] bytes, final int offset, final int length) {
        if (length > CAPACITY_BYTES - (written - taken)) {
            dropped++;
            return;
        }
        for (int i = 0; i < length; i++) {
            queue[(int) (written + i) & MASK] = bytes[offset + i];
        }
        written += length;
        notifyAll();
    }

    /** Waits until the system has taken all that was written, or the time is over. */
    synchronized void drain(final long timeoutMs) throws InterruptedException {
        final long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        long leftMs = timeoutMs;
        while (taken < written && leftMs > 0) {
            wait(leftMs);
            leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
        }
    }

    private void passOn() {
        final byte[] piece = new byte[PIECE_BYTES];
        try {
            while (true) {
                final int length = peek(piece);
                try {
                    target.write(piece, 0, length);
                } catch (final IOException nobodyReads) {
                    // There is nowhere else to say so.
                }
                final long lost = takeLost(length);
                if (lost > 0) {
                    onLost.accept(lost);
                }
                remove(length);
            }
        } catch (final InterruptedException nobodyInterrupts) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized int peek(final byte[] piece) throws InterruptedException {
        while (taken == written) {
            wait();
        }
        final int length = (int) Math.min(written - taken, piece.length);
        for (int i = 0; i < length; i++) {
            piece[i] = queue[(int) (taken + i) & MASK];
        }
        return length;
    }

    /** Writes to be reported as lost: none while there is more in the queue than what was just passed on. */
    private synchronized long takeLost(final int passedOn) {
        final long lost = taken + passedOn == written ? dropped : 0;
        dropped -= lost;
        return lost;
    }

    private synchronized void remove(final int length) {
        taken += length;
        notifyAll();
    }
}
