package io.quorumlog.store.tail;

/** Thrown when the files cannot be followed: they are unreadable, damaged, in a newer format, or of another cluster. */
public class TailException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    TailException(final String message) {
        super(message);
    }

    TailException(final String message, final Throwable cause) {
        super(message, cause);
    }
}
