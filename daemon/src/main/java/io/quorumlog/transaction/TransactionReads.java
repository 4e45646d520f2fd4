package io.quorumlog.transaction;

import io.quorumlog.connection.CommandContext;
import io.quorumlog.request.Outcome;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.CacheMisses;
import io.quorumlog.stream.index.RequestCache;
import org.jspecify.annotations.Nullable;

/** Loads what a transaction needs from the disk between its attempts, while other clients use the table. */
final class TransactionReads {
    /** Attempts that may miss after its cache is full. They rely on the page cache, which can drop any page. */
    private static final int MAX_UNCACHED_ATTEMPTS = 2;

    // A transaction that holds the table may wait this long for the disk, and so much longer with each wait.
    private static final long FIRST_WAIT_NS = 100_000_000;
    private static final long MEAN_WAIT_NS = 25_000_000;

    private final RequestCache cache;

    private long waitLeftNs = FIRST_WAIT_NS;
    private int uncachedAttempts;

    TransactionReads(final RequestCache cache) {
        this.cache = cache;
    }

    RequestCache cache() {
        return cache;
    }

    /** Records a dry run. If it has spilled nodes to the log, the next attempt cannot load those in advance. */
    void onDryRun(final CacheMisses misses, final boolean hasSpilled) {
        uncachedAttempts += cache.hasOverflowed() || hasSpilled ? 1 : 0;

        if (exceedsMemory()) {
            cache.clear();
        } else {
            cache.setMissing(misses.toArray());
        }
    }

    /** Whether the transaction needs more than stays in memory, so that it can end only by waiting while it holds the table. */
    boolean exceedsMemory() {
        return uncachedAttempts >= MAX_UNCACHED_ATTEMPTS;
    }

    /** Records such a wait. Returns false if the disk is too slow to hold up other clients for it. */
    boolean onWait(final long ns) {
        waitLeftNs = Math.min(10 * FIRST_WAIT_NS, waitLeftNs + MEAN_WAIT_NS) - ns;
        return waitLeftNs > 0;
    }

    /** Returns null when the next attempt can start. */
    @Nullable
    Outcome load(final CommandContext context) {
        final Streams streams = context.streams();
        if (!context.diskWait().run(() -> cache.load(streams.reader(), streams.work()))) {
            return Outcome.AFTER_DISK_READ;
        }
        return cache.isLoaded() ? null : Outcome.YIELD;
    }
}
