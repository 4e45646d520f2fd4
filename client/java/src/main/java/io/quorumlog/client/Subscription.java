package io.quorumlog.client;

import io.quorumlog.client.internal.Deadlines;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A tail that delivers each entry to a {@link TailListener} on a dedicated thread. It is thread-safe. */
public final class Subscription implements AutoCloseable {
    private static final Duration LONG = Duration.ofDays(1);
    private static final long PAUSE_MS = 100;
    private static final long REFUSED_PAUSE_MS = 1_000; // each attempt is a login at every node
    private static final long LONGEST_CLOSE_MS = 1_000;

    private final LogTail tail;
    private final TailListener listener;
    private final CompletableFuture<Void> ended = new GuardedFuture<>(this);
    private final Thread thread;
    private volatile long position; // 0: it starts at a time, and no entry has come yet
    private volatile Position checkpoint;
    private volatile boolean closed;

    Subscription(LogTail tail, TailListener listener) {
        this.tail = tail;
        this.listener = listener;
        this.checkpoint = tail.checkpoint();
        this.position = checkpoint.since().isPresent() ? 0 : tail.position();
        this.thread = new LibraryThread("quorumlog-tail", this, this::run);
        this.thread.start();
    }

    /**
     * Returns the index to resume from, which follows the last entry that the listener has processed.
     *
     * @throws IllegalStateException if the subscription starts at a time and has not received an entry yet. Use
     *     {@link #checkpoint} for such a subscription.
     */
    public long position() {
        return position > 0 ? position : LogTail.indexAfter(checkpoint);
    }

    /**
     * Returns the position of the last entry that the listener has processed, for use with
     * {@link QuorumLogClient#tailAfter(Position, TailListener)}.
     */
    public Position checkpoint() {
        return checkpoint;
    }

    /**
     * Returns a future that completes when the subscription ends. It completes normally after {@link #close}. Otherwise
     * it fails with the exception that the listener threw, with a {@link TrimmedException} if the entry at
     * {@link #position} has been trimmed, or with a {@link HistoryChangedException}. Each such failure is also logged as
     * an error. The listener must not wait for this future: {@code join} and {@code get} throw there.
     */
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /**
     * Ends the subscription, and waits up to one second for the listener to finish its current entry. It does not wait
     * when called by the listener.
     */
    @Override
    public void close() {
        closed = true;
        tail.close();
        if (Thread.currentThread() != thread) {
            try {
                thread.join(LONGEST_CLOSE_MS);
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void run() {
        Entry delivering = null;
        try {
            while (!closed) {
                Entry entry = next();
                if (entry != null) {
                    delivering = entry;
                    position = position > 0 ? position : entry.index();
                    listener.onEntry(entry);
                    delivering = null;
                    checkpoint = tail.checkpoint();
                    position = entry.index() + 1;
                }
            }
            ended.complete(null);
        } catch (Throwable e) { // A listener in another JVM language can throw checked exceptions.
            String message = delivering == null
                    ? "tail stopped before " + (position > 0 ? "entry " + tail.position() : "its first entry")
                    : "tail stopped, because its listener failed on entry " + delivering.index();
            fail(message, e);
        } finally {
            tail.close();
        }
    }

    /** Logs first, because a program may exit as soon as the future fails. */
    private void fail(String message, Throwable cause) {
        try {
            Failures.log(message, cause);
        } finally {
            ended.completeExceptionally(cause);
        }
    }

    private Entry next() {
        try {
            return tail.next(LONG);
        } catch (QuorumLogException e) {
            if (!closed) {
                listener.onTrouble(e);
                if (e instanceof TrimmedException || e instanceof HistoryChangedException) {
                    throw e; // To go on would skip entries, and to ask again would never help.
                }
                long pauseMs = e instanceof AccessException ? REFUSED_PAUSE_MS : PAUSE_MS;
                LeaderFinder.pause(TimeUnit.MILLISECONDS.toNanos(pauseMs), Deadlines.after(LONG));
            }
            return null;
        }
    }
}
