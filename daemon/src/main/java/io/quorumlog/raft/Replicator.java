package io.quorumlog.raft;

import io.quorumlog.codec.peer.AppendReply;
import io.quorumlog.codec.record.LogRecord;

/** Decides what a leader sends to one follower: entries, a probe, a snapshot or a heartbeat (thesis 3.5, 5.1). */
final class Replicator {
    private final Raft raft;
    private final RaftLog log;
    private final ProgressTracker progress;
    private final BlankFollowers blankFollowers;
    private final GroupCommit groupCommit;
    private final ReadIndex readIndex;

    Replicator(
            final Raft raft,
            final ProgressTracker progress,
            final BlankFollowers blankFollowers,
            final GroupCommit groupCommit,
            final ReadIndex readIndex) {
        this.raft = raft;
        this.progress = progress;
        this.blankFollowers = blankFollowers;
        this.groupCommit = groupCommit;
        this.readIndex = readIndex;
        log = raft.log();
    }

    /** Records a follower's progress. After a refusal, uses its conflict hint to choose where to probe next. */
    void onAppendReply(final int slot, final AppendReply reply) {
        final Progress follower = progress.of(slot);
        follower.onHeard(raft.nowNs(), reply.round(), reply.isBlank());
        follower.onMatch(reply.matchIndex());
        // Once its next entry is trimmed, heartbeats name a later one, and a full window blocks everything else.
        final boolean isOvertaken = follower.isStreaming() && follower.nextIndex() <= log.baseIndex();
        if (reply.isRefused() && (isOvertaken || follower.isCurrentRefusal(reply.prevIndex()))) {
            final long bound = Math.min(reply.conflictIndex(), Math.min(reply.prevIndex() - 1, log.lastIndex()));
            // If the logs diverge before our first entry, send the follower a snapshot.
            follower.probe(
                    bound < log.baseIndex()
                            ? log.baseIndex()
                            : log.lastIndexWithTermAtMost(reply.conflictTerm(), bound) + 1);
        }
    }

    /**
     * Sends whatever the follower lacks and can take now.
     *
     * @param throttleCatchUp true if a lagging follower must leave disk and CPU time to new appends
     * @return true if a message was sent
     */
    boolean sendEntries(final int slot, final boolean throttleCatchUp) {
        if (!raft.members().isVoter(slot) && !raft.hasCommittedInCurrentTerm()) {
            // A learner cannot campaign. If it alone had this term's entry, it would refuse a candidate that needs its
            // vote.
            return false;
        }
        final Progress follower = progress.of(slot);
        boolean sent = false;
        for (int i = 0; i < RaftLimits.MESSAGES_A_TURN; i++) {
            final long first = follower.nextIndex();
            final boolean probing = !follower.isStreaming();
            if (!follower.maySend() || (first > log.lastIndex() && !probing) || isBatchingFor(slot)) {
                return sent;
            }
            if (first <= log.baseIndex()) {
                return sendSnapshot(slot) || sent;
            }
            if (first > log.lastIndex()) {
                sendEmpty(slot, first - 1);
                return true;
            }
            if (follower.isBlank() && first > raft.durableIndex()) {
                return sent; // See maxMessageBytes.
            }
            final boolean isThrottled = first <= raft.commitIndex() && throttleCatchUp && progress.isMajorityUpToDate();
            if (isThrottled && !follower.mayCatchUp(raft.nowNs())) {
                return sent;
            }
            final long last = raft.sender()
                    .sendAppendEntries(
                            raft.members().id(slot),
                            first,
                            readIndex.round(),
                            blankFollowers.takeReadmissionFlag(slot),
                            maxMessageBytes(follower, isThrottled));
            if (last < first) {
                return sent; // The connection's buffer is full.
            }
            follower.onSent(last, raft.commitIndex(), raft.nowNs());
            sent = true;
        }
        return sent;
    }

    /** Returns true if group commit holds back the follower's next entries. A lagging follower keeps catching up. */
    boolean isBatchingFor(final int slot) {
        final Progress follower = progress.of(slot);
        return groupCommit.holds(follower.nextIndex())
                && follower.isStreaming()
                && follower.nextIndex() <= log.lastIndex();
    }

    /** Sends the snapshot, as a probe, to a follower that needs entries that were trimmed. */
    private boolean sendSnapshot(final int slot) {
        final Progress follower = progress.of(slot);
        follower.probe(follower.nextIndex()); // It may have been streaming when the entries were deleted.
        final boolean sent = raft.sender().sendSnapshot(raft.members().id(slot), readIndex.round());
        if (sent) {
            follower.onSent(log.baseIndex(), raft.commitIndex(), raft.nowNs());
        }
        return sent;
    }

    /**
     * A blank follower gets only entries that are durable on the leader. Otherwise, if the leader lost an entry in a
     * crash, that follower could be the only member to have it. It could not be elected, and would block every other
     * candidate.
     */
    private int maxMessageBytes(final Progress follower, final boolean isThrottled) {
        final int bytes = !follower.isStreaming()
                ? RaftLimits.PROBE_BYTES
                : isThrottled ? RaftLimits.CATCH_UP_BYTES : RaftLimits.BATCH_BYTES;
        if (!follower.isBlank()) {
            return bytes;
        }
        // Each entry takes at least a header, so nothing after the last durable entry fits.
        return (int) Math.min(bytes, (raft.durableIndex() - follower.nextIndex() + 1) * LogRecord.HEADER_LENGTH);
    }

    void sendHeartbeat(final int slot) {
        final Progress follower = progress.of(slot);
        if (follower.isConnected()) {
            sendEmpty(slot, Math.max(follower.nextIndex() - 1, log.baseIndex()));
        }
    }

    private void sendEmpty(final int slot, final long prevIndex) {
        final Progress follower = progress.of(slot);
        raft.sender()
                .sendAppendEntries(
                        raft.members().id(slot),
                        prevIndex,
                        readIndex.round(),
                        blankFollowers.takeReadmissionFlag(slot));
        follower.onSent(follower.nextIndex() - 1, raft.commitIndex(), raft.nowNs());
    }
}
