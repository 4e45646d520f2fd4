package io.quorumlog.log;

import io.quorumlog.log.format.RecordStream;
import io.quorumlog.raft.Membership;

/**
 * The result of recovery: the replayed state, from which exactly one {@link ReplicaLog} continues, and the position
 * where the records {@linkplain #end() end}.
 *
 * <p>The owner of the files must remove everything after that position <em>before</em> the log continues. It first
 * deletes the files that are discarded entirely, newest first, so that a crash in between leaves no gap. It then
 * truncates the newest remaining file. Finally it flushes the remaining files, starting with the file that contains
 * {@link #flushedBefore()}.
 */
public final class RecoveredLog {
    public static final int NO_FILE = -1;

    private LogState state;
    private final int oldestFile;
    private final int newestFile;
    private final long lastPosition;
    private final long end;
    private final boolean closed;
    private final boolean marked;
    private final int cutFile;
    private final long cutOffset;
    private final int[] filesToDelete;
    private final long flushedBefore;
    private final boolean areIndexesValid;
    private final RecoveryReport report;

    public RecoveredLog(
            final LogState state,
            final long lastPosition,
            final long end,
            final boolean closed,
            final boolean marked,
            final int cutFile,
            final long cutOffset,
            final int[] filesToDelete,
            final long flushedBefore,
            final boolean areIndexesRight,
            final RecoveryReport report) {
        this.state = state;
        oldestFile = state.entries().isEmpty() ? NO_FILE : state.entries().oldestFile();
        newestFile = state.entries().isEmpty() ? NO_FILE : state.entries().newestFile();
        this.lastPosition = lastPosition;
        this.end = end;
        this.closed = closed;
        this.marked = marked;
        this.cutFile = cutFile;
        this.cutOffset = cutOffset;
        this.filesToDelete = filesToDelete;
        this.flushedBefore = flushedBefore;
        this.areIndexesValid = areIndexesRight;
        this.report = report;
    }

    /**
     * The log's first file, or {@link #NO_FILE} for a new log. Earlier files must be deleted, because their entries are
     * trimmed or the log was reset to a snapshot.
     */
    public int oldestFile() {
        return oldestFile;
    }

    /**
     * The newest file that keeps any records, or {@link #NO_FILE} for a new log. Appending continues in this file or
     * the next.
     */
    public int newestFile() {
        return newestFile;
    }

    /** The file to truncate, which is always the {@link #newestFile()}, or {@link #NO_FILE} if there is none. */
    public int cutFile() {
        return cutFile;
    }

    /** The offset at which to truncate {@link #cutFile()}, as in {@link RecordStream#offset}. */
    public long cutOffset() {
        return cutOffset;
    }

    /** Returns a copy of the list of files to discard entirely, in deletion order: newest first. */
    public int[] filesToDelete() {
        return filesToDelete.clone();
    }

    /** Whether any file must be truncated or deleted. */
    public boolean needsRepair() {
        return cutFile != NO_FILE || filesToDelete.length > 0;
    }

    /** The position from which everything must be removed. Valid only if {@link #needsRepair()} is true. */
    public long keptEnd() {
        return cutFile != NO_FILE
                ? RecordStream.position(cutFile, cutOffset)
                : RecordStream.position(filesToDelete[filesToDelete.length - 1], 0);
    }

    /**
     * The position before which everything is known to be flushed; at most {@link #end()}. Later records may exist only
     * in the page cache.
     */
    public long flushedBefore() {
        return Math.min(flushedBefore, end);
    }

    /** Whether every file index that was read matches its file's entries, so that a later startup may trust it. */
    public boolean areIndexesValid() {
        return areIndexesValid;
    }

    public RecoveryReport report() {
        return report;
    }

    /** Whether no record was found, because the node is new or its disk was wiped. */
    public boolean isEmpty() {
        return newestFile == NO_FILE;
    }

    /**
     * Marks the log as having lost entries, because its damaged tail was set aside. The member may have acknowledged
     * those entries and voted since. It therefore becomes blank and grants no votes, and {@link ReplicaLog} persists
     * that before anything else.
     */
    public RecoveredLog withLostEntries() {
        state.loseEntries();
        return this;
    }

    /**
     * Marks the log as coming from a stale copy of the data directory, which lacks the member's later votes and
     * acknowledgements. The member becomes blank, as if its disk had been wiped, and {@link ReplicaLog} persists that
     * before anything else. A log that was already blank stays blank for the original reason.
     */
    public RecoveredLog asCopy() {
        if (!state.isBlank()) {
            state.becomeCopy();
        }
        return this;
    }

    /**
     * Whether entries were lost, and no leader has brought the member up to date since. Must not be called after
     * {@link #takeState()}.
     */
    public boolean hasLostEntries() {
        return state.hasLostEntries();
    }

    /** The committed feature level. Must not be called after {@link #takeState()}. */
    public int level() {
        return (int) state.level().value();
    }

    /** The newest membership, or null if the log is empty. Must not be called after {@link #takeState()}. */
    public Membership membership() {
        return state.membership();
    }

    /** Transfers ownership of the state to the caller. Can be called only once. */
    public LogState takeState() {
        if (state == null) {
            throw new IllegalStateException("the recovered state has already been taken");
        }
        final LogState taken = state;
        state = null;
        return taken;
    }

    /** Position of the last retained record, or {@link RecordStream#NONE} if there is none. */
    public long lastPosition() {
        return lastPosition;
    }

    /** End position of the last retained record, or 0 if there is none. */
    public long end() {
        return end;
    }

    /** Whether the last retained record is a {@code FILE_INDEX}, so that the next record needs a new file. */
    public boolean isClosed() {
        return closed;
    }

    /** Whether the last retained record is a mark that was written when everything before it was flushed. */
    boolean isMarked() {
        return marked;
    }
}
