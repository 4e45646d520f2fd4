package io.quorumlog.node.notice;

import io.quorumlog.net.io.LogRateLimiter;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs that a member can't catch up because an entry that it needs exceeds {@code max-entry-bytes}. The error is logged
 * immediately, then repeated at a limited rate.
 */
public final class EntrySizeLogger {
    private static final Logger LOG = LoggerFactory.getLogger(EntrySizeLogger.class);

    private final LogRateLimiter tooLarge = new LogRateLimiter(1, TimeUnit.SECONDS.toNanos(30));
    private final int maxEntryBytes;

    public EntrySizeLogger(final int maxEntryBytes) {
        this.maxEntryBytes = maxEntryBytes;
    }

    public void onEntryTooLarge(final long nowNs, final int member, final long index, final int payloadBytes) {
        if (tooLarge.permits(nowNs)) {
            LOG.error(
                    "member {} needs entry {} of {} bytes, which exceeds max-entry-bytes={}: restore the previous"
                            + " value, at least {}, on all members, and restart them one at a time{}",
                    member,
                    index,
                    payloadBytes,
                    maxEntryBytes,
                    payloadBytes,
                    tooLarge.omitted());
        }
    }
}
