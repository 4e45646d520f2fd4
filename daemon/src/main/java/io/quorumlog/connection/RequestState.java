package io.quorumlog.connection;

import io.quorumlog.request.Outcome;
import io.quorumlog.request.Parts;
import io.quorumlog.request.RequestPart;
import java.util.List;

/**
 * What the dispatcher keeps between the attempts of a connection's current request, and how long that request may wait.
 */
public final class RequestState {
    /** How often a request that waits for the disk is retried, so that it notices a leader change even if the disk hangs. */
    private static final long SLOW_READ_NS = 1_000_000_000;

    private final CommandContext context;
    private final Consensus consensus;
    private final Parts parts;

    boolean isRetry;
    long firstSeenNs;
    long lastAttemptNs;

    /** The fresh read that was requested after the request had arrived; 0 if there is none. */
    long freshRead;
    // Offsets in the connection's input: how much has arrived, and how much had arrived when that read was requested.
    long arrived;
    long freshUpTo;

    /** Whether the current request has asked for that read itself, and does not share it with an earlier one. */
    boolean ownsFreshRead;

    /** The leader's commit index for that read; 0 until it is known. */
    long readIndex;

    /** After a wait for a leader has expired, the requests that are read until this time get no full wait of their own. */
    long sharedWaitEndNs = Long.MIN_VALUE;

    boolean sharesWait;
    boolean hasSuccessor;
    long sharedUpTo;

    long freshStartNs;
    /** Whether the request that waits for a fresh read is a stream command. */
    boolean isStreamRead;

    /** Whether the current request is a library's read without a timeout, whose caller expects only data or a disconnect. */
    public boolean quitsWithoutLeader;

    /** Whether the current request, or a command of the open transaction, has IDMP or IDMPAUTO. */
    public boolean hasIdmp;

    /** When the time that {@link #mayRetry} allows ends. */
    long retriesEndNs = Long.MIN_VALUE;

    /** The term of the last attempt. */
    long term;

    /** Until this time, no request waits for an election again. */
    long waitsAgainNs = Long.MIN_VALUE;

    RequestState(final CommandContext context, final Consensus consensus, final Parts parts) {
        this.context = context;
        this.consensus = consensus;
        this.parts = parts;
    }

    public Parts parts() {
        return parts;
    }

    /** Lets the next request continue after the parts that an earlier leader has committed. */
    public void resume(final List<RequestPart> committed) {
        term = consensus.term();
        parts.resume(committed);
    }

    /** Notes that the next request has been waiting on another member since this time. */
    public void arrivedAt(final long ns) {
        isRetry = true;
        firstSeenNs = ns;
    }

    /** Whether a wait for a leader has just expired, so that the requests that are read now get no full wait of their own. */
    public boolean isSharingWait() {
        return consensus.nowNs() < sharedWaitEndNs;
    }

    /** Notes that the connection's input has arrived up to this offset, even if the session can't consume it yet. */
    public void onInput(final long inputEnd) {
        sharedUpTo = isSharingWait() ? inputEnd : sharedUpTo;
    }

    /**
     * Notes where the current request and the input end. Pipelined reads share a fresh read that was requested after
     * they had all arrived.
     */
    public void onOffered(final long requestEnd, final long inputEnd) {
        onInput(inputEnd);
        sharesWait = requestEnd <= sharedUpTo;
        hasSuccessor = requestEnd < inputEnd;
        arrived = inputEnd;
        freshRead = requestEnd <= freshUpTo ? freshRead : 0;
    }

    /** Keeps the request from using the fresh read of an earlier one. */
    public void requireOwnFreshRead() {
        freshRead = ownsFreshRead ? freshRead : 0;
    }

    /**
     * The leader's commit index when it learned of this request; {@link Long#MAX_VALUE} if the request has no fresh
     * read of its own.
     */
    public long readIndex() {
        return ownsFreshRead && readIndex > 0 ? readIndex : Long.MAX_VALUE;
    }

    /** Called when a request has reached a leader. Later requests then get a full wait of their own again. */
    public void onLeaderReached() {
        sharedWaitEndNs = Long.MIN_VALUE;
        sharedUpTo = 0;
        sharesWait = false;
    }

    /** When a stream command stops waiting for a leader. */
    public long failoverDeadlineNs(final long startNs) {
        return context.forwards() ? context.node().failoverDeadlineNs(startNs) : startNs + consensus.uncertainAfterNs();
    }

    /** When the current request was first seen. Its timeouts count from then, even if it had to wait for its turn. */
    public long arrivedNs() {
        return isRetry ? firstSeenNs : consensus.nowNs();
    }

    /**
     * Whether the request may keep waiting for an obstacle to pass. From the first call, it may wait as long as a
     * leadership transfer may take.
     */
    public boolean mayRetry() {
        final long nowNs = consensus.nowNs();
        if (retriesEndNs == Long.MIN_VALUE) {
            retriesEndNs = nowNs + context.node().transferTimeoutNs();
        }
        return nowNs < retriesEndNs;
    }

