package io.quorumlog.client.streams;

/** A node refused a request about streams, or sent an unexpected reply. The message is for the user. */
public final class StreamException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    public StreamException(String message) {
        super(message);
    }
}
