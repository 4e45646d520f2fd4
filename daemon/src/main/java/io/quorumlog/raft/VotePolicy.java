package io.quorumlog.raft;

import io.quorumlog.codec.peer.VoteReply;
import io.quorumlog.codec.peer.VoteRequest;

/**
 * Grants and refuses votes (thesis 3.4, 3.6.1) and pre-votes (9.6), with leader stickiness (4.2.3) and tie-breaking.
 *
 * <p>Liveness needs pre-vote, check-quorum and leader stickiness together; any one alone has caused outages. A broken
 * connection to the leader suggests that its process died. The followers then campaign in order of their IDs, and those
 * that also lost the leader grant the vote. A member that still hears the leader refuses, so one broken link does not
 * depose it.
 */
final class VotePolicy {
    private final Raft raft;
    private final RaftConfig config;
    private final RaftLog log;
    private final RaftEffects effects;
    private final ElectionTimer timer;
    private final BlankState blankState;
    private final VoteInquiries inquiries;
    private final HeldPreVote heldPreVote = new HeldPreVote();

    /** True if this member has deferred to a candidate, and neither a leader nor a later term has followed. */
    private boolean hasDeferred;
    /** The candidate whose vote is granted but not yet durable, so not yet sent; otherwise {@link Raft#NONE}. */
    private int pendingVote = Raft.NONE;

    VotePolicy(final Raft raft, final RaftEffects effects) {
        this.raft = raft;
        this.effects = effects;
        config = raft.config();
        log = raft.log();
        timer = raft.electionTimer();
        blankState = raft.blankState();
        inquiries = new VoteInquiries(raft, this);
    }

    // Pre-votes.

    /** Replies how this member would vote. Changes neither term nor vote, and promises nothing. */
    void onPreVoteRequest(final int from, final VoteRequest request) {
        if (!raft.isHardStateDurable()) {
            return; // A reply would name a term that is not durable. The candidate will retry.
        }
        final boolean keepsLeader = request.isTransfer() ? !allowsTransferTo(from) : raft.hearsLeader();
        if (keepsLeader && !request.isTransfer()) {
            heldPreVote.hold(from, request, raft.nowNs());
        }
        final boolean winsTie = winsTie(from, request);
        final boolean isUpToDate = isUpToDate(request.lastTerm(), request.lastIndex());
        final boolean granted = request.term() > raft.term()
                && isUpToDate
                && !keepsLeader
                && !winsTie
                && blankState.allowsVoteFor(request)
                && couldVote(from, request);
        if (granted && !hasDeferred) {
            deferTo(from);
        }
        if (granted && raft.currentRole() instanceof Leader leader) {
            leader.onTransferAgreed();
        }
        raft.sender().sendPreVoteReply(from, request, granted);
        if ((winsTie || !isUpToDate) && raft.currentRole() instanceof PreCandidate own) {
            // The rival may have refused this member while it still heard the leader. It no longer does, and this
            // refusal makes it wait, so ask it again.
            own.ask(raft.members().slotOf(from));
        }
    }

    /** Reconsiders a pre-vote that was refused only because the leader still seemed alive. */
    void onDisconnected() {
        if (heldPreVote.isHeld(raft.nowNs(), timer.campaignWindowNs()) && !raft.hearsLeader()) {
            final int candidate = heldPreVote.from();
            heldPreVote.drop();
            if (raft.members().slotOf(candidate) != Membership.NO_SLOT) {
                onPreVoteRequest(candidate, heldPreVote.request());
            }
        }
    }

    /**
     * Delays this member's own campaign, because two at once split the vote. Defers only once. Otherwise a poorly
     * connected candidate that keeps retrying would starve one that can win.
     */
    private void deferTo(final int candidate) {
        final Role role = raft.currentRole();
        if (role instanceof Candidate) {
            // Its timeout could otherwise expire while the rival flushes its vote, and split the next term too.
            hasDeferred = true;
            raft.resetElectionTimer();
            return;
        }
        if (!(role instanceof Follower || role instanceof PreCandidate)) {
            return;
        }
        hasDeferred = true;
        final long headStartNs = timer.headStartNs();
        timer.postponeTo(raft.nowNs() + headStartNs);
        if (role instanceof Follower follower) {
            follower.yieldToCandidate(raft.nowNs() + headStartNs);
        } else {
            raft.retryElectionAfter(headStartNs, "leaves the election to " + candidate);
        }
    }

