package io.quorumlog.session;

import io.quorumlog.codec.server.Request;

/**
 * A TRANSFER, from its request to its answer. While the member may still take over, there is none: whoever is told of
 * an error takes it for certain that the leader stays.
 */
final class Handover {
    private static final int MAX_MEMBER_ID = 65_535;

    private final ReplicatedLog log;
    private final Replies replies;
    private final Login login;
    private final long timeoutNs;
    private int target;
    private long untilNs;

    /** @param timeoutNs how long an outcome is waited for, where this node is cut off from the others */
    Handover(final ReplicatedLog log, final Replies replies, final Login login, final long timeoutNs) {
        this.log = log;
        this.replies = replies;
        this.login = login;
        this.timeoutNs = timeoutNs;
    }

    /** @return false if the request is answered already */
    boolean begin(final Request request) {
        final long member = request.argumentAsLong(1);
        if (member < 1 || member > MAX_MEMBER_ID) {
            replies.error(Refusals.notInRange("id", request, 1, 1, MAX_MEMBER_ID));
            return false;
        }
        if (!log.isLeader()) {
            replies.notLeader(log);
            return false;
        }
        if (log.leaderId() == member) {
            replies.ok();
            return false;
        }
        final String refusal = log.transferTo((int) member);
        if (refusal != null) {
            replies.error("ERR " + refusal);
            return false;
        }
        login.sign("TRANSFER " + member);
        target = (int) member;
        untilNs = log.nowNs() + timeoutNs;
        return true;
    }

    /** When {@link #answer} gives an answer at the latest. */
    long deadlineNs() {
        return untilNs;
    }

    /** @return whether there was an answer to be given */
    boolean answer() {
        final int leaderId = log.leaderId();
        if (leaderId == target) {
            replies.ok();
        } else if (!log.isTransferring() && leaderId != 0) {
            // The transfer is over: this node still leads, or another member was elected.
            replies.error("ERR member " + target + " could not take over: member " + leaderId + " leads");
        } else if (log.nowNs() >= untilNs) {
            replies.error("UNCERTAIN it is not known yet whether member " + target + " takes over");
        } else {
            return false;
        }
        return true;
    }
}
