package io.quorumlog.log;

import io.quorumlog.log.format.RecordStream;

/**
 * The result of recovery: the state that the records add up to, for one {@link ReplicaLog} to continue, and the
 * position where they {@linkplain #end() end}.
 *
 * <p>The owner of the files removes what lies behind that end <em>before</em> the log continues. It first deletes the
 * files of which nothing is kept, newest first, so that a crash meanwhile leaves no gap. Then it cuts the end of the
 * newest file that is kept. Then it flushes what was kept, from the file of {@link #flushedBefore()} on.
 */
public final class RecoveredLog {
    /** No file. */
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
    private final boolean areIndexesRight;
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
        this.areIndexesRight = areIndexesRight;
        this.report = report;
    }

    /**
     * The file with which the log begins. Those before it are to be deleted: their entries are trimmed, or the log has
     * begun anew. {@link #NO_FILE} in a new log.
     */
    public int oldestFile() {
        return oldestFile;
    }

    /**
     * The newest file that keeps records: appending goes on in it, or in the next one; {@link #NO_FILE} in a new log.
     */
    public int newestFile() {
        return newestFile;
    }

    /** The file whose end is to be cut off; {@link #NO_FILE} if none. It is the {@link #newestFile()}. */
    public int cutFile() {
        return cutFile;
    }

    /** Offset, counted as in a position, at which {@link #cutFile()} is to be cut. */
    public long cutOffset() {
        return cutOffset;
    }

    /** Files of which nothing is kept, in the order in which to delete them: newest first. A copy. */
    public int[] filesToDelete() {
        return filesToDelete.clone();
    }

    /** Whether anything must be cut or deleted. */
    public boolean needsRepair() {
        return cutFile != NO_FILE || filesToDelete.length > 0;
    }

    /**
     * The position from which on everything must be cut or deleted. Only for a log that
     * {@linkplain #needsRepair() needs repair}.
     */
    public long keptEnd() {
        return cutFile != NO_FILE
                ? RecordStream.position(cutFile, cutOffset)
                : RecordStream.position(filesToDelete[filesToDelete.length - 1], 0);
    }

    /**
     * The position before which everything is known to have been flushed. Records behind it may be in the page cache
     * only. At most {@link #end()}.
     */
    public long flushedBefore() {
        return Math.min(flushedBefore, end);
    }

    /** Whether each index in the files that were read is that of the file's entries, so that a start may trust it. */
    public boolean areIndexesRight() {
        return areIndexesRight;
    }

    public RecoveryReport report() {
        return report;
    }

    /** Whether no record was found: a new node, or one whose disk was wiped. */
    public boolean isEmpty() {
        return newestFile == NO_FILE;
    }

    /**
     * Marks the log as one that lost entries, because its damaged end has been set aside. The member may have
     * acknowledged those entries, and voted since. So it is blank, votes for nobody, and writes that down before
     * anything else ({@link ReplicaLog}).
     */
    public RecoveredLog withLostEntries() {
        state.loseEntries();
        return this;
    }

    /**
     * Marks the log as that of an older copy of the member's directory. What the member has promised since is not in
     * it. So the member is blank, as if its disk had been wiped, and writes that down before anything else
     * ({@link ReplicaLog}). A copy of a log that was blank already stays blank for the old reason.
     */
    public RecoveredLog asCopy() {
        if (!state.isBlank()) {
            state.becomeCopy();
        }
        return this;
    }

    /**
     * Whether entries were lost, and no leader has brought the member up to date since. Must not be called once a log
     * continues from this.
     */
    public boolean hasLostEntries() {
        return state.hasLostEntries();
    }

    /** The committed level of the log. Must not be called once a log continues from this. */
    public int level() {
        return (int) state.level().value();
    }

    /** Hands over the state. Can be called once. */
    public LogState takeState() {
        if (state == null) {
            throw new IllegalStateException("a recovered log is gone on with once");
        }
        final LogState taken = state;
        state = null;
        return taken;
    }

    /** Position of the last record kept; {@link RecordStream#NONE} if there is none. */
    public long lastPosition() {
        return lastPosition;
    }

    /** Where the last record kept ends, as a position; 0 if there is none. */
    public long end() {
        return end;
    }

    /** Whether the last record kept is a {@code FILE_INDEX}, behind which only a new file may begin. */
    public boolean isClosed() {
        return closed;
    }

    /** Whether the last record kept is a mark, and everything before it had been flushed when it was written. */
    boolean isMarked() {
        return marked;
    }
}
