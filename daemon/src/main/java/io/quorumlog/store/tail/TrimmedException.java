package io.quorumlog.store.tail;

import java.nio.file.Path;

/** Thrown when undelivered entries are no longer in the files, because the log was trimmed or reset to a snapshot. */
public final class TrimmedException extends TailException {
    private static final long serialVersionUID = 1L;

    private final long firstIndex;

    TrimmedException(final Path directory, final long index, final long firstIndex) {
        super("data directory " + directory + ": entry " + index + " was trimmed; the files continue at index "
                + firstIndex);
        this.firstIndex = firstIndex;
    }

    /** The index at which the files continue. */
    public long firstIndex() {
        return firstIndex;
    }
}
