package io.quorumlog.log.format;

/** The log is that of another node, or of a cluster of other members. */
public final class ForeignLogException extends StorageException {
    private static final long serialVersionUID = 1L;

    public ForeignLogException(final String message) {
        super(message);
    }
}
