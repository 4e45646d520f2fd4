package io.quorumlog.log;

import io.quorumlog.codec.record.Level;
import io.quorumlog.state.FileStateRecord;
import io.quorumlog.state.SnapshotWriter;
import io.quorumlog.state.StateMachine;

/**
 * The boundary at which the newest file starts, and a snapshot of the state once all entries before it are committed.
 * Together they form the file's {@code FILE_STATE}. Single-threaded.
 */
public final class FileBoundary {
    private enum Stage {
        /** Some entries before the file are not committed yet. */
        OPEN,
        /** All entries before the file are committed, and the record still has to be written. */
        DUE,
        WRITTEN,
        /**
         * The file can never be the first file of a log: its format has no {@code FILE_STATE}, or it contains an entry
         * that truncated the log before the boundary.
         */
        NEVER
    }

    private final SnapshotWriter snapshot = new SnapshotWriter();

    private Stage stage = Stage.NEVER;
    private long index;
    private long term;
    private long timestampMs;

    /**
     * Starts a new file after the given entry.
     *
     * @param format the file's format; format 1 has no {@code FILE_STATE}
     */
    void begin(final int format, final long lastIndex, final long lastTerm, final long lastTimestampMs) {
        stage = format == Level.FIRST ? Stage.NEVER : Stage.OPEN;
        index = lastIndex;
        term = lastTerm;
        timestampMs = lastTimestampMs;
    }

    /** Called when the log is truncated from the given index on. */
    void onTruncated(final long from) {
        if (from <= index) {
            stage = Stage.NEVER;
        }
    }

    /** Whether this commit index is the first to reach the boundary. */
    boolean isReachedBy(final long commitIndex) {
        return stage == Stage.OPEN && commitIndex >= index;
    }

    /** Takes the snapshot. The state machine must have committed exactly the entries up to the boundary. */
    void reached(final long lastClientIndex, final StateMachine machine) {
        stage = Stage.DUE;
        snapshot.begin(lastClientIndex);
        machine.writeSnapshot(snapshot);
    }

    boolean isDue() {
        return stage == Stage.DUE;
    }

    /** Whether the file can never be the first file of a log. */
    boolean isUnusable() {
        return stage == Stage.NEVER;
    }

    /** Called when the record has been written, or can no longer be written. */
    void written() {
        stage = Stage.WRITTEN;
    }

    /** Whether the record belongs to this boundary. */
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
