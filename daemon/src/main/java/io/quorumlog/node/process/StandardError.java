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
 * Buffers standard error in a bounded queue that a dedicated thread drains, so that a closed or unread pipe blocks only
 * that thread. Writes that do not fit are dropped, and their number is reported once there is room again.
 *
 * <p>This stream replaces {@code System.err} and {@code System.out} for the whole process. A queue in the logger alone
 * is not enough: libraries flush both streams when they load, and would wait for the lock held by a thread that is
 * blocked in a write. Thread-safe; each write copies its bytes.
 */
public final class StandardError extends OutputStream {
    private static final int CAPACITY_BYTES = 64 * 1024;
    private static final int MASK = CAPACITY_BYTES - 1;
    private static final int CHUNK_BYTES = 4 * 1024;

    private final byte[] queue = new byte[CAPACITY_BYTES];
    private long written; // total bytes enqueued; guarded by this, like the next two
    private long taken; // total bytes written to the target
    private long dropped; // writes dropped since the last report
    private Thread onlyWriter; // null until the process exits; guarded by this

    private final OutputStream target;
    private final LongConsumer onLost;

    /**
     * @param target may block or fail, which affects only the writer thread
     * @param onLost receives the number of dropped writes, once the queue has room for a report
     */
    StandardError(final OutputStream target, final LongConsumer onLost) {
        this.target = target;
        this.onLost = onLost;
        final Thread writer = new Thread(this::writeLoop, "stderr");
        writer.setDaemon(true);
        writer.start();
    }

    /** Creates an instance that replaces {@code System.err} and {@code System.out}. */
    public static StandardError install() {
        final StandardError standardError = new StandardError(
                new FileOutputStream(FileDescriptor.err),
                lost -> LoggerFactory.getLogger(StandardError.class)
                        .warn("standard error was not being read; lines lost: {}", lost));
        final PrintStream stream = new EscapingPrintStream(standardError);
        System.setErr(stream);
        System.setOut(stream);
        return standardError;
    }

    @Override
    public void write(final int b) {
        write(new byte[] {(byte) b}, 0, 1);
    }

    /** Ignores the writes of all other threads from now on, so that this thread's line is the last one. */
    synchronized void reserveForCurrentThread() {
        onlyWriter = Thread.currentThread();
    }

    /** Enqueues all the bytes, or drops them all if they do not fit. */
    @Override
    public synchronized void write(final byte[] bytes, final int offset, final int length) {
        if (onlyWriter != null && !onlyWriter.equals(Thread.currentThread())) {
            return;
        }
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

    /** Waits until the queue is empty or the timeout expires. */
    synchronized void drain(final long timeoutMs) throws InterruptedException {
        final long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(timeoutMs);
        long leftMs = timeoutMs;
        while (taken < written && leftMs > 0) {
            wait(leftMs);
            leftMs = TimeUnit.NANOSECONDS.toMillis(deadlineNs - System.nanoTime());
        }
    }

    private void writeLoop() {
        final byte[] chunk = new byte[CHUNK_BYTES];
        try {
            while (true) {
                final int length = peek(chunk);
                try {
                    target.write(chunk, 0, length);
                } catch (final IOException ignored) {
                    // There is nowhere else to report the failure.
                }
                final long lost = takeLost(length);
                if (lost > 0) {
                    onLost.accept(lost);
                }
                remove(length);
            }
        } catch (final InterruptedException unexpected) {
            Thread.currentThread().interrupt();
        }
    }

    private synchronized int peek(final byte[] chunk) throws InterruptedException {
        while (taken == written) {
            wait();
        }
        final int length = (int) Math.min(written - taken, chunk.length);
        for (int i = 0; i < length; i++) {
            chunk[i] = queue[(int) (taken + i) & MASK];
        }
        return length;
    }

    /** Returns and resets the number of dropped writes, or returns 0 if the queue holds more than the last chunk. */
    private synchronized long takeLost(final int chunkLength) {
        final long lost = taken + chunkLength == written ? dropped : 0;
        dropped -= lost;
        return lost;
    }

    private synchronized void remove(final int length) {
        taken += length;
        notifyAll();
    }
}
