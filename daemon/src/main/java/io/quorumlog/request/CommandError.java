package io.quorumlog.request;

/**
 * An error reply.
 *
 * @param text begins with its code
 * @param isLimit whether the request is valid, but the node lacks room for it. That aborts a transaction.
 */
public record CommandError(String text, boolean isLimit) {
    public static CommandError of(final String text) {
        return new CommandError(text, false);
    }

    public static CommandError limit(final String text) {
        return new CommandError(text, true);
    }
}
