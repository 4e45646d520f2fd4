package io.quorumlog.log;

import io.quorumlog.log.format.RecordStream;
import org.jspecify.annotations.NullMarked;

/** Tells which files of a {@link ReplicaLog} a trim would free, closes files so that it can, and deletes the trimmed ones. */
@NullMarked
public final class LogTrimming {
    /** Number of files at the start of the log whose entries a follower can be expected to fetch soon. */
    private static final int NEAR_FILES = 4;

    private final ReplicaLog log;
    private final RecordStream stream;
    private final LogState state;
    private final RecordWriter writer;
    private final RollPolicy rolls;

    /** Files before this one have been deleted or are scheduled for deletion. */
    private int oldestOnDisk;

    // The release whose flush is awaited: the index of its entry, and how far it releases the log.
    private long awaitedIndex;
    private long awaitedBefore;
    private long durableBefore;

    LogTrimming(
            final ReplicaLog log,
            final RecordStream stream,
            final LogState state,
            final RecordWriter writer,
            final RollPolicy rolls) {
        this.log = log;
        this.stream = stream;
        this.state = state;
        this.writer = writer;
        this.rolls = rolls;
        oldestOnDisk = state.files().oldest();
    }

    /** Starts a new file if the current one holds this committed index. */
    public void closeFileOf(final long index) {
        if (index >= state.entries().newestFirstIndex() && index <= state.commitIndex()) {
            writer.rollEarly();
        }
    }

    /**
     * Limits the time between the first and the last client entry or message of a file.
     *
     * @param spanMs {@link Long#MAX_VALUE} for no limit
     * @param expiredBeforeMs entries older than this never start a new file, because they are about to be trimmed
     */
    public void limitFileSpan(final long spanMs, final long expiredBeforeMs) {
        rolls.limitSpan(spanMs, expiredBeforeMs);
    }

    /** Rolls if the current file can never be the log's first file, so that existing files can be deleted sooner. */
    public void rollIfUnusable() {
        if (rolls.isCurrentFileUnusable()
                && log.newestFile() > state.files().oldest()
                && state.commitIndex() >= state.entries().newestFirstIndex()) {
            writer.rollEarly();
        }
    }

    /** Whether a {@code TRIM} to this index would start a new file, because the current one holds only trimmed data. */
    public boolean needsNewFile(final long firstIndex) {
        return rolls.needsNewFile(firstIndex);
    }

    /**
     * Releases the oldest fully trimmed files, once the trim is durable enough for recovery to see it. The table's last
     * checkpoint is always retained, so that every member that can be elected can load the table.
     *
     * @param neededIndex entries from this index on are still needed
     * @return whether any file was released for deletion
     */
    public boolean dropTrimmed(final long neededIndex) {
        final LogFiles files = state.files();
        final long first = Math.min(durablyReleasedBefore(), neededIndex);
        int kept = files.oldest();
        for (int file = kept + 1; file <= files.newest() && state.entries().firstIndex(file) <= first; file++) {
            if (hasDurableSnapshot(file)) {
                kept = file;
            }
        }
        if (kept > files.oldest()) {
            state.dropBefore(kept);
        }
        if (files.oldest() > oldestOnDisk && hasDurableSnapshot(files.oldest())) {
            oldestOnDisk = files.oldest();
            stream.deleteBefore(oldestOnDisk);
            return true;
        }
        return false;
    }

    /** The index below which a recovery would see the log as released. If trims are frequent, only an older one is durable. */
    private long durablyReleasedBefore() {
        if (awaitedIndex <= writer.flushedWatermark()) {
            durableBefore = awaitedBefore;
            awaitedIndex = state.releaseIndex();
            awaitedBefore = state.releasedBefore();
        }
        return state.releaseIndex() <= writer.flushedWatermark()
                ? state.releasedBefore()
                : Math.min(durableBefore, state.releasedBefore());
    }

    /** Whether any file is fully trimmed, or is due for deletion for another reason. */
    public boolean hasTrimmedFile() {
        final LogFiles files = state.files();
        return files.oldest() > oldestOnDisk
                || (files.newest() > files.oldest()
                        && state.entries().firstIndex(files.oldest() + 1)
                                <= state.trimmedBefore().value());
    }

    /**
     * Like {@link #hasTrimmedFile()}, but ignores files that can be deleted only together with an untrimmed file, and those
     * from the oldest live message on.
     */
    public boolean hasFileToDelete() {
        return hasFileBefore(Math.min(state.trimmedBefore().value(), oldestMessageIndex()));
    }

    /** Whether trimmed files stay because of a live message of a stream. */
    public boolean isKeptForStreams() {
        return !hasFileToDelete() && hasFileBefore(state.trimmedBefore().value());
    }

    /** A committed lower bound on the live messages; {@link Long#MAX_VALUE} if the last checkpoint covers them anyway. */
    private long oldestMessageIndex() {
        final long needed = state.neededFrom().value();
        return needed < state.checkpoint().value() ? needed : Long.MAX_VALUE;
    }

    private boolean hasFileBefore(final long index) {
        final LogFiles files = state.files();
        for (int file = files.oldest() + 1;
                file <= files.newest() && state.entries().firstIndex(file) <= index;
                file++) {
            if (files.stateOffset(file) > 0) {
                return true;
            }
        }
        return files.oldest() > oldestOnDisk;
    }

