package io.quorumlog.replica;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;

/**
 * Tells whether a leader's uncommitted entries get closer to their commit. A large entry may cross a slow link for minutes, and its
 * follower says nothing meanwhile. But a heartbeat follows the entry on the same connection, so the entry is in flight until that
 * heartbeat is answered. From then on, only a higher replicated index is progress.
 */
@NullMarked
final class ReplicationProgress {
    /** A follower that answers nothing is waited for as if its link had this speed, which is 64 kbit/s. */
    private static final long NS_PER_BYTE = TimeUnit.SECONDS.toNanos(1) / 8_000;

    private final Raft raft;
    private final ReplicaLog log;
    private final EntrySender sender;

    // The previous sample.
    private long term;
    private long replicatedIndex;
    private long partsSent;

    private boolean wasSettled = true;

    /** The round that follows the oldest entry that is not replicated, and until when it is waited for without any answer. */
    private long round;

    private long inFlightUntilNs;

    ReplicationProgress(final Raft raft, final ReplicaLog log, final EntrySender sender) {
        this.raft = raft;
        this.log = log;
        this.sender = sender;
    }

    /** Returns whether there was progress since the previous call. New entries in a log that was all committed count too. */
    boolean sample(final long nowNs) {
        final boolean isSettled = raft.role() != RoleKind.LEADER || raft.commitIndex() >= log.lastIndex();
        final long index = raft.replicatedIndex();
        final long parts = sender.partsSentAfter(index);
        final boolean hasAdvanced =
                raft.term() != term || index > replicatedIndex || parts > partsSent || (wasSettled && !isSettled);

        replicatedIndex = hasAdvanced ? index : replicatedIndex;
        partsSent = hasAdvanced ? parts : partsSent;
        term = raft.term();

        wasSettled = isSettled;
        if (hasAdvanced) {
            round = raft.round() + 1;
            inFlightUntilNs =
                    nowNs + NS_PER_BYTE * (log.offsets().end() - log.offsets().near(index + 1));
            return true;
        }
        return !isSettled && raft.isInFlight(round, nowNs < inFlightUntilNs);
    }
}
