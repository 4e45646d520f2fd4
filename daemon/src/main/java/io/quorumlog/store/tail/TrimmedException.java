package io.quorumlog.store.tail;

import java.nio.file.Path;

/**
 * Thrown when undelivered entries are no longer at their place in the files, because the log was trimmed, compacted or reset to a
 * snapshot. {@code READ} still returns the entries that compaction has carried.
 */
public final class TrimmedException extends TailException {
    private static final long serialVersionUID = 1L;

    private final long firstIndex;

    TrimmedException(final Path directory, final long index, final long firstIndex) {
        super("data directory " + directory + ": entry " + index
                + " was trimmed, or compaction has moved it and only READ" + " returns it; the files continue at index "
                + firstIndex);
        this.firstIndex = firstIndex;
    }

    /** The index at which the files continue. */
    public long firstIndex() {
        return firstIndex;
    }
}
