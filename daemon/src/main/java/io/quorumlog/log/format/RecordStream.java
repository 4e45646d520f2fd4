package io.quorumlog.log.format;

import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The log's view of the disk: an append-only stream of records that spans several files. A position is the start of a
 * record, encoded as {@code file << 32 | offset}, and increases along the stream. Implementations interpret only a
 * record's length field.
 *
 * <p>Single-threaded. An append is visible to reads immediately, and survives a crash once a flush that started after
 * it has completed. Every failure throws {@link StorageException}, which stops the node.
 */
public interface RecordStream {
    /** No position. */
    long NONE = -1;

    /** The file number of a position. */
    static int file(final long position) {
        return (int) (position >>> 32);
    }

    /** The offset of a position within its file. */
    static long offset(final long position) {
        return position & 0xFFFF_FFFFL;
    }

    static long position(final int file, final long offset) {
        return (long) file << 32 | offset;
    }

    /**
     * Appends a record given in two parts, copying each once. Its sequence number is the new {@link #lastSeq()}.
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

    /** Sequence number of the last record appended since startup, or 0 if there is none. */
    long lastSeq();

    /**
     * Whether a record of {@code recordLength} bytes, followed by one of {@code reserve} bytes, fits in the current
     * file.
     */
    boolean fits(int recordLength, int reserve);

    /**
     * Whether disk space is reserved for the largest record and for closing the file. While this is false, the log
     * accepts no entries, because an append would block. It eventually becomes true, or the node stops.
     */
    boolean isSpaceReserved();

    /**
     * Whether the next file is prepared, so that {@link #roll} will not block. While this is false and the current file
     * is full, the log accepts no entries and their senders hold them. It eventually becomes true, or the node stops.
     */
    boolean isNextFileReady();

    /**
     * Tries to make the next file {@linkplain #isNextFileReady() ready} now, to roll before the current one is full.
     */
    default boolean prepareNextFile() {
        return isNextFileReady();
    }

    /** Same as {@code DiskSpace.isUsingReserve()}. While this is true, a leader accepts no appends. */
    default boolean isUsingReserve() {
        return false;
    }

    /** See {@code ReserveFloors.allows}. */
    default boolean reserveAllows(final byte kind, final int batchBytes) {
        return true;
    }

    /** Starts the next file. The caller writes the old file's last record before, and the new file's header after. */
    void roll();

    /** Number of the file being appended to. */
    int currentFile();

    /**
     * Wraps {@code view} around the whole record at a position.
     *
     * @param view valid until the next call to {@link #wrap}, {@link #next} or {@link #append}
     * @throws DamagedLogException if there is no valid length field at that position
     */
    void wrap(long position, UnsafeBuffer view);

    /** Like {@link #wrap}, but guarantees only the header. For scans that skip payloads. */
    void wrapHeader(long position, UnsafeBuffer view);

    /**
     * Like {@link #wrap}, for a few bytes of a large record.
     *
     * @param offset in the record; the part must end within it
     */
    default void wrapPart(final long position, final int offset, final int length, final UnsafeBuffer view) {
        wrap(position, view);
        view.wrap(view, offset, length);
    }

    /** Called once. By default, no read needs the disk. */
    default DiskReads reads() {
        return new DiskReads();
    }

    /** Takes over what other threads have read. */
    default void collectReads() {}

    /** Number of reads since startup that took a system call or another thread. */
    default long diskReads() {
        return 0;
    }

    /** Position of the next record in the same file, or {@link #NONE} if there is none yet. */
    long next(long position, int recordLength);

    /**
     * Reports that everything before this position is on disk. The position never decreases. It is written to the flush
     * marker shortly afterwards, for {@code StoredFiles.flushedBefore()}.
     */
    void noteFlushed(long position);

    /** Reports that the record just appended at this position is a hard state. Used for copy detection. */
    default void noteHardState(final long position) {}

    /**
     * Reports that the files before this one are no longer read. They are deleted eventually, oldest first, and any of
     * them may reappear after a crash.
     */
    void deleteBefore(int file);

    /** Total size of the files, excluding space preallocated after the end of the log. */
    long bytes();

    /** A file's name, for messages. */
    String fileName(int file);
}
