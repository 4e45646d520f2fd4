package io.quorumlog.store.os;

import io.quorumlog.log.format.StorageException;
import java.nio.file.Path;

/**
 * The log cannot be extended because the disk is full or refuses to allocate more. Records appended so far are safe,
 * and enough space remains for a clean shutdown.
 */
public final class NoSpaceException extends StorageException {
    private static final long serialVersionUID = 1L;

    public NoSpaceException(final Path directory, final long neededBytes, final long freeBytes) {
        super("data directory " + directory + ": the log needs " + neededBytes + " more bytes, but the disk has "
                + freeBytes + " free; free up disk space and restart");
    }

    /** @param reason why the operating system refuses to allocate even though bytes are free */
    NoSpaceException(final Path directory, final String reason, final Throwable cause) {
        super(
                "data directory " + directory + ": the log can't grow: " + reason + "; free up disk space and restart",
                cause);
    }
}
