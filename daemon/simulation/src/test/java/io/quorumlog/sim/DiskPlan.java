package io.quorumlog.sim;

import io.quorumlog.state.Compaction;
import java.util.List;
import java.util.stream.Stream;

/**
 * The finite disks of one run. It has a random stream of its own, so a change here does not affect other seeds.
 *
 * @param sizes in bytes, in the order of the members; empty if the disks are unlimited
 * @param compaction the mode at bootstrap
 * @param backlogPercent of the producer's messages, which stay until a command deletes them
 */
record DiskPlan(List<Long> sizes, Compaction compaction, int backlogPercent) {
    /** The first seed of the block with finite disks. */
    static final long BLOCK = 6 * WriterPlan.BLOCK;

    static final long SEEDS = 1_000;

    /** More than 1/32 of any disk, so that the product decides where a file ends. */
    static final int FILE_BYTES = 32 * 1024;

    static final long MIN_DISK_BYTES = 512 * 1024;
    static final long MAX_DISK_BYTES = 768 * 1024;

    static boolean includes(final long seed) {
        return seed >= BLOCK && seed < BLOCK + SEEDS;
    }

    /** Plain entries block compaction, so only every fourth seed of the block has them during the faults. */
    static boolean hasOnlyStreams(final long seed) {
        return includes(seed) && seed % 4 != 1;
    }

    static DiskPlan draw(final long seed, final int members) {
        if (!includes(seed)) {
            return new DiskPlan(List.of(), Compaction.OFF, 0);
        }
        final SimRandom random = new SimRandom(~seed);
        return new DiskPlan(
                Stream.generate(() -> random.between(MIN_DISK_BYTES, MAX_DISK_BYTES))
                        .limit(members)
                        .toList(),
                List.of(Compaction.OFF, Compaction.AUTO, Compaction.ON).get((int) (seed % 3)),
                (int) random.between(5, 100));
    }

    boolean isFinite() {
        return !sizes.isEmpty();
    }

    @Override
    public String toString() {
        return "disks=" + sizes + " compaction=" + compaction + " backlog=" + backlogPercent;
    }
}
