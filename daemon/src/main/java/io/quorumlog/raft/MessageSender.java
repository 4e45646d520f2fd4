package io.quorumlog.raft;

import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.AppendReply;
import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.peer.StartLog;
import io.quorumlog.codec.peer.TimeoutNow;
import io.quorumlog.codec.peer.VoteReply;
import io.quorumlog.codec.peer.VoteRequest;
import org.agrona.concurrent.UnsafeBuffer;

/** Encodes and sends all Raft messages, and checks that none names a term that is not durable. */
final class MessageSender {
    private final Raft raft;
    private final RaftEffects effects;
    private final MemberSlots members;

    private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[128]);
    private final VoteRequest voteRequest = new VoteRequest();
    private final VoteReply voteReply = new VoteReply();
    private final AppendEntries appendEntries = new AppendEntries();
    private final AppendReply appendReply = new AppendReply();
    private final TimeoutNow timeoutNow = new TimeoutNow();
    private final StartLog startLog = new StartLog();

    MessageSender(final Raft raft, final RaftEffects effects) {
        this.raft = raft;
        this.effects = effects;
        members = raft.members();
    }

    private void send(final int to, final PeerMessage message) {
        checkTermIsDurable();
        effects.send(to, message);
    }

    private void checkTermIsDurable() {
        Invariant.check(raft.isHardStateDurable(), "a message would name a term that is not durable");
    }

    void requestVotes(final boolean preVote, final boolean transfer) {
        for (final int slot : members.voterSlots()) {
            if (slot != raft.selfSlot()) {
                requestVote(slot, preVote, transfer);
            }
        }
    }

    void requestVote(final int slot, final boolean preVote, final boolean transfer) {
        voteRequest
                .wrapAndEncode(scratch, 0, raft.config().memberId(), preVote ? raft.term() + 1 : raft.term())
                .lastIndex(raft.log().lastIndex())
                .lastTerm(raft.log().lastTerm())
                .preVote(preVote)
                .transfer(transfer)
                .blank(raft.isBlank());
        send(members.id(slot), voteRequest);
        if (preVote) {
            raft.electionTimer().onPreVoteSent(slot, raft.nowNs());
        }
    }

    void sendInquiry(
            final int slot, final int candidate, final long lastTerm, final long lastIndex, final boolean transfer) {
        voteRequest
                .wrapAndEncode(scratch, 0, raft.config().memberId(), raft.term())
                .lastIndex(lastIndex)
                .lastTerm(lastTerm)
                .transfer(transfer)
                .inquireAbout(candidate);
        send(members.id(slot), voteRequest);
    }

    void sendInquiryAnswer(final int slot, final int candidate, final boolean granted) {
        voteReply
                .wrapAndEncode(scratch, 0, raft.config().memberId(), raft.term())
                .requestedTerm(raft.term())
                .granted(granted)
                .inquiredAbout(candidate);
        send(members.id(slot), voteReply);
    }

    void sendPreVoteReply(final int to, final VoteRequest request, final boolean granted) {
        encodeVoteReply(request.term(), granted).preVote(true).transfer(request.isTransfer());
        send(to, voteReply);
    }

    void sendVoteReply(final int to, final long requestedTerm, final boolean granted) {
        encodeVoteReply(requestedTerm, granted);
        send(to, voteReply);
    }

    private VoteReply encodeVoteReply(final long requestedTerm, final boolean granted) {
        return voteReply
                .wrapAndEncode(scratch, 0, raft.config().memberId(), raft.term())
                .requestedTerm(requestedTerm)
                .granted(granted)
                .blank(raft.isBlank());
    }

    /** Sends a message without entries: a heartbeat, or a probe of a follower that may already hold the whole log. */
    void sendAppendEntries(final int to, final long prevIndex, final long round, final boolean endsBlankness) {
        send(to, appendEntriesAfter(prevIndex, round, endsBlankness));
    }

    /** Sends the snapshot to a follower that needs trimmed entries. Returns true if the connection accepted it. */
    boolean sendSnapshot(final int to, final long round) {
        checkTermIsDurable();
        return effects.sendSnapshot(
                to,
                startLog.wrapAndEncode(scratch, 0, raft.config().memberId(), raft.term())
                        .round(round));
    }

    /** Sends entries from {@code firstIndex} on. Returns the index of the last one that the connection accepted. */
    long sendAppendEntries(
            final int to, final long firstIndex, final long round, final boolean endsBlankness, final int maxBytes) {
        checkTermIsDurable();
        final AppendEntries message = appendEntriesAfter(firstIndex - 1, round, endsBlankness);
        return effects.sendEntries(to, message, firstIndex, maxBytes);
    }

    private AppendEntries appendEntriesAfter(final long prevIndex, final long round, final boolean endsBlankness) {
        return appendEntries
                .wrapAndEncode(scratch, 0, raft.config().memberId(), raft.term())
                .prevIndex(prevIndex)
                .prevTerm(raft.log().termAt(prevIndex))
                .leaderCommit(raft.commitIndex())
                .round(round)
                .endsBlankness(endsBlankness);
    }

    void sendAppendReply(final int to, final long matchIndex, final long round) {
        send(to, appendReply(matchIndex, round));
    }

    void sendRefusal(
            final int to,
            final long matchIndex,
            final long round,
            final long prevIndex,
            final long conflictIndex,
            final long conflictTerm) {
        send(to, appendReply(matchIndex, round).refuse(prevIndex, conflictIndex, conflictTerm));
    }

    private AppendReply appendReply(final long matchIndex, final long round) {
        return appendReply
                .wrapAndEncode(scratch, 0, raft.config().memberId(), raft.term())
                .matchIndex(matchIndex)
                .round(round)
                .blank(raft.isBlank());
    }

    void sendTimeoutNow(final int to) {
        send(to, timeoutNow.wrapAndEncode(scratch, 0, raft.config().memberId(), raft.term()));
    }
}
