package io.quorumlog.raft;

import io.quorumlog.codec.peer.VoteReply;
import io.quorumlog.codec.peer.VoteRequest;
import java.util.Arrays;

/**
 * What a blank member asks before it votes for a candidate that has a log, and what the others answer. It may have
 * forgotten a vote, a later term, or acknowledged entries that the candidate lacks. Whatever it promised, it promised
 * to one of the other members, or together with one. So it asks all of them, and votes only if all agree.
 * {@code docs/internals/blank-members.md} has the steps.
 *
 * <p>A refusal or a missing answer ends the inquiry for this term. The candidate then waits for its time to run out,
 * and a member with a better log can come first meanwhile.
 *
 * <p>One object a member, used by both sides. Allocates per election.
 */
final class VoteInquiries {
    private record Inquiry(int candidate, long lastTerm, long lastIndex, boolean transfer) {}

    private final Raft raft;
    private final VotePolicy policy;
    private final MemberSlots members;
    /** The inquiry of this blank member in the current term, the first and only one; null if there is none. */
    private Inquiry own;

    private final boolean[] granted;
    private boolean asked;
    private boolean over;
    /** By the slot of the blank member that asks: the inquiry to answer as soon as this member's term is durable. */
    private final Inquiry[] owed;

    VoteInquiries(final Raft raft, final VotePolicy policy) {
        this.raft = raft;
        this.policy = policy;
        members = raft.members();
        granted = new boolean[MemberSlots.CAPACITY];
        owed = new Inquiry[MemberSlots.CAPACITY];
    }

    // The blank member asks.

    private boolean isAsked(final int slot, final int candidate) {
        return slot != raft.selfSlot() && members.isVoter(slot) && members.id(slot) != candidate;
    }

    /**
     * Asks all others about a candidate that the usual rules allow a vote for. A repeated vote request repeats the
     * questions.
     */
    void inquire(final int candidate, final VoteRequest request) {
        if (own == null) {
            own = new Inquiry(candidate, request.lastTerm(), request.lastIndex(), request.isTransfer());
            Arrays.fill(granted, false);
            asked = false;
            over = false;
            final int missing = raft.connections().firstMissingExcept(candidate);
            if (missing != Raft.NONE) {
                refuse("member " + missing + " is not connected");
            }
        } else if (own.candidate != candidate) {
            return; // Two candidates ask for votes in one term. Each has voted for itself, and would refuse the other.
        }
        ask();
    }

    /** Sends the questions if the term that they name is durable. */
    private void ask() {
        if (over || !raft.isHardStateDurable()) {
            return;
        }
        asked = true;
        for (int slot = 0; slot < granted.length; slot++) {
            if (isAsked(slot, own.candidate) && !granted[slot]) {
                raft.sender().sendInquiry(slot, own.candidate, own.lastTerm, own.lastIndex, own.transfer);
            }
        }
        decide();
    }

    void onAnswer(final int slot, final VoteReply reply) {
        if (own == null || over || reply.requestedTerm() != raft.term() || reply.candidate() != own.candidate) {
            return; // Late: of another term or candidate.
        }
        if (!reply.isGranted()) {
            refuse("member " + members.id(slot) + " has a more up-to-date log, or has voted for another");
            return;
        }
        granted[slot] = true;
        decide();
    }

    private void decide() {
        for (int slot = 0; slot < granted.length; slot++) {
            if (isAsked(slot, own.candidate) && !granted[slot]) {
                return;
            }
        }
        over = true;
        if (policy.mayVoteFor(own.candidate, own.lastTerm, own.lastIndex)) {
            policy.grantVote(own.candidate);
        }
    }

    /** Whether all others have said in this term that this blank member may vote for the candidate. */
    boolean haveAllAgreedTo(final int candidate) {
        return own != null && own.candidate == candidate && over && raft.votedFor() == candidate;
    }

    private void refuse(final String reason) {
        over = true;
        policy.withholdVote(own.candidate, raft.term(), reason);
    }

    // Another one answers.

    /** A blank member asks in the current term. */
    void onInquiry(final int slot, final VoteRequest request) {
        owed[slot] = new Inquiry(request.candidate(), request.lastTerm(), request.lastIndex(), request.isTransfer());
        answer(slot);
    }

    private void answer(final int slot) {
        final Inquiry inquiry = owed[slot];
        if (inquiry != null && raft.isHardStateDurable()) {
            owed[slot] = null;
            raft.sender()
                    .sendInquiryAnswer(
                            slot,
                            inquiry.candidate,
                            policy.mayVoteFor(inquiry.candidate, inquiry.lastTerm, inquiry.lastIndex));
        }
    }

    // Both.

    void onDurable() {
        if (own != null && !asked) {
            ask();
        }
        for (int slot = 0; slot < members.size(); slot++) {
            answer(slot);
        }
    }

    void onNewPeer(final int slot) {
        granted[slot] = false;
        owed[slot] = null;
    }

    /** The current term is about to end, and all its inquiries with it. */
    void onTermEnds() {
        if (own != null && !over) {
            refuse("not every other member has answered within the term");
        }
        own = null;
        Arrays.fill(owed, null);
    }
}
