package io.quorumlog.codec.peer;

import io.quorumlog.codec.record.LogRecord;

/**
 * What a connection between members may demand, in bytes. All members of a cluster are to be given the same largest
 * payload.
 *
 * @param maxEntryBytes largest payload of an entry, 1 to {@link LogRecord#MAX_PAYLOAD_BYTES}
 */
public record PeerLimits(int maxEntryBytes) {
    /**
     * Most bytes of entries in one message, unless the first entry or atomic batch is larger. Large enough that a frame's own
     * cost vanishes.
     */
    public static final int MAX_BATCH_BYTES = 256 * 1024;

    /** Maximum bytes of the records of an atomic batch that fits one frame with any settings. */
    public static final int MAX_ATOMIC_BATCH_BYTES = 400 * 1024;

    /** The same for a batch that is sent as {@link BatchPart}s. It must fit one log file. */
    public static final int MAX_LARGE_BATCH_BYTES = 32 * 1024 * 1024;

    /** Room for the table entry that records the writer of a single large entry. */
    public static final int TABLE_ALLOWANCE_BYTES = 256;

    /**
     * Latest term that a frame may name. No cluster holds that many elections, and a member that takes this term can
     * still raise it.
     */
    public static final long MAX_TERM = 1L << 62;

    /** Largest frame that any member's settings allow. */
    static final int LARGEST_FRAME_BYTES = new PeerLimits(LogRecord.MAX_PAYLOAD_BYTES).maxFrameBytes();

    public PeerLimits {
        if (maxEntryBytes < 1 || maxEntryBytes > LogRecord.MAX_PAYLOAD_BYTES) {
            throw new IllegalArgumentException("maxEntryBytes=" + maxEntryBytes);
        }
    }

    /** Largest record of an entry. */
    public int maxRecordBytes() {
        return LogRecord.HEADER_LENGTH + maxEntryBytes;
    }

    /** Largest frame, its length field included: one atomic batch, or one entry that is larger. */
    public int maxFrameBytes() {
        return AppendEntries.LENGTH + Math.max(MAX_ATOMIC_BATCH_BYTES, maxRecordBytes() + TABLE_ALLOWANCE_BYTES);
    }
}
