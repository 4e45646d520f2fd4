package io.quorumlog.node.notice;

import io.quorumlog.net.io.LogRateLimiter;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs that a member can't be brought up to date, because {@code max-entry-bytes} is too small for an entry that it
 * lacks: at once, and then now and then.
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
                    "member {} lacks entry {} of {} bytes, and max-entry-bytes={} does not let it through: set it to what it was, at"
                            + " least {}, for all members, and restart them one by one{}",
                    member,
                    index,
                    payloadBytes,
                    maxEntryBytes,
                    payloadBytes,
                    tooLarge.omitted());
        }
    }
}
