package io.quorumlog.command;

import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.CacheMisses;
import io.quorumlog.stream.index.RequestCache;
import org.jspecify.annotations.Nullable;

/** Loads what a transaction needs from the disk between its attempts, while other clients use the table. */
public final class TransactionReads {
    /** An attempt finds only one further level of an index, so several may stop at the same place. */
    private static final int MAX_FUTILE_ATTEMPTS = 16;

    private final RequestCache cache;
    private long furthest;
    private int futileAttempts;

    TransactionReads(final RequestCache cache) {
        this.cache = cache;
    }

    public RequestCache cache() {
        return cache;
    }

    /**
     * Returns false if further attempts are useless, because the transaction needs more than stays in memory.
     *
     * @param progress how far the attempt got before its first miss
     * @param hasSpilled whether it has written nodes to the log, which the next attempt cannot load in advance
     */
    public boolean onAttempt(final CacheMisses misses, final long progress, final boolean hasSpilled) {
        futileAttempts = progress <= furthest && (cache.hasOverflowed() || hasSpilled) ? futileAttempts + 1 : 0;
        furthest = Math.max(furthest, progress);
        cache.setMissing(misses.toArray());
        return futileAttempts < MAX_FUTILE_ATTEMPTS;
    }

    /** Returns null when the next attempt can start. */
    public @Nullable Outcome load(final CommandContext context) {
        final Streams streams = context.streams();
        if (!context.diskWait().run(() -> cache.load(streams.reader(), streams.work()))) {
            return Outcome.AFTER_DISK_READ;
        }
        return cache.isLoaded() ? null : Outcome.YIELD;
    }
}
