package io.quorumlog.connection;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.format.DiskReads;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** This member's log, as commands read it. A call that needs the disk must be {@linkplain DiskReads#defer deferred}. */
public interface LogView {
    /** The answer while this node lacks what it needs to read carried plain entries. */
    long UNKNOWN = -1;

    /**
     * Index of the first committed entry with at least this timestamp; otherwise the commit index plus one. It is below
     * {@link #firstIndex()} if the time is in the trimmed part of the log.
     */
    long firstIndexAt(long timestampMs);

    /** The index from which the readable plain entries have at least this timestamp; at most the commit index plus one, or {@link #UNKNOWN}. */
    long firstPlainIndexAt(long timestampMs);

    /** The first index that is not trimmed, at least 1. Of the earlier entries, only carried plain ones can be read. */
    long firstIndex();

    /** The first index once all trims in the log are committed. */
    long nextFirstIndex();

    /** The index below which plain entries are deleted, at least 1. */
    long plainTrimPoint();

    /**
     * Tells whether a reader of plain entries would miss one. Returns 0 if not, and otherwise the index from which it can read again, or
     * {@link #UNKNOWN}.
     */
    long endOfGapAt(long index);

    /** The bytes of a carried entry's record, from an offset to the end of their piece. {@link #endOfGapAt} must be 0 for it. */
    DirectBuffer carriedBytes(long index, int offset);

    /** Index of the entry before the first one that this node still has; 0 if it has all. */
    long baseIndex();

    /** Index of the last client entry in this node's log, committed or not; 0 if there is none. */
    long lastClientIndex();

    /** Index of the last client entry at or below an index, even if that entry is trimmed; 0 if there is none. */
    long lastClientIndexAtMost(long index);

    /** Index of the last committed client entry; 0 if there is none. */
    long committedClientIndex();

    long commitIndex();

    DiskReads reads();

    /** Term of the entry at an index from {@link #baseIndex()} to {@link #lastIndex()}. */
    long termAt(long index);

    long lastIndex();

    /**
     * The snapshot of the state before the first entry, valid until the log is used again. It is null while the
     * committed entries still need earlier ones.
     */
    @Nullable
    DirectBuffer snapshot();

    /**
     * Reads the next committed client entry at or after the cursor into {@code view}, verifies its checksum, and moves
     * the cursor past it. If there is none yet, the cursor stops at the first index that may become one. Of a large entry up to
     * {@link #baseIndex()}, the view covers only the start, and {@link #carriedBytes} has the rest.
     *
     * @return false if no such entry is committed, or the cursor is at a {@linkplain #endOfGapAt gap}
     */
    boolean readEntry(EntryCursor cursor, LogRecord view);

    /**
     * Like {@link #readEntry}, but may skip the checksum. A reply is written in pieces, and each piece looks the entry
     * up again, so verifying a large entry each time would take quadratic time. The caller verifies the entry before
     * the first piece and again at the end.
     */
    default boolean rereadEntry(final EntryCursor cursor, final LogRecord view) {
        return readEntry(cursor, view);
    }

    /**
     * Like {@link #readEntry}, but looks at the header only, for counting. {@code view} need not cover the payload; the
     * header's length field tells how long that is.
     */
    boolean skipEntry(EntryCursor cursor, LogRecord view);

    /**
     * Moves the cursor to the next committed client entry or message, or else past the commit index.
     *
     * @return false if it has stopped earlier, after a bounded number of other entries
     */
    boolean passInternal(EntryCursor cursor);

    /**
     * Returns the entry at the cursor, which must exist, and moves the cursor past it. The entry is valid until the log
     * is used again.
     *
     * @param isVerified false only for an entry that the caller verifies at another time
     */
    LogRecord nextEntry(EntryCursor cursor, boolean isVerified);
}
