package io.quorumlog.space;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import java.util.concurrent.TimeUnit;

/**
 * Deletes a member's files whose entries are all trimmed. A file stays while a client is being sent one of its entries,
 * or a follower that has almost caught up needs it. The wait is bounded, so that trimmed data leaves the disk within a
 * minute. After that, the client is disconnected, and the follower restarts its log at the leader's first entry. While
 * the disk is low on space, a file waits for no follower, and only briefly for a client.
 */
final class TrimmedFiles {
    /** Longest wait for followers and clients together. */
    private static final long PATIENCE_NS = TimeUnit.SECONDS.toNanos(45);
    /** How long a client has to read its reply if the disk is low on space, or the longest wait is over. */
    private static final long MOMENT_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** Files normally wait for the cleaner for less than this. */
    private static final long CLEANING_NS = TimeUnit.MINUTES.toNanos(1);

    private static final long NOT_WAITING = Long.MIN_VALUE;
    private static final String READER = "reader";
    private static final String CHECKPOINT = "checkpoint";
    private static final String LATER_FILES = "later files";
    private static final String STREAMS = "streams";

    private final SpaceHost host;
    private final ReplicaLog log;

    private final Retention retention;
    private long waitsSinceNs = NOT_WAITING;
    private long readSinceNs;
    private long streamsSinceNs = NOT_WAITING;
    private String keptFor = "";

    TrimmedFiles(final SpaceHost host, final ReplicaLog log, final Retention retention) {
        this.host = host;
        this.log = log;

        this.retention = retention;
    }

    boolean waitsForLaterFiles() {
        return keptFor.equals(LATER_FILES);
    }

    /** Whether live messages have kept trimmed files on disk for long. */
    boolean waitsForStreams(final long nowNs) {
        return streamsSinceNs != NOT_WAITING && nowNs - streamsSinceNs >= CLEANING_NS;
    }

    /** Why trimmed files are still on disk, as STATUS reports it; empty if none are kept. */
    String keptFor() {
        return keptFor;
    }

    void onIteration(final Raft raft, final MemberCapacity capacity, final long nowNs) {
        if (!log.trimming().isKeptForStreams() && !log.trimming().hasFileToDelete()) {
            streamsSinceNs = NOT_WAITING;
        } else if (streamsSinceNs == NOT_WAITING && log.trimming().isKeptForStreams()) {
            streamsSinceNs = nowNs;
        }
        if (!log.trimming().hasFileToDelete()) {
            keptFor =
                    log.trimming().isKeptForStreams() ? STREAMS : log.trimming().hasTrimmedFile() ? LATER_FILES : "";
            waitsSinceNs = NOT_WAITING;
            return;
        }
        final boolean isLowOnSpace = capacity.room(DiskUse.MESSAGES) < 0
                || capacity.isNearlyFull()
                || retention.sizes().isBelowFreeBytes(retention.limits());
        waitsSinceNs = waitsSinceNs == NOT_WAITING ? nowNs : waitsSinceNs;
        final boolean isPatient = nowNs - waitsSinceNs < PATIENCE_NS;
        final long read = Math.min(
                host.lowestIndexBeingWritten(), isPatient && !isLowOnSpace ? host.backupIndex(nowNs) : Long.MAX_VALUE);
        final int near =
                raft.role() == RoleKind.LEADER && isPatient && !isLowOnSpace && capacity.stuckIndex(0) == Long.MAX_VALUE
                        ? nearMember(raft, nowNs)
                        : 0;
        final long needed = Math.min(read, near != 0 ? raft.matchIndex(near) + 1 : Long.MAX_VALUE);
        log.trimming().dropTrimmed(needed);
        final long deletableBefore = log.releasedBefore();
        // Files that no client or follower needs stay only until the log durably records that they are trimmed.
        final boolean isKept = log.trimming().hasFileToDelete() && needed < deletableBefore;
        if (!keptFor.equals(READER)) {
            readSinceNs = nowNs;
        }
        final String otherwise =
                log.trimming().hasFileToDelete() && log.trimming().awaitsCheckpoint() ? CHECKPOINT : "";
        keptFor = !isKept ? otherwise : read == needed ? READER : "member " + near;
        if (isKept) {
            host.cutOffReaders(deletableBefore, (isLowOnSpace || !isPatient) && nowNs - readSinceNs >= MOMENT_NS);
        }
    }

    /** The connected follower that lacks entries of the oldest files, but not many; 0 if there is none. */
    private int nearMember(final Raft raft, final long nowNs) {
        int nearest = 0;
        for (int slot = 0; slot < raft.membership().size(); slot++) {
            final int id = raft.membership().id(slot);
            if (id != host.memberId()
                    && host.isConnected(id)
                    && nowNs - raft.lastHeardNs(id) < host.electionTimeoutNs()
                    && log.trimming().isNearStart(raft.matchIndex(id) + 1)
                    && (nearest == 0 || raft.matchIndex(id) < raft.matchIndex(nearest))) {
                nearest = id;
            }
        }
        return nearest;
    }
}
