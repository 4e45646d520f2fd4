package io.quorumlog.log.recovery;

import org.agrona.DirectBuffer;

/**
 * The files of a log, as {@link Recovery} reads them. An offline log is read before anything else trusts or changes its
 * files. While a log is in use, only files that no longer change are read ({@link Recovery#verify}). Read errors throw
 * {@code StorageException}.
 */
public interface StoredFiles {
    /** Name of the flush marker file, which holds {@link #flushedBefore()}, for messages. */
    String FLUSH_MARKER_NAME = "FLUSHED";

    int NO_FILE = -1;

    /** The files' numbers, ascending. */
    int[] numbers();

    /** A file's name, for messages. */
    String name(int file);

    /**
     * Whether a file starts with bytes that neither the store nor a crash can produce. Such a file belongs to another
     * application or has been destroyed.
     */
    boolean isForeign(int file);

    /**
     * The position in the flush marker ({@code RecordStream.noteFlushed}), or 0 if there is none. All records before it
     * were flushed. It may lag behind the real flush position, but is never ahead of it.
     */
    long flushedBefore();

    /** A file with which the log may start although it lacks the entry that trimmed the earlier ones, or {@link #NO_FILE}. */
    default int assumedStart() {
        return NO_FILE;
    }

    /** Starts a scan at a file's first record. */
    Scan scan(int file);

    /** Starts a scan at an offset, counted as in a position. The offset need not be the start of a record. */
    Scan scan(int file, long offset);

    /** One pass over a file. */
    interface Scan extends AutoCloseable {
        /**
         * Advances and reports what follows: a record with a valid length (its checksum is not verified), the clean end
         * of the data (only zeros or the file's end marker follow), or bytes that are neither.
         */
        Found next();

        /**
         * Tries each aligned offset after {@code offset} to find the next possible record. Called after
         * {@link Found#BROKEN} or a checksum mismatch. Returns {@link Found#RECORD} or {@link Found#END}.
         */
        Found resync(long offset);

        /**
         * File offset of the last result, counted as in a position. At the end of the data, this is where the next
         * record would start; if {@link #resync} reached the end, it is after the last non-zero byte.
         */
        long offset();

        /** The current record, valid until the scan advances. */
        DirectBuffer record();

        @Override
        void close();
    }

    /** What a scan found at an offset. */
    enum Found {
        RECORD,
        END,
        BROKEN
    }
}
