package io.quorumlog.session;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.connection.ReplySlots;
import io.quorumlog.request.RequestLimits;

/**
 * The node's settings that concern sessions.
 *
 * @param maxEntryBytes largest payload, 0 to {@link LogRecord#MAX_PAYLOAD_BYTES}
 * @param maxPendingReplies most requests of one session in flight, a power of two; its connection is not read any
 *     further when there are as many
 * @param transferTimeoutNs how long TRANSFER waits to know what came of it, nanoseconds
 */
public record SessionSettings(int maxEntryBytes, int maxPendingReplies, long transferTimeoutNs, RequestLimits limits) {
    /**
     * Some tens of milliseconds of the fastest pipeline. A request takes 20 bytes, so that a session costs at most 1.3
     * MiB of slots. {@link ReplySlots} bounds what all sessions may cost.
     */
    public static final int DEFAULT_MAX_PENDING_REPLIES = 64 * 1024;

    public SessionSettings {
        if (maxEntryBytes < 0 || maxEntryBytes > LogRecord.MAX_PAYLOAD_BYTES) {
            throw new IllegalArgumentException("maxEntryBytes=" + maxEntryBytes);
        }
        if (Integer.bitCount(maxPendingReplies) != 1 || maxPendingReplies < 1) {
            throw new IllegalArgumentException("maxPendingReplies=" + maxPendingReplies + ": must be a power of two");
        }
        if (transferTimeoutNs <= 0) {
            throw new IllegalArgumentException("transferTimeoutNs=" + transferTimeoutNs);
        }
    }

    /** With {@link #DEFAULT_MAX_PENDING_REPLIES}. */
    public SessionSettings(final int maxEntryBytes, final long transferTimeoutNs) {
        this(maxEntryBytes, DEFAULT_MAX_PENDING_REPLIES, transferTimeoutNs, RequestLimits.SMALL);
    }
}
