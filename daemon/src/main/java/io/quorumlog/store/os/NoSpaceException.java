package io.quorumlog.store.os;

import io.quorumlog.log.format.StorageException;
import java.nio.file.Path;

/**
 * The disk has less room than the log's next extension needs, or lets us have no more. What was appended so far is
 * safe, and there is still room to stop in good order.
 */
public final class NoSpaceException extends StorageException {
    private static final long serialVersionUID = 1L;

    public NoSpaceException(final Path directory, final long neededBytes, final long freeBytes) {
        super("data directory " + directory + ": the log needs " + neededBytes + " more bytes, but the disk has "
                + freeBytes + " free; make room and start again");
    }

    /** @param reason why the system refuses, though there are free bytes */
    NoSpaceException(final Path directory, final String reason, final Throwable cause) {
        super("data directory " + directory + ": the log can't grow: " + reason + "; make room and start again", cause);
    }
}
