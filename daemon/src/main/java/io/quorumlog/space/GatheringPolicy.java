package io.quorumlog.space;

import io.quorumlog.codec.record.Level;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.stream.cleaner.Gatherer;
import java.util.Objects;

/** Decides whether a leader may gather. Packs take space until compaction frees the originals, and must harm nothing else. */
final class GatheringPolicy {
    private enum Obstacle {
        NONE,
        LEVEL,
        PLAIN_ENTRIES,
        UNKNOWN_DISK,
        LOW_DISK
    }

    private final SpaceHost host;
    private final Raft raft;
    private final ReplicaLog log;
    private final MemberCapacity capacity;

    GatheringPolicy(final SpaceHost host, final Raft raft, final ReplicaLog log, final MemberCapacity capacity) {
        this.host = host;
        this.raft = raft;
        this.log = log;
        this.capacity = capacity;
    }

    boolean isAllowed() {
        return obstacle() == Obstacle.NONE;
    }

    private Obstacle obstacle() {
        if (log.level() < Level.VERSION_0_5) {
            return Obstacle.LEVEL;
        }
        // Each pack would bring the deletion of the plain entries before it nearer.
        if (host.mostGenerous().freeBytes() > 0 && log.lastClientIndex() >= Math.max(1, log.nextFirstIndex())) {
            return Obstacle.PLAIN_ENTRIES;
        }
        if (capacity.unknownVoter() != 0) {
            return Obstacle.UNKNOWN_DISK;
        }
        return capacity.memberWithoutSpare() == null ? Obstacle.NONE : Obstacle.LOW_DISK;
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
            case LEVEL -> "the feature level is below " + Level.VERSION_0_5;
            case PLAIN_ENTRIES -> "retain-free-bytes would delete plain entries sooner";
            case UNKNOWN_DISK -> "member " + capacity.unknownVoter() + " has not reported its disk space";
            case LOW_DISK ->
                "the disk of member " + Objects.requireNonNull(capacity.memberWithoutSpare()).member
                        + " has too little free space";
        };
    }
}
