package io.quorumlog.client;

/**
 * Thrown when a {@linkplain QuorumLogClient.Builder#writer named writer} has lost its name, normally because another
 * client has registered it. This client can never append again, so stop the producer. An append that was in flight may
 * be in the log. The successor learns that from {@link QuorumLogClient#lastAppended}.
 */
public final class WriterReplacedException extends AccessException {
    private static final long serialVersionUID = 1L;

    WriterReplacedException(String name) {
        super("the writer '" + name
                + "' was taken over by another client, or ended: this client can't append any more");
    }
}
