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
 * @param failovers whether {@link SimFailovers} runs, and refused writers wait for their member to be elected
 */
record WriterPlan(
        int writers,
        int freshReaders,
        int namedPercent,
        int restartPercent,
        int burst,
        TableLimits limits,
        boolean failovers) {
    /** The size of a block, and the first seed with writers. */
    static final long BLOCK = 10_000;

    /** The first seed of a shorter block that has writers and failovers. */
    static final long FAILOVER_BLOCK = 2 * BLOCK;

    static final long FAILOVER_SEEDS = 1_000;

    /** The first seed of a block that also has streams. Its even seeds have failovers, and every fourth has membership changes. */
    static final long STREAM_BLOCK = 5 * BLOCK;

    /** The first seed of the end of that block, which also has transactions and idempotent IDs. */
    static final long TRANSACTION_BLOCK = STREAM_BLOCK + 9_000;

    /** From this seed up to the transactions, there is also a consumer group. */
    static final long GROUP_BLOCK = STREAM_BLOCK + 8_000;

    /** From this seed up to the groups, members forward. Four seeds each have a group, transactions, or checked sequences. */
    static final long FORWARD_BLOCK = STREAM_BLOCK + 6_000;

    static final long SLOW_READS = 500;
    static final long POLICIES = 450;

    static final WriterPlan NONE = new WriterPlan(0, 0, 0, 0, 0, TableLimits.DEFAULT, false);

    static boolean hasWriters(final long seed) {
        return seed / BLOCK % 2 != 0 || hasFailovers(seed) || DiskPlan.includes(seed);
    }

    private static boolean hasFailovers(final long seed) {
        return (seed >= FAILOVER_BLOCK && seed < FAILOVER_BLOCK + FAILOVER_SEEDS)
                || (hasStreams(seed) && seed % 2 == 0);
    }

    static boolean hasStreams(final long seed) {
        return seed >= STREAM_BLOCK && seed < STREAM_BLOCK + BLOCK;
    }

    /** The second half of each thousand seeds with streams or finite disks has {@link SimReads}. */
    static boolean hasSlowReads(final long seed) {
        return (hasStreams(seed) || DiskPlan.includes(seed)) && seed % 1_000 >= SLOW_READS;
    }

    static boolean forwards(final long seed) {
        return seed >= FORWARD_BLOCK && seed < GROUP_BLOCK;
    }

    private static long forwardedWork(final long seed) {
        return forwards(seed) ? (seed - FORWARD_BLOCK) / 4 % 4 : -1;
    }

    static boolean hasSequences(final long seed) {
        return forwardedWork(seed) % 2 == 0;
    }

    /** The last fifty of each 500 seeds with a group also have a delivery policy, MAXAGE and the commands of Redis 8. */
    static boolean hasPolicies(final long seed) {
        return seed % SLOW_READS >= POLICIES;
    }

    static boolean hasGroups(final long seed) {
        return (seed >= GROUP_BLOCK && seed < TRANSACTION_BLOCK) || forwardedWork(seed) == 1;
    }

    static boolean hasTransactions(final long seed) {
        return (hasStreams(seed) && seed >= TRANSACTION_BLOCK) || forwardedWork(seed) == 3;
    }

    /** Three in seven stream seeds split batches into parts of 1, 151 or 301 bytes. A part has at least one entry. */
    static int batchPartBytes(final long seed) {
        return hasStreams(seed) && seed % 7 < 3 ? 1 + 150 * (int) (seed % 7) : Integer.MAX_VALUE;
    }

    static WriterPlan draw(final long seed, final SimRandom random) {
        final boolean failovers = hasFailovers(seed);
        return new WriterPlan(
                DiskPlan.hasOnlyStreams(seed) ? 0 : (int) random.between(1, 4),
                random.below(3) + (failovers ? 1 : 0),
                (int) random.between(0, 100),
                random.percent(70) ? (int) random.between(1, 6) : 0,
                (int) random.betweenByMagnitude(1, 16),
                new TableLimits(
                                (int) random.betweenByMagnitude(1, 400),
                                (int) random.betweenByMagnitude(40, 4_000),
                                (int) random.between(1, 2),
                                (int) random.between(2, 6),
                                (int) random.between(2, 3))
                        // Not drawn, so that the other blocks keep their random numbers.
                        .withStreams(TableLimits.DEFAULT.tableBytes(), 2 + (int) (seed % 3), 1 + (int) (seed % 5)),
                failovers);
    }
}
