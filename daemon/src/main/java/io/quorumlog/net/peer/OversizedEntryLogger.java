package io.quorumlog.net.peer;

import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.net.io.LogRateLimiter;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs that a member can't take an entry, because its {@code max-entry-bytes} is smaller than that of the member that
 * sends it. The sender tries again and again: at once there is a line, and then now and then.
 */
final class OversizedEntryLogger {
    private static final Logger LOG = LoggerFactory.getLogger(OversizedEntryLogger.class);

    private final LogRateLimiter lines = new LogRateLimiter(1, TimeUnit.SECONDS.toNanos(30));
    private final int peer;
    private final int maxEntryBytes;

    /** @param maxEntryBytes this member's setting */
    OversizedEntryLogger(final int peer, final int maxEntryBytes) {
        this.peer = peer;
        this.maxEntryBytes = maxEntryBytes;
    }

    /** The peer will refuse this frame, which holds a single entry. */
    void onSent(final long nowNs, final int frameBytes, final int theirMaxEntryBytes) {
        if (lines.permits(nowNs)) {
            LOG.error(
                    "member {} can't take an entry of {} bytes, and falls behind: it has max-entry-bytes={}, this member {}."
                            + " Set the same on all members, and restart member {}{}",
                    peer,
                    payloadBytes(frameBytes),
                    theirMaxEntryBytes,
                    maxEntryBytes,
                    peer,
                    lines.omitted());
        }
    }

    /** @param theirMaxEntryBytes 0 if the peer did not say */
    void onRefused(final long nowNs, final int frameBytes, final int theirMaxEntryBytes) {
        if (lines.permits(nowNs)) {
            LOG.error(
                    "this member can't take an entry of {} bytes from member {}, and falls behind: it has max-entry-bytes={}{}."
                            + " Set the same on all members, and restart this one{}",
                    payloadBytes(frameBytes),
                    peer,
                    maxEntryBytes,
                    theirMaxEntryBytes == 0 ? "" : ", member " + peer + " " + theirMaxEntryBytes,
                    lines.omitted());
        }
    }

    /** Only an entry that is larger than a full batch makes a frame too large, and it travels alone. */
    private static int payloadBytes(final int frameBytes) {
        return frameBytes - AppendEntries.LENGTH - LogRecord.HEADER_LENGTH;
    }
}
