package io.quorumlog.space;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.log.DiskWait;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.state.Compaction;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.stream.cleaner.LogSamples;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Makes writes wait or fail while the disks are full, and tells users how to get the space back. */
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
    private final DiskWait disk;

    // The last advice, which is used while the next one waits for the disk.
    private String knownCommand = "";
    private boolean hasPlain;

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
            final MemberCapacity capacity,
            final Consumer<String> warnings,
            final long nowNs) {
        this.log = log;
        disk = new DiskWait(log.reader().reads());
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
            command(); // Find the command now, so that the first error can name it.
        }
        if (low != null && nowNs >= nextWarningNs && isSpaceHeld()) {
            nextWarningNs = nowNs + WARNING_PAUSE_NS;
            warnings.accept("the disk of member " + low.member + " is running low, and " + samples.garbageBytes()
                    + " bytes of the log are reclaimable: "
                    + Objects.requireNonNullElseGet(capacity.repairAdvice(), this::advice));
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
                + (repair != null ? repair : deletionAdvice(bytes - capacity.room(use)));
    }

    private String deletionAdvice(final long lackedBytes) {
        if (!capacity.hasStreams()) {
            return plainAdvice(lackedBytes);
        }
        final String advice = advice();
        return isSpaceHeld() && !needsForcedCleaning()
                ? advice
                : "free some space, or remove old messages with XTRIM or DEL"
                        + (advice.isEmpty() ? "" : ", and then " + advice);
    }

    /** Names the lowest index that frees enough, because a TRIM deletes plain entries for good. */
    private String plainAdvice(final long lackedBytes) {
        final long end = log.trimming().firstIndexWithin(log.bytes() - lackedBytes - capacity.fileBytes());
        final long freedBytes = log.offsets().near(end) - log.offsets().start();
        final boolean helps = end > log.nextFirstIndex() && freedBytes >= lackedBytes;
        return "free some space"
                + (helps ? ", or send TRIM " + end + ", which deletes the plain entries below that index" : "")
                + ". To have the oldest plain entries deleted in time, set or lower retain-bytes or retain-ms";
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
                isSpaceHeld() ? command() : "",
                backupAgeMs,
                gathering);
    }

    /** The index beyond the trim point up to which cleaning would be worthwhile; 0 if there is none. */
    private long worthwhileEnd() {
        final long end = Math.max(cleaning.bestEnd(Long.MAX_VALUE, true), cleaning.endForFullFollower());
        return end > log.nextFirstIndex() ? end : 0;
    }

    /** Whether only copying a log that is mostly live would let writes resume. Only a TRIM forces that. */
    private boolean needsForcedCleaning() {
        final long room = capacity.room(DiskUse.MESSAGES);
        return room < 0
                && cleaning.couldFree(capacity.fileBytes() - room)
                && cleaning.bestEnd(Long.MAX_VALUE, true) == 0;
    }

    private boolean isSpaceHeld() {
        return needsForcedCleaning()
                || (worthwhileEnd() > 0
                        && (samples.garbageBytes() >= capacity.fileBytes() || cleaning.endForFullFollower() > 0)
                        && !command().isEmpty());
    }

    /** The index up to which the advised command should trim. While no cleaning is worthwhile yet, it covers the whole log. */
    private long advisedEnd() {
        final long end = worthwhileEnd();
        return end > 0 ? end : log.commitWatermark() + 1;
    }

    /** The command that would release the space; empty if none is needed. */
    private String command() {
        disk.run(() -> knownCommand = findCommand());
        return knownCommand;
    }

    private String findCommand() {
        final long end = advisedEnd();
        hasPlain = cleaning.firstPlain() < end;
        final boolean isOff = log.compaction() == Compaction.OFF;
        if (needsForcedCleaning() || (isOff && hasPlain)) {
            return "TRIM " + end;
        }
        return isOff ? "COMPACTION auto" : hasPlain ? "TRIM " + (log.lastClientIndexAtMost(end - 1) + 1) : "";
    }

    /** The advice to send the {@link #command}, with its side effects; empty if no command is needed. */
    private String advice() {
        final String command = command();
        if (command.isEmpty()) {
            return "";
        }
        return "send " + command + " to release the space; that "
                + (hasPlain ? "deletes the plain entries below that index, and " : "")
                + "shortens the history of READ ... ALL";
    }
}