    /**
     * Breaks the tie between two pre-candidates whose requests crossed. If both campaigned, each would keep its own
     * vote and neither would win, so the lower ID continues. This applies only to equal logs and only while requests
     * can have crossed, so that a member that cannot win does not block one that can.
     */
    private boolean winsTie(final int from, final VoteRequest request) {
        return raft.currentRole() instanceof PreCandidate own
                && !request.isTransfer()
                && config.memberId() < from
                && raft.nowNs() - own.sinceNs()
                        < timer.crossingWindowNs(raft.members().slotOf(from))
                && request.lastTerm() == log.lastTerm()
                && request.lastIndex() == log.lastIndex();
    }

    /** Only a leader can object to a takeover: it accepts the target of its own transfer and no other member. */
    private boolean allowsTransferTo(final int member) {
        return !(raft.currentRole() instanceof Leader leader)
                || leader.isTransferringTo(raft.members().slotOf(member));
    }

    /**
     * Returns true if this member could grant the real vote. A blank member must ask all others first, so they must be
     * connected. A member that lost entries cannot vote, because it may once have held more than the candidate does.
     */
    private boolean couldVote(final int candidate, final VoteRequest request) {
        if (log.hasLostEntries()) {
            withholdVote(candidate, request.term(), "entries that this member had acknowledged are lost");
            return false;
        }
        if (blankState.isExcludedFromElections()) {
            withholdVote(candidate, request.term(), "the members have changed, or this member has join=true");
            return false;
        }
        final int missing =
                blankState.needsInquiry(request) ? raft.connections().firstMissingExcept(candidate) : Raft.NONE;
        if (missing != Raft.NONE) {
            withholdVote(candidate, request.term(), "member " + missing + " is not connected");
        }
        return missing == Raft.NONE;
    }

    void withholdVote(final int candidate, final long term, final String reason) {
        if (blankState.isBlank()) { // An unanswered inquiry can outlast the blank state.
            effects.onVoteWithheld(candidate, term, reason);
        }
    }

    // Votes.

    /** Handles a request of the current term. */
    void onVoteRequest(final int slot, final VoteRequest request) {
        final int from = raft.members().id(slot);
        if (request.isInquiry()) {
            inquiries.onInquiry(slot, request);
        } else if (!mayVoteFor(from, request.lastTerm(), request.lastIndex()) || !blankState.allowsVoteFor(request)) {
            if (raft.isHardStateDurable()) {
                raft.sender().sendVoteReply(from, raft.term(), false);
            }
        } else if (blankState.needsInquiry(request) && !inquiries.haveAllAgreedTo(from)) {
            // A vote recorded in a restored copy does not count either: the member may have promised more since.
            inquiries.inquire(from, request);
        } else {
            grantVote(from);
        }
    }

    void onVoteReply(final int slot, final VoteReply reply) {
        if (reply.isInquiry()) {
            inquiries.onAnswer(slot, reply);
        } else {
            blankState.onReply(slot, reply.isBlank());
            if (reply.isPreVote()) {
                timer.onPreVoteReply(slot, raft.nowNs());
            }
            raft.currentRole().onVoteReply(slot, reply);
        }
    }

    /** A member has one vote per term, and only for a candidate whose log is at least as up to date as its own. */
    boolean mayVoteFor(final int candidate, final long lastTerm, final long lastIndex) {
        return (raft.votedFor() == Raft.NONE || raft.votedFor() == candidate)
                && raft.leaderId() == Raft.NONE
                && !log.hasLostEntries()
                && !blankState.isExcludedFromElections()
                && isUpToDate(lastTerm, lastIndex);
    }

    /** Returns true if a request of a later term can be granted without an inquiry. */
    boolean mayVoteAtOnce(final VoteRequest request) {
        return !request.isInquiry()
                && !blankState.isExcludedFromElections()
                && isUpToDate(request.lastTerm(), request.lastIndex())
                && blankState.allowsVoteFor(request)
                && !blankState.needsInquiry(request);
    }

    /** The election restriction: compare the last terms, and the indexes only if those are equal. */
    private boolean isUpToDate(final long lastTerm, final long lastIndex) {
        return lastTerm > log.lastTerm() || (lastTerm == log.lastTerm() && lastIndex >= log.lastIndex());
    }

    void grantVote(final int candidate) {
        raft.recordVote(candidate);
        pendingVote = candidate;
        sendPendingVote();
    }

    private void sendPendingVote() {
        if (pendingVote != Raft.NONE && raft.isHardStateDurable()) {
            raft.sender().sendVoteReply(pendingVote, raft.term(), true);
            pendingVote = Raft.NONE;
        }
    }

    // Events.

    void onDurable() {
        sendPendingVote();
        inquiries.onDurable();
    }

    void onNewPeer(final int slot) {
        inquiries.onNewPeer(slot);
    }

    void onLeaderHeard() {
        hasDeferred = false;
    }

    /** Called just before the term changes. */
    void onTermEnds() {
        inquiries.onTermEnds();
        hasDeferred = false;
        pendingVote = Raft.NONE;
    }
}
