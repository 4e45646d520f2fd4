package io.quorumlog.log.format;

import io.quorumlog.raft.Membership;

/**
 * Thrown when stored records are damaged, or cannot be read while the log is in use. The message names the file, offset
 * and index where known. The node then stops or repairs itself.
 */
public final class DamagedLogException extends StorageException {
    private static final long serialVersionUID = 1L;

    private final long position;
    private final long lastIntactIndex;
    private transient Membership members;

    /**
     * Reports damage found while the log is in use.
     *
     * @param message one line with the file, the offset and, if known, the index
     */
    public DamagedLogException(final String message) {
        this(message, RecordStream.NONE, 0);
    }

    /**
     * Reports a read failure while the log is in use.
     *
     * @param message one line with the file and the reason
     */
    public DamagedLogException(final String message, final Exception cause) {
        super(message, cause);
        position = RecordStream.NONE;
        lastIntactIndex = 0;
    }

    /**
     * Reports damage found by recovery.
     *
     * @param position where the damage starts; all earlier records are intact and consistent
     * @param lastIntactIndex the last entry before the damage, or 0 if there is none
     */
    public DamagedLogException(final String message, final long position, final long lastIntactIndex) {
        super(message);
        this.position = position;
        this.lastIntactIndex = lastIntactIndex;
    }

    /** The position where the damage starts, or {@link RecordStream#NONE} if unknown. */
    public long position() {
        return position;
    }

    /** Whether the log is valid if it is cut off at the damage, and still has its first entry. */
    public boolean hasIntactStart() {
        return position != RecordStream.NONE && lastIntactIndex > 0;
    }

    /** Notes the newest membership of the damaged log, on which the advice to the operator depends. */
    public DamagedLogException withMembers(final Membership newest) {
        members = newest;
        return this;
    }

    /** The newest membership of the damaged log, or null if unknown. */
    public Membership members() {
        return members;
    }

    /** Index of the last entry before the damage, or 0 if there is none. */
    public long lastIntactIndex() {
        return lastIntactIndex;
    }
}
