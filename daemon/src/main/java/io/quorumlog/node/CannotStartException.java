package io.quorumlog.node;

/** A one-line reason why a node cannot start. */
final class CannotStartException extends Exception {
    private static final long serialVersionUID = 1L;

    CannotStartException(final String message, final Exception cause) {
        super(message, cause);
    }
}
