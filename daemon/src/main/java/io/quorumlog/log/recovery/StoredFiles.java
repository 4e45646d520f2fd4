package io.quorumlog.log.recovery;

import org.agrona.DirectBuffer;

/**
 * The files of a log, as {@link Recovery} reads them. A stopped log is read before anything else trusts or changes its
 * files. Of a log in use, only files that no longer change are read ({@link Recovery#verify}). Reading errors are
 * {@link StorageException}s.
 */
public interface StoredFiles {
    /** Name of the file that holds {@link #flushedBefore()}, for messages. */
    String NOTE_NAME = "FLUSHED";

    /** The files' numbers, ascending. */
    int[] numbers();

    /** A file's name, for messages. */
    String name(int file);

    /**
     * Whether a file begins with bytes that neither the store writes nor a crash leaves. Such a file is another
     * program's, or destroyed.
     */
    boolean isForeign(int file);

    /**
     * The position that is noted beside the files ({@link RecordStream#noteFlushed}): all records before it had been
     * flushed. It may lag behind what was flushed, but is never ahead of it. 0 if nothing is noted.
     */
    long flushedBefore();

    /** Begins to read a file from its first record. */
    Scan scan(int file);

    /** Begins to read a file at an offset, which is counted as in a position. Any bytes may stand there. */
    Scan scan(int file, long offset);

    /** One pass over a file. */
    interface Scan extends AutoCloseable {
        /**
         * Moves on, and says what comes next: a record whose length fits (its checksum has not been checked), the clean
         * end of what was written (only zeros follow, or the file's end mark), or bytes that are neither.
         */
        Found next();

        /**
         * Looks behind {@code offset} for the next place where a record could begin, and tries each aligned offset. It
         * is called after {@link Found#BROKEN}, or after a record whose checksum is wrong. Returns {@link Found#RECORD}
         * or {@link Found#END}.
         */
        Found resync(long offset);

        /**
         * Offset in the file, counted as in a position, of what was found last. At the end it is where the next record
         * would begin. If a {@link #resync} came to the end, that is behind the last byte that is not zero.
         */
        long offset();

        /** The record found; valid until the scan moves. */
        DirectBuffer record();

        @Override
        void close();
    }

    /** What stands at a place in a file. */
    enum Found {
        RECORD,
        END,
        BROKEN
    }
}
