package io.quorumlog.request;

/**
 * An error reply.
 *
 * @param text the message, which starts with the error code
 * @param abortsTransaction whether the error prevents all commands of its transaction from taking effect
 */
public record CommandError(String text, boolean abortsTransaction) {
    public static CommandError of(final String text) {
        return new CommandError(text, false);
    }

    /**
     * Returns the error for a valid request that exceeds a limit, such as memory or disk space. It aborts a
     * transaction, or a full table could let an XACK succeed without the XADD that carries its result.
     */
    public static CommandError limit(final String text) {
        return aborting(text);
    }

    public static CommandError aborting(final String text) {
        return new CommandError(text, true);
    }
}
