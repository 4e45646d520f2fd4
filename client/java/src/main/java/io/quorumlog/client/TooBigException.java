package io.quorumlog.client;

/**
 * Thrown when the payload exceeds the nodes' {@code max-entry-bytes} or {@link QuorumLogClient#MAX_PAYLOAD_BYTES},
 * or when a batch exceeds its limits. Nothing was appended.
 */
public final class TooBigException extends QuorumLogException {
    private static final long serialVersionUID = 1L;

    TooBigException(String message) {
        super(message);
    }
}
