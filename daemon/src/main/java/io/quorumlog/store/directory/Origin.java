package io.quorumlog.store.directory;

import io.quorumlog.codec.record.Level;

/** Whether a data directory is the original that the member wrote, or a copy. Determined by {@link CopyDetector}. */
public enum Origin {
    /** The directory is the original, or is new. */
    ORIGINAL,

    /** The directory is a copy, and lacks the promises that the member has made since it was taken. */
    COPY,

    /** The log files do not match the BIRTH file: they were restored without it, or lost their end to damage. */
    MIXED,
    /** The directory was written by a version that creates no BIRTH file. It is trusted. */
    NO_BIRTH_FILE,

    /** The file system or Java does not provide file creation times. The directory is trusted. */
    CREATION_TIME_UNKNOWN;

    /**
     * Returns the origin of a log at this feature level. Every release that writes level 2 also writes a BIRTH file, so
     * a missing file means that a restore skipped it.
     */
    public Origin forLevel(final int level) {
        return this == NO_BIRTH_FILE && level > Level.FIRST ? MIXED : this;
    }

    /** Whether the member may have made promises that are not in the directory. */
    public boolean isRestored() {
        return this == COPY || this == MIXED;
    }
}
