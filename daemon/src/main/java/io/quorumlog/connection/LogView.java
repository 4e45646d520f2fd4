package io.quorumlog.connection;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.format.DiskReads;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.Nullable;

/** This member's log, as commands read it. A call that needs the disk must be {@linkplain DiskReads#defer deferred}. */
public interface LogView {
    /** Index of the first readable, committed entry with at least this timestamp; otherwise the commit index plus one. */
    long firstIndexAt(long timestampMs);

    /** Index of the first entry that readers may have, from 1: all before it are trimmed. */
    long firstIndex();

    /** Index of the entry before the first one that this node still has; 0 if it has all. */
    long baseIndex();

    /** Index of the last client entry in this node's log, committed or not; 0 if there is none. */
    long lastClientIndex();

    /** Index of the last client entry at or below an index, there or trimmed; 0 if there is none. */
    long lastClientIndexAtMost(long index);

    /** Index of the last committed client entry; 0 if there is none. */
    long committedClientIndex();

    long commitIndex();

    DiskReads reads();

    /** Term of the entry at an index from {@link #baseIndex()} to {@link #lastIndex()}. */
    long termAt(long index);

    long lastIndex();

    /** The state before the first entry, until the log is used again. Null while the committed entries still need earlier ones. */
    @Nullable
    DirectBuffer snapshot();

    /**
     * Moves to the next committed client entry at or after the cursor, checks its checksum, and views it. The cursor
     * is then after that entry. If there is none yet, the cursor is before the first index that may become one.
     *
     * @return false if no such entry is committed
     */
    boolean readEntry(EntryCursor cursor, LogRecord view);

    /**
     * Like {@link #readEntry}, but may leave out the check: the reader has read the entry before, and will check it
     * once more at its end. A reply goes out in pieces, and each piece looks the entry up again. To check a large entry
     * each time would take quadratic time.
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
     * Moves the cursor past its entry, which must exist, and returns that until the log is used again.
     *
     * @param isVerified false only for an entry that the caller verifies at another time
     */
    LogRecord nextEntry(EntryCursor cursor, boolean isVerified);
}
