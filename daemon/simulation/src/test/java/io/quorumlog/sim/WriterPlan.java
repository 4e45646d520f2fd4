package io.quorumlog.sim;

import io.quorumlog.codec.record.PlainRun;
import io.quorumlog.table.TableLimits;

/**
 * The writers, the fresh reads and the table of one run.
 *
 * @param writers clients that append exactly once or in batches
 * @param namedPercent of the registrations
 * @param restartPercent of a writer's steps, in which it forgets its requests and registers again
 * @param burst requests that a writer has in flight at most
 * @param limits so small that checkpoints, loads and searches take several iterations, and writers are evicted
 * @param batchPartBytes above this size, a batch is sent in parts; a part has at least one entry
 */
record WriterPlan(
        int writers,
        int freshReaders,
        int namedPercent,
        int restartPercent,
        int burst,
        TableLimits limits,
        int batchPartBytes) {
    static WriterPlan draw(final Mix mix, final int maxEntryBytes, final SimRandom random) {
        final boolean hasWriters = mix.has(Feature.WRITERS);
        final long gatherAfterMs = mix.has(Feature.GATHERING) ? random.betweenByMagnitude(20, 1_000) : 0;
        // A full share refuses most submissions, so tracked jobs also need runs with room. So do failure records.
        final boolean needsRoom = mix.has(Feature.TRACKED_JOBS) || mix.has(Feature.FAILURE_RECORDS);
        final boolean isSmall = mix.allowsSmallTable() && (!needsRoom || random.percent(40));
        final long tableBytes = isSmall ? random.between(6_000, 10_000) : TableLimits.DEFAULT.tableBytes();
        return new WriterPlan(
                        hasWriters ? (int) random.between(1, 4) : 0,
                        (hasWriters ? random.below(3) : 0) + (mix.has(Feature.FAST_FAILOVERS) ? 1 : 0),
                        (int) random.between(0, 100),
                        random.percent(70) ? (int) random.between(1, 6) : 0,
                        (int) random.betweenByMagnitude(1, 16),
                        new TableLimits(
                                        // Tiny slices would make a checkpoint several times as large as its table.
                                        (int) random.betweenByMagnitude(
                                                mix.has(Feature.FINITE_DISKS) ? 2_000 : 1,
                                                mix.has(Feature.FINITE_DISKS) ? 4_000 : 400),
                                        (int) random.betweenByMagnitude(40, 4_000),
                                        (int) random.between(1, 2),
                                        (int) random.between(2, 6),
                                        (int) random.between(2, 3))
                                .withStreams(tableBytes, (int) random.between(2, 4), (int) random.between(1, 5))
                                .withGatherAfterMs(gatherAfterMs),
                        random.percent(40) ? 1 + 150 * random.below(3) : Integer.MAX_VALUE)
                .withCarrying(maxEntryBytes, random);
    }

    /** A run must fit a simulated file, and large entries are to become pieces. */
    private WriterPlan withCarrying(final int maxEntryBytes, final SimRandom random) {
        final int runBytes =
                (int) Math.min(PlainRun.MAX_RECORD_BYTES, random.betweenByMagnitude(maxEntryBytes / 8, maxEntryBytes));
        final long afterMs = random.percent(30) ? limits.carryAfterMs() : random.betweenByMagnitude(50, 3_000);
        return new WriterPlan(
                writers,
                freshReaders,
                namedPercent,
                restartPercent,
                burst,
                limits.withCarrying(runBytes, afterMs),
                batchPartBytes);
    }

    boolean hasSmallTable() {
        return limits.tableBytes() < TableLimits.DEFAULT.tableBytes();
    }
}
