package io.quorumlog.request;

import io.quorumlog.connection.ActiveCommand;
import io.quorumlog.connection.CommandContext;
import io.quorumlog.connection.Completion;
import io.quorumlog.connection.Consensus;

/** What the pipeline did with a request. Unless it is {@link #TAKEN}, the request stays unconsumed and runs again later. */
public enum Outcome {
    /** It is answered, or a {@link Completion} or an {@link ActiveCommand} will answer it. */
    TAKEN,
    /** Retry when all earlier requests are answered. */
    AFTER_EARLIER_REPLIES,
    /** Retry when fewer requests are in flight. */
    AFTER_FREE_SLOT,
    /** Retry when the client has read more of its replies. */
    AFTER_OUTPUT_DRAINS,
    /** Retry when this leader accepts entries again, or stops leading. */
    AFTER_APPENDS_RESUME,
    /** The same for a control entry, which a new leader accepts only after it has committed in its term. */
    AFTER_FIRST_COMMIT,
    /** Retry when a leader is known, or at {@link CommandContext#leaderDeadlineNs}. */
    AFTER_ELECTION,
    /** Continue in the next iteration, because this one has done enough work. */
    YIELD,
    /** Retry when the reader threads have loaded what it needs. */
    AFTER_DISK_READ,
    /** Retry after {@link #POLL_NS}, for something that wakes no session. */
    POLL,
    /** Retry when this node is known to be up to date, or has waited too long for that. */
    AFTER_FRESH_READ;

    /** A request must learn of a leader change even if the disk hangs. */
    private static final long SLOW_READ_NS = 1_000_000_000;

    public static final long POLL_NS = 1_000_000;

    /** Whether the next request may run now. */
    public boolean allowsNext(final CommandContext context) {
        final Consensus consensus = context.consensus();
        return switch (this) {
            case TAKEN -> true;
            case AFTER_EARLIER_REPLIES -> context.pending().isEmpty();
            case AFTER_FREE_SLOT -> !context.pending().isFull();
            case AFTER_OUTPUT_DRAINS -> !context.output().isOverfull();
            case AFTER_APPENDS_RESUME -> consensus.acceptsAppends() || !consensus.isLeader();
            case AFTER_FIRST_COMMIT ->
                (consensus.acceptsAppends() && consensus.knowsWhatIsCommitted()) || !consensus.isLeader();
            case AFTER_ELECTION ->
                consensus.reachableLeaderId() != 0 || consensus.nowNs() >= context.leaderDeadlineNs();
            case YIELD, POLL, AFTER_DISK_READ -> consensus.nowNs() >= deadlineNs(context);
            case AFTER_FRESH_READ -> context.isFresh() || consensus.nowNs() >= deadlineNs(context);
        };
    }

    /** When the request must be retried at the latest; {@link Long#MAX_VALUE} for never. */
    public long deadlineNs(final CommandContext context) {
        return switch (this) {
            case AFTER_ELECTION -> context.leaderDeadlineNs();
            case YIELD -> context.request().lastAttemptNs + 1;
            case AFTER_DISK_READ ->
                context.request().lastAttemptNs + (context.diskWait().isWaiting() ? SLOW_READ_NS : 1);
            case POLL -> context.request().lastAttemptNs + POLL_NS;
            case AFTER_FRESH_READ -> context.freshDeadlineNs();
            default -> Long.MAX_VALUE;
        };
    }
}