    /** To be called after each attempt to run a request. */
    public void onAttempt(final boolean isTaken) {
        if (isTaken) {
            // A READ that has started may still wait for its fresh read.
            freshRead = isFresh() || context.active() != null ? freshRead : 0;
            ownsFreshRead = false;
            retriesEndNs = Long.MIN_VALUE;
            parts.restart();
            final Origin origin = context.origin();
            if (origin != null) {
                origin.onTaken();
            }
        } else {
            firstSeenNs = arrivedNs();
            lastAttemptNs = consensus.nowNs();
        }
        isRetry = !isTaken;
    }

    /** Whether this node has all entries that were committed anywhere before the current request. */
    boolean isFresh() {
        return freshRead > 0 && consensus.freshRead() >= freshRead;
    }

    /**
     * Saves the leader's commit index for the fresh read. Must be called whenever the leader may have answered, because
     * its next answer overwrites that index.
     */
    public void noteReadIndex() {
        if (readIndex == 0 && freshRead > 0 && consensus.answeredFreshRead() >= freshRead) {
            readIndex = consensus.answeredReadIndex();
        }
    }

    long freshDeadlineNs() {
        return Math.min(
                sharedDeadlineNs(),
                isStreamRead ? failoverDeadlineNs(freshStartNs) : freshStartNs + consensus.uncertainAfterNs());
    }

    /**
     * Called when a request's wait for a leader has expired. The rest of its pipeline must not wait as long again. That
     * rest may still be in the socket, so all requests that are read within an election timeout count as part of it.
     */
    public void onWaitExpired() {
        if (!sharesWait) {
            sharedWaitEndNs = consensus.nowNs() + consensus.electionTimeoutNs();
        }
    }

    /** When the current request stops waiting for a leader, if it shares an expired wait; otherwise {@link Long#MAX_VALUE}. */
    public long sharedDeadlineNs() {
        if (!sharesWait) {
            return Long.MAX_VALUE;
        }
        // The last request may be the client's retry, so it may wait for the rest of that election timeout.
        return hasSuccessor && consensus.reachableLeaderId() == 0 ? consensus.nowNs() : sharedWaitEndNs;
    }

    /** Until when the current request may wait for an election. */
    public long leaderDeadlineNs() {
        return arrivedNs() + consensus.uncertainAfterNs();
    }

    /** Whether the next request may run now, after one that had this outcome. */
    public boolean allowsNext(final Outcome outcome) {

        return switch (outcome) {
            case TAKEN -> true;
            case AFTER_EARLIER_REPLIES -> context.pending().isEmpty();
            case AFTER_FREE_SLOT -> !context.pending().isFull();
            case AFTER_OUTPUT_DRAINS -> !context.output().isOverfull();
            case AFTER_APPENDS_RESUME ->
                context.appendPlace().hasTurn() || !consensus.isLeader() || consensus.nowNs() >= deadlineNs(outcome);
            case AFTER_FIRST_COMMIT -> consensus.knowsWhatIsCommitted() || !consensus.isLeader();
            case AFTER_ELECTION -> consensus.reachableLeaderId() != 0 || consensus.nowNs() >= leaderDeadlineNs();
            case YIELD, AFTER_DISK_READ, POLL_COMMIT, POLL_TABLE, POLL_SPACE, POLL_TRANSACTION, POLL_CLUSTER ->
                consensus.nowNs() >= deadlineNs(outcome);
            case AFTER_FRESH_READ -> isFresh() || consensus.nowNs() >= deadlineNs(outcome);
        };
    }

    /** When the request must be retried at the latest; {@link Long#MAX_VALUE} for never. */
    public long deadlineNs(final Outcome outcome) {
        return switch (outcome) {
            // On a full disk, appends do not resume. The request must then be refused, or use the reserve.
            case AFTER_APPENDS_RESUME -> lastAttemptNs + consensus.electionTimeoutNs();
            case AFTER_ELECTION -> leaderDeadlineNs();
            case YIELD -> lastAttemptNs + 1;
            case AFTER_DISK_READ -> lastAttemptNs + (context.diskWait().isWaiting() ? SLOW_READ_NS : 1);
            case POLL_COMMIT, POLL_TABLE, POLL_SPACE, POLL_TRANSACTION, POLL_CLUSTER -> lastAttemptNs + Outcome.POLL_NS;
            case AFTER_FRESH_READ -> freshDeadlineNs();
            case TAKEN, AFTER_EARLIER_REPLIES, AFTER_FREE_SLOT, AFTER_OUTPUT_DRAINS, AFTER_FIRST_COMMIT ->
                Long.MAX_VALUE;
        };
    }
}
