package io.quorumlog.log.format;

/** Thrown when the log belongs to another node, or to a cluster with different members. */
public final class ForeignLogException extends StorageException {
    private static final long serialVersionUID = 1L;

    public ForeignLogException(final String message) {
        super(message);
    }
}
