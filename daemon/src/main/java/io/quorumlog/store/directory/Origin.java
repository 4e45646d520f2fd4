package io.quorumlog.store.directory;

import io.quorumlog.codec.record.Level;

/** Whether a data directory is the very one that the member wrote, or a copy of it. Its {@link CopyDetector} tells. */
public enum Origin {
    /** It is where it was born; or it is new. */
    ITS_OWN,

    /** It was copied here. What the member has promised since is not in it. */
    COPY,

    /** Its log files do not match its note: they were restored without it, or have lost their end to damage. */
    MIXED,
    /** It has no note: a version wrote it that made none. It is believed. */
    NOT_NOTED,

    /** Neither the file system nor Java tells when a file was born. The directory is believed. */
    BIRTH_UNKNOWN;

    /** The origin of a log at this level. Every release that writes level 2 writes a note, so a restore has skipped it. */
    public Origin forLevel(final int level) {
        return this == NOT_NOTED && level > Level.FIRST ? MIXED : this;
    }

    /** Whether the member may have made promises that are not in the directory. */
    public boolean isRestored() {
        return this == COPY || this == MIXED;
    }
}
