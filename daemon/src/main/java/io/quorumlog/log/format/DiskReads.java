package io.quorumlog.log.format;

import org.jspecify.annotations.NullMarked;

/**
 * The reads that other threads do for the event loop. They only fill a cache, and the caller then repeats its lookup. So a
 * trim, a truncation or a move in between can make a read useless, but never wrong. Event-loop thread only.
 */
@NullMarked
public final class DiskReads {
    /** Lookups that one reader starts ahead of its need. */
    public static final int LOOK_AHEAD = 48;

    private static final int MAX_AHEAD = 192;

    private boolean isDeferring;
    private long started;
    private long finished;
    private long blocking;

    /** Sets whether a read that needs the disk throws {@link ReadPending} instead of waiting. Returns the previous value. */
    public boolean defer(final boolean yes) {
        final boolean previous = isDeferring;
        isDeferring = yes;
        return previous;
    }

    public boolean isDeferring() {
        return isDeferring;
    }

    /** Reads are numbered from 1. */
    public long started() {
        return started;
    }

    /** All reads up to this one are done. */
    public long finished() {
        return finished;
    }

    /** Whether a further read would leave room for the ones that other readers need now. */
    public boolean mayLookAhead() {
        return isDeferring && started - finished < MAX_AHEAD;
    }

    /** Reads that needed the disk, and were not deferred. */
    public long blocking() {
        return blocking;
    }

    public void onStarted() {
        started++;
    }

    public void onFinished() {
        finished++;
    }

    public void onBlocking() {
        blocking++;
    }
}
