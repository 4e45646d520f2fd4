package io.quorumlog.log.format;

/**
 * Thrown when the disk fails or its contents are unusable. The node stops; the message tells the operator what to do.
 */
public class StorageException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param message one line that names the file and the failure */
    public StorageException(final String message) {
        super(message);
    }

    /** @param message one line that names the file and the failure */
    public StorageException(final String message, final Throwable cause) {
        super(message, cause);
    }
}
