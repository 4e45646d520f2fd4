package io.quorumlog.log;

import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import org.jspecify.annotations.NullMarked;

/** Runs one reader's steps without waiting for the disk, and knows when a step that needed it is worth repeating. */
@NullMarked
public final class DiskWait {
    private final DiskReads reads;

    // The step's own reads that may still be running. It does not wait for those of other readers, which may hang.
    private long nextRead;
    private long endRead;

    private long sharedRead;
    private long leastFinished;
    private boolean isUnfinished;

    public DiskWait(final DiskReads reads) {
        this.reads = reads;
    }

    /** Returns false if the step must run again. It must leave a consistent state wherever it reads the log. */
    public boolean run(final Runnable step) {
        if (isWaiting()) {
            return false;
        }
        final boolean wasDeferring = reads.beginStep();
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

    /** For a caller that has caught {@link ReadPending} itself, in the latest step. */
    public void onPending() {
        nextRead = reads.startedBeforeStep() + 1;
        endRead = reads.started() + 1;
        sharedRead = reads.sharedRead();
        leastFinished = reads.lacksRoom() ? reads.finished() + 1 : 0;
        isUnfinished = true;
    }

    /** The end of the wait starts an iteration, so it needs no timer. */
    public boolean isWaiting() {
        if (!isUnfinished) {
            return false;
        }
        while (nextRead < endRead && !reads.isRunning(nextRead)) {
            nextRead++;
        }
        return nextRead < endRead || reads.isRunning(sharedRead) || reads.finished() < leastFinished;
    }

    /** The number of the oldest read that it waits for. If it only waits for room to start one, this changes with each finished read. */
    public long awaitedRead() {
        if (!isWaiting()) {
            return 0;
        }
        return reads.isRunning(sharedRead) ? sharedRead : nextRead < endRead ? nextRead : -leastFinished;
    }

    /** Whether the last step is unfinished, and can run again now. */
    public boolean isDue() {
        return isUnfinished && !isWaiting();
    }

    public void cancel() {

        isUnfinished = false;
    }
}
