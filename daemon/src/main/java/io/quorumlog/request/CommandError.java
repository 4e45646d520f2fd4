package io.quorumlog.request;

/**
 * An error reply.
 *
 * @param text begins with its code
 * @param abortsTransaction whether none of a transaction's commands may then take effect
 */
public record CommandError(String text, boolean abortsTransaction) {
    public static CommandError of(final String text) {
        return new CommandError(text, false);
    }

    /** The request is valid, but the node lacks room for it. */
    public static CommandError limit(final String text) {
        return aborting(text);
    }

    public static CommandError aborting(final String text) {
        return new CommandError(text, true);
    }
}
