package io.quorumlog.log.format;

import org.agrona.collections.LongHashSet;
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

    private final LongHashSet running = new LongHashSet();
    private boolean isDeferring;
    private long started;

    private long blocking;
    private long startedBeforeStep;
    private long sharedRead;
    private boolean lacksRoom;

    /** Defers reads, and starts to record which ones a step waits for. Returns whether they were deferred already. */
    public boolean beginStep() {
        if (!isDeferring) {
            startedBeforeStep = started;
            sharedRead = 0;
            lacksRoom = false;
        }
        return defer(true);
    }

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

    /** How many reads are done. They finish in any order. */
    public long finished() {
        return started - running.size();
    }

    public boolean isRunning(final long read) {
        return running.contains(read);
    }

    public long startedBeforeStep() {
        return startedBeforeStep;
    }

    /** The first read that the step needs, but another has started; 0 if there is none. */
    public long sharedRead() {
        return sharedRead;
    }

    /** Whether the step needs a read that can start only when another has finished. */
    public boolean lacksRoom() {
        return lacksRoom && !running.isEmpty();
    }

    /** Returns the exception for a lookup that needs this running read. */
    public ReadPending pending(final long read) {
        sharedRead = sharedRead == 0 && read <= startedBeforeStep ? read : sharedRead;
        return ReadPending.INSTANCE;
    }

    /** Returns the exception for a lookup whose read cannot start yet. */
    public ReadPending noRoom() {
        lacksRoom = true;
        return ReadPending.INSTANCE;
    }

    /** Whether a further read would leave room for the ones that other readers need now. */
    public boolean mayLookAhead() {
        return isDeferring && running.size() < MAX_AHEAD;
    }

    /** Reads that needed the disk, and were not deferred. */
    public long blocking() {
        return blocking;
    }

    /** Returns the read's number. */
    public long onStarted() {
        running.add(++started);
        return started;
    }

    public void onFinished(final long read) {
        running.remove(read);
    }

    public void onBlocking() {
        blocking++;
    }
}