    /** Whether another trim would free nothing now, because a trim entry awaits commit or a file awaits deletion. */
    public boolean isTrimPending() {
        return log.nextFirstIndex() > state.trimmedBefore().value()
                || hasFileBefore(state.trimmedBefore().value());
    }

    /** Whether a deleted client entry is still in a file whose deletion has not started. */
    public boolean hasTrimmedEntries() {
        return state.files().oldest() > oldestOnDisk
                || log.lastClientIndexAtMost(log.plainTrimPoint() - 1) > state.baseIndex();
    }

    /** Whether a deleted client entry would stay on disk even if all released files were deleted. */
    public boolean hasUnreleasedTrimmedEntries() {
        final LogFiles files = state.files();
        int kept = files.newest();
        while (kept > files.oldest()
                && (state.entries().firstIndex(kept) > state.releasedBefore() || files.stateOffset(kept) == 0)) {
            kept--;
        }
        return log.lastClientIndexAtMost(log.plainTrimPoint() - 1)
                >= Math.max(state.baseIndex() + 1, state.entries().firstIndex(kept));
    }

    /** Index of the newest committed entry that trimmed the log, or 0 if unknown. */
    public long trimIndex() {
        return state.trimmedBefore().index();
    }

    /** Whether trimmed entries must be retained until the table has a newer checkpoint. */
    public boolean awaitsCheckpoint() {
        return state.releasedBefore() < state.trimmedBefore().value();
    }

    /** Total size of the closed files that hold this index or later ones. */
    public long closedBytesFrom(final long index) {
        final LogFiles files = state.files();
        long bytes = 0;
        for (int file = files.newest(); file > files.oldest() && state.entries().firstIndex(file) > index; file--) {
            bytes += files.bytes(file - 1);
        }
        return bytes;
    }

    /** The first index of the file after the one that holds this index, or of the newest file if that holds it. */
    public long endOfClosedFile(final long index) {
        int file = log.newestFile();
        while (file > state.files().oldest() && state.entries().firstIndex(file - 1) > index) {
            file--;
        }
        return state.entries().firstIndex(file);
    }

    /**
     * Closes the file that holds a committed index, and returns the index to which the log must be trimmed so that this file can be
     * deleted. Returns 0 if no later file can be the log's first one yet.
     */
    public long closeForDeletion(final long index) {
        final LogFiles files = state.files();
        for (int file = files.oldest(); file <= files.newest(); file++) {
            if (state.entries().firstIndex(file) > index && (file == files.oldest() || files.stateOffset(file) > 0)) {
                return state.entries().firstIndex(file);
            }
        }
        closeFileOf(index);
        rollIfUnusable();
        return 0;
    }

    /** Whether files that the log no longer has are waiting for their deletion to start. */
    public boolean isDeletionDue() {
        return state.files().oldest() > oldestOnDisk;
    }

    /** Whether an entry is in the oldest file or one of the next three. */
    public boolean isNearStart(final long index) {
        final LogFiles files = state.files();
        final int endFile = files.oldest() + NEAR_FILES;
        return index > state.baseIndex()
                && (endFile > files.newest() || index < state.entries().firstIndex(endFile));
    }

    /**
     * Returns the first index of the oldest file such that it and all later files fit in {@code bytes}. The two newest
     * files are always retained.
     */
    public long firstIndexWithin(final long bytes) {
        final LogFiles files = state.files();
        // After a snapshot, the stream counts the replaced files until their deletion starts.
        long left = isDeletionDue() ? log.offsets().end() - log.offsets().start() : stream.bytes();
        int file = files.oldest();
        while (left > bytes && file + 2 <= files.newest()) {
            left -= files.bytes(file++);
        }
        return state.entries().firstIndex(file);
    }

    /**
     * Returns the index to trim to so that {@code count} more files can be deleted. More files are freed if the next
     * file cannot be the log's first file, and fewer if no later file can. The two newest files are retained.
     *
     * @param isUrgent retain only the newest file if no other file can be the log's first file
     */
    public long trimIndexToFree(final int count, final boolean isUrgent) {
        final LogFiles files = state.files();
        final int first = firstUntrimmedFile();
        int begin = first;
        for (int file = first + 1; file < files.newest() && begin - first < count; file++) {
            if (files.stateOffset(file) > 0) {
                begin = file;
            }
        }
        final boolean isStuck = begin == first
                && files.newest() - files.oldest() >= 2
                && (first == files.oldest() || files.stateOffset(first) == 0);
        return state.entries()
                .firstIndex(isUrgent && isStuck && files.stateOffset(files.newest()) > 0 ? files.newest() : begin);
    }

    /** The file that holds the first untrimmed entry. */
    private int firstUntrimmedFile() {
        final LogFiles files = state.files();
        int file = files.oldest();
        while (file < files.newest() && state.entries().firstIndex(file + 1) <= log.nextFirstIndex()) {
            file++;
        }
        return file;
    }

    /** Whether the file's {@code FILE_STATE} is on disk, so that the log can start with this file. */
    private boolean hasDurableSnapshot(final int file) {
        final int offset = state.files().stateOffset(file);
        return offset > 0 && writer.isFlushed(RecordStream.position(file, offset));
    }
}
