package io.quorumlog.sim;

import io.quorumlog.table.TableLimits;

/**
 * The writers and fresh reads of one run. Blocks of seeds with and without them alternate, and they have a random stream
 * of their own, so a change here does not change which of the other seeds find a seeded bug.
 *
 * @param writers clients that append exactly once or in batches
 * @param namedPercent of the registrations
 * @param restartPercent of a writer's steps, in which it forgets its requests and registers again
 * @param burst requests that a writer has in flight at most
 * @param limits so small that checkpoints, loads and searches take several iterations, and writers are evicted
 */
record WriterPlan(int writers, int freshReaders, int namedPercent, int restartPercent, int burst, TableLimits limits) {
    /** The size of a block, and the first seed with writers. */
    static final long BLOCK = 10_000;

    static final WriterPlan NONE = new WriterPlan(0, 0, 0, 0, 0, TableLimits.DEFAULT);

    static boolean hasWriters(final long seed) {
        return seed / BLOCK % 2 != 0;
    }

    static WriterPlan draw(final SimRandom random) {
        return new WriterPlan(
                (int) random.between(1, 4),
                random.below(3),
                (int) random.between(0, 100),
                random.percent(70) ? (int) random.between(1, 6) : 0,
                (int) random.betweenByMagnitude(1, 16),
                new TableLimits(
                        (int) random.betweenByMagnitude(1, 400),
                        (int) random.betweenByMagnitude(40, 4_000),
                        (int) random.between(1, 2),
                        (int) random.between(2, 6),
                        (int) random.between(2, 3)));
    }
}
