package io.quorumlog.sim;

import io.quorumlog.state.Compaction;
import java.util.List;
import java.util.stream.Stream;

/**
 * The finite disks of one run.
 *
 * @param sizes in bytes, in the order of the members; empty if the disks are unlimited
 * @param compaction the mode at bootstrap
 * @param backlogPercent of the producer's messages, which stay until a command deletes them
 * @param retainBytes the setting of all members, like the next; 0 if it is off
 */
record DiskPlan(List<Long> sizes, Compaction compaction, int backlogPercent, long retainBytes, long retainFreeBytes) {
    static final DiskPlan UNLIMITED = new DiskPlan(List.of(), Compaction.OFF, 0, 0, 0);

    /** More than 1/32 of any disk, so that the product decides where a file ends. */
    static final int FILE_BYTES = 32 * 1024;

    static final long MIN_DISK_BYTES = 512 * 1024;
    static final long MAX_DISK_BYTES = 768 * 1024;

    static DiskPlan draw(final SimRandom random, final int members) {
        return new DiskPlan(
                Stream.generate(() -> random.between(MIN_DISK_BYTES, MAX_DISK_BYTES))
                        .limit(members)
                        .toList(),
                List.of(Compaction.OFF, Compaction.AUTO, Compaction.ON).get(random.below(3)),
                (int) random.between(5, 100),
                random.percent(25) ? random.between(MIN_DISK_BYTES / 4, MAX_DISK_BYTES) : 0,
                random.percent(25) ? random.between(MIN_DISK_BYTES / 4, MIN_DISK_BYTES / 2) : 0);
    }

    boolean isFinite() {
        return !sizes.isEmpty();
    }

    boolean hasRetention() {
        return retainBytes > 0 || retainFreeBytes > 0;
    }

    @Override
    public String toString() {
        return "disks=" + sizes + " compaction=" + compaction + " backlog=" + backlogPercent + " retainFreeBytes="
                + retainFreeBytes;
    }
}
