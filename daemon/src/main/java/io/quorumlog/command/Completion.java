package io.quorumlog.command;

/** Writes the reply to a pending request once its outcome is known. Stateless: the request's values are in its slot. */
public interface Completion {
    /**
     * Writes the reply if the outcome is known.
     *
     * @param slot its oldest slot is the request's
     * @return whether the reply was written; if not, this is called again when the node has made progress
     */
    boolean complete(PendingReplies slot, CommandContext context);
}
