package io.quorumlog.node;

/** The reason why a node cannot start, in one line. */
final class CannotStartException extends Exception {
    private static final long serialVersionUID = 1L;

    CannotStartException(final String message, final Exception cause) {
        super(message, cause);
    }
}
