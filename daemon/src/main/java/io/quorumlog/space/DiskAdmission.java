package io.quorumlog.space;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.stream.cleaner.LogSamples;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Makes writes wait or fail while the disks are full, and warns before that. */
final class DiskAdmission {
    /** How long a write waits for space. That is long enough to notice a deletion and to release files. */
    private static final long WAIT_NS = TimeUnit.SECONDS.toNanos(3);
    /** How long a write waits for space while the cleaner is at work. */
    private static final long LONGEST_WAIT_NS = TimeUnit.SECONDS.toNanos(30);

    private static final long WARNING_PAUSE_NS = TimeUnit.MINUTES.toNanos(10);

    private final ReplicaLog log;
    private final LogSamples samples;
    private final CleaningPolicy cleaning;
    private final MemberCapacity capacity;
    private final Consumer<String> warnings;
    private final ReclaimAdvice advice;

    private long allHadRoomNs;
    private long majorityHadRoomNs;
    /** Plain appends stop later than messages, so their wait starts later too. */
    private long entriesHadRoomNs;

    private long nextWarningNs;
    private long releasedNs;
    private long firstReleasedNs;
    private long nextFullWarningNs = Long.MIN_VALUE;

    DiskAdmission(
            final ReplicaLog log,
            final LogSamples samples,
            final CleaningPolicy cleaning,
            final Retention retention,
            final MemberCapacity capacity,
            final Consumer<String> warnings,
            final long nowNs) {
        this.log = log;
        advice = new ReclaimAdvice(log, samples, cleaning, retention, capacity);
        this.samples = samples;
        this.cleaning = cleaning;
        this.capacity = capacity;
        this.warnings = warnings;
        releasedNs = nowNs;
        firstReleasedNs = nowNs - 3 * LONGEST_WAIT_NS; // Long ago, whatever the clock's origin is.
        allHadRoomNs = nowNs;
        majorityHadRoomNs = nowNs;
        entriesHadRoomNs = nowNs;
        nextWarningNs = nowNs;
    }

    void onCheck(final long nowNs) {
        allHadRoomNs = capacity.isTight() ? allHadRoomNs : nowNs;
        majorityHadRoomNs = capacity.room(DiskUse.MESSAGES) < 0 ? majorityHadRoomNs : nowNs;
        entriesHadRoomNs = isFull(DiskUse.DELIVERIES, 0) ? entriesHadRoomNs : nowNs;
        if (log.refusesClientData() && nowNs >= nextFullWarningNs) {
            nextFullWarningNs = nowNs + WARNING_PAUSE_NS;
            warnings.accept(
                    "this member's disk is full, so it stores no new messages or plain entries. It continues when you free some space, or when the leader has compacted or trimmed the log");
        }
        final Capacity low = capacity.lowMember();
        if (low != null) {
            advice.command(); // Find the command now, so that the first error can name it.
        }
        if (low != null && nowNs >= nextWarningNs && advice.isSpaceHeld()) {
            nextWarningNs = nowNs + WARNING_PAUSE_NS;
            warnings.accept("the disk of member " + low.member + " is running low, and " + samples.garbageBytes()
                    + " bytes of the log are reclaimable: "
                    + Objects.requireNonNullElseGet(capacity.repairAdvice(), advice::forGarbage));
        }
    }

    /** Lets writes wait as if the disks had just filled, because the previous leader may have accepted a deletion. */
    void onElected(final long nowNs) {
        majorityHadRoomNs = nowNs;
        entriesHadRoomNs = nowNs;
    }

    /** Lets writes wait again instead of failing, because a command may be about to free space. */
    void onRelease(final long nowNs) {
        // An application that deletes all the time must not make each write of a pipeline wait in turn.
        firstReleasedNs = releasedNs < majorityHadRoomNs || nowNs - firstReleasedNs > 2 * LONGEST_WAIT_NS
                ? nowNs
                : firstReleasedNs;
        releasedNs = Math.min(nowNs, firstReleasedNs + LONGEST_WAIT_NS / 2);
    }

    /**
     * Whether a write should wait for space. If only a minority's disks are full, it waits briefly, to give the cleaner
     * a head start.
     */
    boolean mustWait(final DiskUse use, final long arrivedNs, final long nowNs) {
        final boolean isCleaning = nowNs - cleaning.activeNs() < WAIT_NS;
        final long hadRoomNs = use == DiskUse.DELIVERIES ? entriesHadRoomNs : majorityHadRoomNs;
        return isFull(use, 0)
                ? nowNs - Math.min(arrivedNs, Math.max(hadRoomNs, releasedNs))
                        < (isCleaning ? LONGEST_WAIT_NS : WAIT_NS)
                : isCleaning
                        && capacity.hasStreams()
                        && nowNs - allHadRoomNs < WAIT_NS
                        && capacity.leastRoom(use, 0) < 0;
    }

    boolean isFull(final DiskUse use, final int bytes) {
        return capacity.room(use) < bytes;
    }

    @Nullable
    String refusal(final DiskUse use, final int bytes) {
        if (!isFull(use, bytes)) {
            return null;
        }
        final Capacity full = capacity.limiting(use);
        final String repair = capacity.repairAdvice();
        return "OOM a member's disk is nearly full: member " + full.member + " has " + Math.max(0, full.freeBytes)
                + " bytes free, and needs " + (capacity.neededBytes(full, use) + bytes) + "; "
                + (repair != null ? repair : advice.forRefusal(bytes - capacity.room(use)));
    }

    /**
     * The reason why messages can't move. Unlike {@link #refusal}, this reads nothing from the log, because background
     * tasks ask many times per second.
     */
    String moveAdvice() {
        return "the disk of member " + capacity.limiting(DiskUse.MOVES).member
                + " is full. If compaction does not make room, free some space, or send the command in reclaim_with of STATUS";
    }

    NodeStatus.Space space(final long backupAgeMs, final NodeStatus.Gathering gathering) {
        final long garbage = Math.min(log.bytes(), samples.garbageBytes());
        return new NodeStatus.Space(
                log.compaction().toString(),
                log.bytes() - garbage,
                garbage,
                advice.harmlessCommand(),
                backupAgeMs,
                gathering);
    }
}
