package io.quorumlog.space;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.state.Compaction;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.stream.cleaner.Gatherer;
import java.util.Objects;

/**
 * Decides whether a leader may gather. Packs take extra disk space until compaction frees the originals, so gathering
 * pauses wherever that could do harm.
 */
final class GatheringPolicy {
    private enum Obstacle {
        NONE,
        PLAIN_ENTRIES,
        UNKNOWN_DISK,
        LOW_DISK,
        LARGE_LOG
    }

    /**
     * With {@code gathering=auto}, gathering pauses once the log takes this fraction of a disk, unless compaction frees
     * the originals.
     */
    private static final int LOG_SHARE = 10;

    private final SpaceHost host;
    private final Raft raft;
    private final ReplicaLog log;
    private final MemberCapacity capacity;
    private final boolean isSparing;

    GatheringPolicy(
            final SpaceHost host,
            final Raft raft,
            final ReplicaLog log,
            final MemberCapacity capacity,
            final boolean isSparing) {
        this.isSparing = isSparing;
        this.host = host;
        this.raft = raft;
        this.log = log;
        this.capacity = capacity;
    }

    boolean isAllowed() {
        return obstacle() == Obstacle.NONE;
    }

    private Obstacle obstacle() {
        // With retain-free-bytes, each pack would cause the plain entries before it to be deleted sooner.
        if (host.mostGenerous().freeBytes() > 0 && log.keepsPlainBelow(log.lastIndex() + 1)) {
            return Obstacle.PLAIN_ENTRIES;
        }
        if (capacity.unknownVoter() != 0) {
            return Obstacle.UNKNOWN_DISK;
        }
        if (capacity.memberWithoutSpare() != null) {
            return Obstacle.LOW_DISK;
        }
        final boolean freesOriginals = log.compaction() == Compaction.ON;
        return isSparing && !freesOriginals && log.bytes() >= capacity.smallestDisk().diskBytes / LOG_SHARE
                ? Obstacle.LARGE_LOG
                : Obstacle.NONE;
    }

    NodeStatus.Gathering status(final Gatherer gatherer) {
        final boolean hasWork = gatherer.isEnabled() && raft.role() == RoleKind.LEADER && gatherer.hasWork();
        final Obstacle obstacle = hasWork ? obstacle() : Obstacle.NONE;
        final String state;
        if (!hasWork) {
            state = !gatherer.isEnabled() ? "off" : raft.role() == RoleKind.LEADER ? "idle" : "";
        } else {
            state = obstacle != Obstacle.NONE ? "paused" : gatherer.isRunning() ? "running" : "waiting";
        }
        return new NodeStatus.Gathering(state, reason(obstacle), gatherer.messages(), gatherer.writtenBytes());
    }

    private String reason(final Obstacle obstacle) {
        return switch (obstacle) {
            case NONE -> "";
            case PLAIN_ENTRIES -> "retain-free-bytes would delete plain entries sooner";
            case UNKNOWN_DISK -> "member " + capacity.unknownVoter() + " has not reported its disk space";
            case LOW_DISK ->
                "the disk of member " + Objects.requireNonNull(capacity.memberWithoutSpare()).member
                        + " has too little free space";
            case LARGE_LOG ->
                "the log takes a tenth of the disk of member " + capacity.smallestDisk().member
                        + "; to continue, set gathering=on, or free the originals with "
                        + "COMPACTION on, which shortens the history of READ ... ALL";
        };
    }
}
