package io.quorumlog.space;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Raft;
import io.quorumlog.stream.cleaner.DamageGuard;
import org.jspecify.annotations.Nullable;

/**
 * The members' side of {@code ERASE}. The client drives it, and repeats its commands until the files are gone, so a new
 * leader needs no state. Each member first closes the file that it must delete. The leader then carries the plain entries,
 * trims beyond those files, and cleans without pauses. {@code TRIM index KEEP} asks for the leader's part alone.
 */
final class Erasure {
    private final Raft raft;
    private final ReplicaLog log;
    private final Retention retention;
    private final CleaningPolicy cleaning;
    private final CarryPolicy carrying;
    private final MemberCapacity capacity;
    private final DamageGuard damage;

    Erasure(
            final Raft raft,
            final ReplicaLog log,
            final Retention retention,
            final CleaningPolicy cleaning,
            final CarryPolicy carrying,
            final MemberCapacity capacity,
            final DamageGuard damage) {
        this.raft = raft;
        this.log = log;
        this.retention = retention;
        this.cleaning = cleaning;
        this.carrying = carrying;
        this.capacity = capacity;
        this.damage = damage;
    }

    /** Why the files below an index can't be deleted, with the remedy; null if they can. It may read the log. */
    @Nullable
    String obstacle(final long index) {
        final String uncopyable = copyObstacle(index);
        if (uncopyable != null) {
            return uncopyable;
        }
        final Capacity full = capacity.memberWithoutRoomForAFile();
        return full == null || index <= log.releasedBefore()
                ? null
                : "member " + full.member + " has no room to copy the live messages; free "
                        + (capacity.neededBytes(full, DiskUse.COPIES) + capacity.fileBytes() - full.freeBytes)
                        + " bytes on its disk";
    }

    /** Like {@link #obstacle}, without the lack of space, which cleaning in small steps may overcome. */
    @Nullable
    String copyObstacle(final long index) {
        if (damage.heldIndex() < index) {
            return "a message can't be copied because of " + damage.keptFor() + "; " + damage.remedy();
        }
        final String plain = carrying.obstacle(index);
        log.keepsPlainBelow(Math.min(index, raft.commitIndex() + 1)); // Loads what start() reads.
        return plain;
    }

    /**
     * Trims below a committed index, and has the live data there copied at once. If plain entries must be carried first, the trim follows
     * later. Returns false if Raft accepts nothing now.
     */
    boolean start(final long index) {
        if (index > log.nextFirstIndex()
                && carrying.firstPlain() >= index
                && !retention.compactOnRequest(raft, index)) {
            return false;
        }
        cleaning.eraseAtOnce(index);
        return true;
    }
}
