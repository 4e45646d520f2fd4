package io.quorumlog.replica;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.session.Sessions;
import java.util.concurrent.TimeUnit;

/**
 * Lets a member's files go whose entries are all trimmed, but not under a client that is being sent one of them, nor
 * under a follower that nearly has them. That is a courtesy with an end: one that takes nothing for long is cut off, and
 * a follower that loses the race begins where the log begins. While the disk is short, no file waits for a follower,
 * and for a client only a moment.
 */
final class TrimmedFiles {
    /** A follower counts for so long. */
    private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(5);
    /** On a short disk, a client has so long to take its reply. */
    private static final long MOMENT_NS = TimeUnit.MILLISECONDS.toNanos(100);

    private static final long NOT_WAITING = Long.MIN_VALUE;
    private static final String READER = "reader";

    private final ReplicaConfig config;
    private final ReplicaLog log;
    private final Surroundings surroundings;
    private long nextLookNs;
    private long waitsSinceNs = NOT_WAITING;
    private long readSinceNs;
    private String keptFor = "";

    TrimmedFiles(final ReplicaConfig config, final ReplicaLog log, final Surroundings surroundings, final long nowNs) {
        this.config = config;
        this.log = log;
        this.surroundings = surroundings;
        nextLookNs = nowNs + Retention.EVERY_NS;
    }

    /** Why trimmed files are still there, in the words of STATUS; empty if none are kept. */
    String keptFor() {
        return keptFor;
    }

    void onTurn(final Raft raft, final Sessions sessions, final long nowNs) {
        if (nowNs < nextLookNs) {
            return;
        }
        nextLookNs = nowNs + Retention.EVERY_NS;
        if (!log.hasFileToDelete()) {
            keptFor = log.hasTrimmedFile() ? "later files" : "";
            waitsSinceNs = NOT_WAITING;
            return;
        }
        final long read = sessions.lowestIndexBeingWritten();
        final int near = raft.role() == RoleKind.LEADER && !surroundings.isDiskShort() ? nearMember(raft, nowNs) : 0;
        waitsSinceNs = near == 0 ? NOT_WAITING : waitsSinceNs == NOT_WAITING ? nowNs : waitsSinceNs;
        final boolean isPatient = near != 0 && nowNs - waitsSinceNs < PATIENCE_NS;
        final long needed = Math.min(read, isPatient ? raft.matchIndex(near) + 1 : Long.MAX_VALUE);
        log.dropTrimmed(needed);
        // If not, they are there only for a moment, until a start would know what is trimmed.
        final boolean isKept = log.hasFileToDelete() && needed < log.firstIndex();
        if (!keptFor.equals(READER)) {
            readSinceNs = nowNs;
        }
        keptFor = !isKept ? "" : read == needed ? READER : "member " + near;
        if (isKept) {
            sessions.cutOffReaders(log.firstIndex(), surroundings.isDiskShort() && nowNs - readSinceNs >= MOMENT_NS);
        }
    }

    /** The connected follower that lacks entries of the oldest files, but not many; 0 if there is none. */
    private int nearMember(final Raft raft, final long nowNs) {
        int nearest = 0;
        for (final ReplicaConfig.Member member : config.members()) {
            final int id = member.id();
            if (id != config.memberId()
                    && surroundings.isConnected(id)
                    && nowNs - raft.lastHeardNs(id) < config.electionTimeoutNs()
                    && log.isNearBegin(raft.matchIndex(id) + 1)
                    && (nearest == 0 || raft.matchIndex(id) < raft.matchIndex(nearest))) {
                nearest = id;
            }
        }
        return nearest;
    }
}
