package io.quorumlog.log;

import io.quorumlog.state.FileStateRecord;
import io.quorumlog.codec.record.Level;

/**
 * The place at which the newest file begins, and what the log before it adds up to once all of that is committed: the
 * content of the file's {@code FILE_STATE}. One thread.
 */
final class FileBoundary {
    private enum Stage {
        /** Not all entries before the file are committed. */
        OPEN,
        /** They are, and the record is to be written. */
        DUE,
        WRITTEN,
        /**
         * The file can't be a log's first one: its format has no such record, or entries from before its begin were
         * superseded in it.
         */
        NEVER
    }

    private Stage stage = Stage.NEVER;
    private long index;
    private long term;
    private long timestampMs;
    private long lastClientIndex;
    private long trimmedBefore;
    private int level;

    /**
     * A file begins behind this entry.
     *
     * @param format the file's; those of the first one have no {@code FILE_STATE}
     */
    void begin(final int format, final long lastIndex, final long lastTerm, final long lastTimestampMs) {
        stage = format == Level.FIRST ? Stage.NEVER : Stage.OPEN;
        index = lastIndex;
        term = lastTerm;
        timestampMs = lastTimestampMs;
    }

    /** The entries from an index on are superseded. */
    void supersededFrom(final long from) {
        if (from <= index) {
            stage = Stage.NEVER;
        }
    }

    /** Whether a commit index reaches the boundary for the first time. */
    boolean isReachedBy(final long commitIndex) {
        return stage == Stage.OPEN && commitIndex >= index;
    }

    /** Takes what the log up to the boundary adds up to. */
    void reached(final long clientIndex, final long trimmed, final int agreedLevel) {
        stage = Stage.DUE;
        lastClientIndex = clientIndex;
        trimmedBefore = trimmed;
        level = agreedLevel;
    }

    boolean isDue() {
        return stage == Stage.DUE;
    }

    /** Whether the file can never be the first one of a log. */
    boolean isUnusable() {
        return stage == Stage.NEVER;
    }

    /** The record is written, or can't be any more. */
    void written() {
        stage = Stage.WRITTEN;
    }

    /** Whether a record says the same as this, which is {@linkplain #isDue() known}. */
    boolean isSaidBy(final FileStateRecord record) {
        return record.lastClientIndex() == lastClientIndex
                && record.trimmedBefore() == trimmedBefore
                && record.level() == level;
    }

    /** Whether a record is of this boundary. */
    boolean isOf(final FileStateRecord record) {
        return stage != Stage.NEVER
                && record.index() == index
                && record.term() == term
                && record.timestampMs() == timestampMs;
    }

    long index() {
        return index;
    }

    long term() {
        return term;
    }

    long timestampMs() {
        return timestampMs;
    }

    long lastClientIndex() {
        return lastClientIndex;
    }

    long trimmedBefore() {
        return trimmedBefore;
    }

    int level() {
        return level;
    }
}
