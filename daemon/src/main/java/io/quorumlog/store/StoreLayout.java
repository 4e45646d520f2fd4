package io.quorumlog.store;

import io.quorumlog.codec.record.LogRecord;

/**
 * File sizes, and the amount of disk space that is reserved ahead of writes.
 *
 * <p>A file is one Chronicle block and one {@link WriteBuffer}, so its content does not move in memory while it is the
 * current file. Chronicle extends a file to the length of its mapping: the block plus a quarter, in which the last
 * record may end. Only the reserved part is ever touched or uses disk space.
 */
public final class StoreLayout {
    /** The file that a node locks while it uses the directory. */
    public static final String LOCK_NAME = "LOCK";

    /** The file in which Chronicle keeps its locks and its list of files. */
    public static final String TABLE_NAME = "metadata.cq4t";

    public static final int MIB = 1024 * 1024;

    /** Largest record that can be stored. */
    public static final int MAX_RECORD_BYTES = LogRecord.HEADER_LENGTH + LogRecord.MAX_PAYLOAD_BYTES;

    /** Maximum number of bytes that the log may keep free after a record, for the records that close a file. */
    static final int MAX_RESERVE_BYTES = MIB;

    /**
     * Length at which a file is full. Larger files would slow down startup, which scans the newest files. Smaller files
     * would roll more often, and each roll stalls the event loop for milliseconds.
     */
    public static final int FILE_BYTES = 64 * MIB;

    /**
     * Length of the current file at which the next file is prepared. This is well before the file is full, because the
     * log accepts no entries while the largest message does not fit in the current file and the next file is not ready.
     */
    static final int NEXT_FILE_AT = 40 * MIB;

    /**
     * Length of the block that Chronicle maps. It exceeds {@link #FILE_BYTES} because a node's internal records must
     * fit after a full file's last entry. A quarter of it must hold the largest record, because applications that read
     * the files with Chronicle map that much beyond a block.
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
     * Number of bytes reserved at a time: large enough that reservations are rare, and small enough that an idle node
     * wastes little space and a small disk can be filled.
     *
     * <p>The next step is reserved when three quarters of a step remain. The log stops accepting entries when there is
     * no room for the largest record plus the records that close a file, which is at most half a step. That leaves the
     * flush thread a quarter of a step in which to reserve more.
     *
     * @param maxRecordBytes the largest record that this node appends, header included
     * @param logBytes total size of the log's files
     * @param diskBytes size of the file system
     */
    static long stepBytes(final long maxRecordBytes, final long logBytes, final long diskBytes) {
        final long wanted = Math.min(MAX_STEP_BYTES, Math.max(MIN_STEP_BYTES, logBytes / LOG_SHARE));
        final long affordable = Math.min(wanted, diskBytes / DISK_SHARE);
        final long step = Math.max(affordable, 2 * (maxRecordBytes + MAX_RESERVE_BYTES));
        return (step + STEP_ALIGNMENT - 1) / STEP_ALIGNMENT * STEP_ALIGNMENT;
    }
}
