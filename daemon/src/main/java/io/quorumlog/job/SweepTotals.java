package io.quorumlog.job;

import org.agrona.collections.Long2ObjectHashMap;

/** What a {@link SweepPass} has found. */
final class SweepTotals {
    /** A queue whose rows were examined. While its streams and its group have the same fingerprint, no job has become unknown. */
    record Swept(long fingerprint, long deadJobs, long unfinishedBytes, long endedBytes) {}

    /** By the number of the queue. */
    final Long2ObjectHashMap<Swept> queues = new Long2ObjectHashMap<>();

    /** False if a full disk has kept it from deleting rows. */
    boolean isComplete = true;

    long freedRows;

    // Of all queues.
    long outcomes;
    long deadJobs;
    long unfinishedBytes;
    long endedBytes;

    // Of the queue that has the most.
    long mostOldOutcomes;
    long mostDeadJobs;

    void addOutcomes(final long all, final long old) {
        outcomes += all;
        mostOldOutcomes = Math.max(mostOldOutcomes, old);
    }

    void add(final long queue, final Swept swept) {
        queues.put(queue, swept);
        deadJobs += swept.deadJobs();
        unfinishedBytes += swept.unfinishedBytes();
        endedBytes += swept.endedBytes();
        mostDeadJobs = Math.max(mostDeadJobs, swept.deadJobs());
    }

    long endedBytesOf(final long queue) {
        final Swept swept = queues.get(queue);
        return swept == null ? 0 : swept.endedBytes();
    }
}
