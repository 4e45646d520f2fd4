package io.quorumlog.log.format;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * An append-only stream of records over files, as the log sees the disk. A position is where a record begins:
 * {@code file << 32 | offset}; positions rise along the stream. An implementation knows only the length field of a
 * record.
 *
 * <p>One thread. An append is visible to reads at once and survives a crash once a flush that began after it has ended.
 * Every failure is a {@link StorageException}, which stops the node.
 */
public interface RecordStream {
    /** No position. */
    long NONE = -1;

    /** The file that a position lies in. */
    static int file(final long position) {
        return (int) (position >>> 32);
    }

    /** Where in its file a position is. */
    static long offset(final long position) {
        return position & 0xFFFF_FFFFL;
    }

    static long position(final int file, final long offset) {
        return (long) file << 32 | offset;
    }

    /**
     * Appends a record in two pieces, copying each once; its number is the new {@link #lastSeq()}.
     *
     * @return position of the record
     */
    long append(
            DirectBuffer header,
            int headerOffset,
            int headerLength,
            DirectBuffer payload,
            int payloadOffset,
            int payloadLength);

    /** Number of the last record appended since the start; 0 before the first. */
    long lastSeq();

    /**
     * Whether a record of {@code recordLength} bytes, and one of {@code reserve} bytes behind it, still fit the current
     * file.
     */
    boolean fits(int recordLength, int reserve);

    /**
     * Whether room on the disk has been reserved for the largest record and what closes a file. While it is false, the
     * log takes no entries, because an append would wait for the disk. It becomes true by itself, or the node stops.
     */
    boolean isSpaceReserved();

    /**
     * Whether {@link #roll} can go on at once: the next file has been prepared. While it is false and the current file
     * is full, the log takes no entries, and their senders keep them. It becomes true by itself, or the node stops.
     */
    boolean isNextFileReady();

    /** Tries to make the next file {@linkplain #isNextFileReady() ready} now, for a roll before this one is full. */
    default boolean prepareNextFile() {
        return isNextFileReady();
    }

    /** As {@link DiskSpace#isUsingReserve()}. A leader then accepts no appends. */
    default boolean isUsingReserve() {
        return false;
    }

    /** Whether so much of the reserve is used that no client entry may be written. */
    default boolean isReserveLow() {
        return false;
    }

    /** Begins the next file; the caller has written the current one's last record and writes the new one's first. */
    void roll();

    /** Number of the file that is appended to. */
    int currentFile();

    /**
     * Wraps {@code view} over the whole record at a position.
     *
     * @param view valid until the next call of {@link #wrap}, {@link #next} or {@link #append}
     * @throws DamagedLogException if no valid length field stands there
     */
    void wrap(long position, UnsafeBuffer view);

    /** Like {@link #wrap}, but only the header is sure to be there: for walks that pass over payloads. */
    void wrapHeader(long position, UnsafeBuffer view);

    /** Position of the next record in the same file; {@link #NONE} while there is none. */
    long next(long position, int recordLength);

    /**
     * Says that everything before this position is on the disk. It is noted beside the files a little later, for
     * {@link StoredFiles#flushedBefore()}. The position never falls.
     */
    void noteFlushed(long position);

    /** Says that the record just appended, at this position, is a hard state. Copy detection refers to it. */
    default void noteHardState(final long position) {}

    /**
     * Says that nobody reads the files before this one any more. They are deleted when it suits, oldest first, and a
     * crash may bring any of them back.
     */
    void deleteBefore(int file);

    /** Bytes that the files take, without what is only reserved ahead of the log's end. */
    long bytes();

    /** A file's name, for messages. */
    String fileName(int file);
}
