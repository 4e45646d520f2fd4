package io.quorumlog.log;

import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import org.jspecify.annotations.NullMarked;

/** Runs one reader's steps without waiting for the disk, and knows when a step that needed it is worth repeating. */
@NullMarked
public final class DiskWait {
    private final DiskReads reads;
    private long awaited;
    private boolean isUnfinished;

    public DiskWait(final DiskReads reads) {
        this.reads = reads;
    }

    /** Returns false if the step must run again. It must leave a consistent state wherever it reads the log. */
    public boolean run(final Runnable step) {
        if (isWaiting()) {
            return false;
        }
        final boolean wasDeferring = reads.defer(true);
        try {
            isUnfinished = false;
            step.run();
        } catch (ReadPending e) {
            onPending();
        } finally {
            reads.defer(wasDeferring);
        }
        return !isUnfinished;
    }

    /** For a caller that has caught {@link ReadPending} itself. */
    public void onPending() {
        awaited = reads.started();
        isUnfinished = true;
    }

    /** The end of the wait starts an iteration, so it needs no timer. */
    public boolean isWaiting() {
        return reads.finished() < awaited;
    }

    /** Whether the last step is unfinished, and can run again now. */
    public boolean isDue() {
        return isUnfinished && !isWaiting();
    }

    public void cancel() {
        awaited = 0;
        isUnfinished = false;
    }
}
