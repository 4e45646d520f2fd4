package io.quorumlog.client;

import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Decides how long a candidate must wait before it may take the lease. The holder's lease counts from when this process has seen its
 * last message, on the local monotonic clock, so no wall clock matters. One thread uses it.
 */
@NullMarked
final class LeaseExpiry {
    private final ElectionStreams.Candidate self;
    private @Nullable StreamId seen;
    private long seenNs;
    private long waitMs;

    LeaseExpiry(final ElectionStreams.Candidate self) {
        this.self = self;
    }

    /** Returns the remaining wait in milliseconds. {@code nowNs} must be from after the status has arrived. */
    long remainingMs(final ElectionStreams.Status status, final long nowNs) {
        if (!status.last().equals(seen)) {
            waitMs = waitAfter(status);
            seen = status.last();
            seenNs = nowNs;
        }
        return Math.max(0, waitMs - TimeUnit.NANOSECONDS.toMillis(nowNs - seenNs));
    }

    private long waitAfter(final ElectionStreams.Status status) {
        final ElectionStreams.Candidate holder = status.holder();
        if (holder != null) {
            // This candidate competes only while its own work is not running.
            return holder.instance().equals(self.instance()) ? 0 : holder.leaseMs();
        }
        final boolean isNew = seen == null && status.last().equals(StreamId.NONE);
        // Otherwise the messages have disappeared, and their holder may not have noticed yet.
        return isNew ? 0 : Math.max(waitMs, self.leaseMs());
    }
}
