package io.quorumlog.client;

import io.quorumlog.client.internal.Deadlines;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** A tail with a thread of its own, which gives each entry to a {@link TailListener}. Thread-safe. */
public final class Subscription implements AutoCloseable {
    private static final Duration LONG = Duration.ofDays(1);
    private static final long PAUSE_MS = 100;
    private static final long REFUSED_PAUSE_MS = 1_000; // each attempt is a login at every node
    private static final long LONGEST_CLOSE_MS = 1_000;

    private final LogTail tail;
    private final TailListener listener;
    private final CompletableFuture<Void> ended = new CompletableFuture<>();
    private final Thread thread;
    private volatile long position;
    private volatile Position checkpoint;
    private volatile boolean closed;

    Subscription(LogTail tail, TailListener listener) {
        this.tail = tail;
        this.listener = listener;
        this.position = tail.position();
        this.checkpoint = tail.checkpoint();
        this.thread = new Thread(this::run, "quorumlog-tail");
        this.thread.setDaemon(true);
        this.thread.start();
    }

    /** Index behind the last entry that the listener has taken: where to begin the next time. */
    public long position() {
        return position;
    }

    /** The last entry that the listener has taken, for {@link QuorumLogClient#tailAfter(Position, TailListener)}. */
    public Position checkpoint() {
        return checkpoint;
    }

    /**
     * Completed when the subscription has ended: normally once it is closed, else with what the listener threw, or with
     * a {@link TrimmedException} if the entry at {@link #position} is trimmed, or with a {@link HistoryChangedException}.
     */
    public CompletableFuture<Void> ended() {
        return ended.copy();
    }

    /**
     * Ends the subscription, and waits up to a second until the listener has finished its present entry. Does not wait
     * if the listener itself calls this.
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
        try {
            while (!closed) {
                Entry entry = next();
                if (entry != null) {
                    listener.onEntry(entry);
                    checkpoint = tail.checkpoint();
                    position = entry.index() + 1;
                }
            }
            ended.complete(null);
        } catch (RuntimeException | Error e) {
            ended.completeExceptionally(e);
        } finally {
            tail.close();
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
