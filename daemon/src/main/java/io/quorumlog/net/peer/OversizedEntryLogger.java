package io.quorumlog.net.peer;

import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.net.io.LogRateLimiter;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs that a member cannot accept an entry because its {@code max-entry-bytes} is smaller than the sender's. The
 * sender keeps retrying, so the first occurrence is logged immediately and later ones are rate-limited.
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

    /** Called after sending a single-entry frame that the peer will refuse. */
    void onSent(final long nowNs, final int frameBytes, final int theirMaxEntryBytes) {
        if (lines.permits(nowNs)) {
            LOG.error(
                    "member {} can't accept an entry of {} bytes and is falling behind: it has max-entry-bytes={},"
                            + " but this member has {}. Set the same value on all members and restart member {}{}",
                    peer,
                    payloadBytes(frameBytes),
                    theirMaxEntryBytes,
                    maxEntryBytes,
                    peer,
                    lines.omitted());
        }
    }

    void onRefused(final long nowNs, final int frameBytes, final int theirMaxEntryBytes) {
        if (lines.permits(nowNs)) {
            LOG.error(
                    "this member can't accept an entry of {} bytes from member {} and is falling behind: it has"
                            + " max-entry-bytes={}, but member {} has {}. Set the same value on all members and restart"
                            + " this member{}",
                    payloadBytes(frameBytes),
                    peer,
                    maxEntryBytes,
                    peer,
                    theirMaxEntryBytes,
                    lines.omitted());
        }
    }

    /** Only an entry that is larger than a full batch makes a frame too large, and such an entry is sent alone. */
    private static int payloadBytes(final int frameBytes) {
        return frameBytes - AppendEntries.LENGTH - LogRecord.HEADER_LENGTH;
    }
}
