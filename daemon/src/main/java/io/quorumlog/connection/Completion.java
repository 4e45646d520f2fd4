package io.quorumlog.connection;

import io.quorumlog.request.Errors;
import io.quorumlog.request.Result;

/** Writes the reply to a pending request, once {@link PendingReplies} has decided it. The request's values are in its slot. */
@FunctionalInterface
public interface Completion extends Result.Pending {
    void succeed(PendingReplies slot, CommandContext context);

    /** The error if it is unknown whether the request's entry is committed. */
    default String uncertain(final PendingReplies slot, final PendingReplies.Fate fate) {
        return fate.uncertain() + Errors.UNKNOWN_OUTCOME;
    }

    /** The request has failed. Returns whether the client is to be told, as opposed to disconnected. */
    default boolean onFailure(final PendingReplies slot, final CommandContext context) {
        return true;
    }
}
