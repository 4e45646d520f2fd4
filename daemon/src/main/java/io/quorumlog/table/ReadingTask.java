package io.quorumlog.table;

import io.quorumlog.log.DiskWait;
import io.quorumlog.log.format.DiskReads;

/** Pauses a task whenever it needs the disk. The task must be able to repeat a step from any of its reads. */
public final class ReadingTask implements BackgroundTask {
    private final BackgroundTask task;
    private final Proposer proposer;
    private final DiskWait disk;
    private final Runnable step;
    private long iterationNs;

    public ReadingTask(final BackgroundTask task, final DiskReads reads, final Proposer proposer) {
        this.task = task;
        this.proposer = proposer;
        disk = new DiskWait(reads);
        step = () -> task.onIteration(iterationNs);
    }

    @Override
    public void onIteration(final long nowNs) {
        iterationNs = nowNs;
        if (!disk.run(step)) {
            proposer.endBatch();
        }
    }

    /** Whether its last step has waited for the disk, and can continue. */
    public boolean isDue() {
        return disk.isDue();
    }

    public boolean isWaiting() {
        return disk.isWaiting();
    }

    @Override
    public long deadlineNs(final long nowNs) {
        return disk.isWaiting() ? Long.MAX_VALUE : disk.isDue() ? nowNs : task.deadlineNs(nowNs);
    }
}
