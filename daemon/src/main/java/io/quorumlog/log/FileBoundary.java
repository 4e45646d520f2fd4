package io.quorumlog.log;

import io.quorumlog.codec.record.Level;
import io.quorumlog.state.FileStateRecord;
import io.quorumlog.state.SnapshotWriter;
import io.quorumlog.state.StateMachine;

/**
 * The place at which the newest file begins, and what the log before it adds up to once all of that is committed: the
 * content of the file's {@code FILE_STATE}. One thread.
 */
public final class FileBoundary {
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

    private final SnapshotWriter snapshot = new SnapshotWriter();

    private Stage stage = Stage.NEVER;
    private long index;
    private long term;
    private long timestampMs;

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

    /** Takes the snapshot. The state machine has committed exactly the entries up to the boundary. */
    void reached(final long lastClientIndex, final StateMachine machine) {
        stage = Stage.DUE;
        snapshot.begin(lastClientIndex);
        machine.writeSnapshot(snapshot);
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

    /** Whether a record is of this boundary. */
    public boolean isOf(final FileStateRecord record) {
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

    /** Valid once the boundary has been reached. */
    public SnapshotWriter snapshot() {
        return snapshot;
    }
}
