package io.quorumlog.store;

import io.quorumlog.codec.record.LogRecord;

/**
 * Sizes of files, and how much of the disk is reserved ahead of what is written.
 *
 * <p>A file is one block of Chronicle's and one {@linkplain WriteBuffer image} of ours, so nothing in it moves in memory
 * while it is the current file. Chronicle makes a file as long as its mapping: the block and a quarter more, in which
 * the last record may end. Only the reserved part is ever touched and takes room on the disk.
 */
public final class StoreLayout {
    /** The file that a node locks while it uses the directory. */
    public static final String LOCK_NAME = "LOCK";

    public static final int MIB = 1024 * 1024;

    /** Largest record that can be stored. */
    public static final int MAX_RECORD_BYTES = LogRecord.HEADER_LENGTH + LogRecord.MAX_PAYLOAD_BYTES;

    /** Most bytes that the log may ask to keep free behind a record, for the records that close a file. */
    static final int MAX_RESERVE_BYTES = MIB;

    /**
     * Length at which a file is full. It is not larger, because a start scans the newest files. It is not smaller,
     * because each roll holds up the loop for milliseconds.
     */
    public static final int FILE_BYTES = 64 * MIB;

    /**
     * Length of the current file at which the next one is prepared. This is well before the file is full: the log takes
     * no entries while the largest message does not fit the current file and the next one is not ready.
     */
    static final int NEXT_FILE_AT = 40 * MIB;

    /**
     * Length of the block that Chronicle maps. It is larger than {@link #FILE_BYTES}, because a node's own records must
     * fit behind a full file's last entry. A quarter of it holds the largest record, because programs that read the
     * files with Chronicle map that much behind a block.
     */
    static final int BLOCK_BYTES = 128 * MIB;

    private static final long MIN_STEP_BYTES = 8 * MIB;
    private static final long MAX_STEP_BYTES = 16 * MIB;
    private static final int LOG_SHARE = 64;
    private static final int DISK_SHARE = 16;
    private static final long STEP_ALIGNMENT = 64 * 1024;

    static {
        if (BLOCK_BYTES / 4 < MAX_RECORD_BYTES || FILE_BYTES < 2 * (MAX_RECORD_BYTES + MAX_RESERVE_BYTES)) {
            throw new AssertionError("a file must hold its largest record and what closes it");
        }
    }

    private StoreLayout() {}

    /**
     * Number of bytes reserved at a time: large enough to be rare, small enough that an idle node wastes little and
     * that a small disk can be filled.
     *
     * <p>The next step is reserved when three quarters of this one are left. The log takes no entries when there is no
     * room for the largest record and what closes a file, which is at most half a step. So the flush thread has the
     * quarter between the two to reserve more.
     *
     * @param maxRecordBytes the largest record that this node appends, header included
     * @param logBytes what the log's files take
     * @param diskBytes size of the file system
     */
    static long stepBytes(final long maxRecordBytes, final long logBytes, final long diskBytes) {
        final long wanted = Math.min(MAX_STEP_BYTES, Math.max(MIN_STEP_BYTES, logBytes / LOG_SHARE));
        final long affordable = Math.min(wanted, diskBytes / DISK_SHARE);
        final long step = Math.max(affordable, 2 * (maxRecordBytes + MAX_RESERVE_BYTES));
        return (step + STEP_ALIGNMENT - 1) / STEP_ALIGNMENT * STEP_ALIGNMENT;
    }
}
