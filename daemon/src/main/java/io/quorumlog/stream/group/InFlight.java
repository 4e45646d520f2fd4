package io.quorumlog.stream.group;

import io.quorumlog.stream.index.StreamId;
import io.quorumlog.table.StagedBatch;
import java.util.TreeMap;

/**
 * Counts the selected group's messages in flight by the time at which they time out, so that MAXPENDING costs no pass over the
 * retries. It is a leader's cache, and can be dropped at any time.
 */
public final class InFlight {
    private static final int MAX_TIMES = 4096;

    private final Groups groups;
    private final StagedBatch staged;
    private final TreeMap<Long, Long> byTimeout = new TreeMap<>();
    private long count;
    private long oldestMs;

    // The map has all timeouts between these two. Later ones are only counted.
    private long passedMs;
    private long horizonMs = Long.MIN_VALUE;

    private long outagesVersion;
    private long discards;
    private boolean hasStagedChange;

    InFlight(final Groups groups, final StagedBatch staged) {
        this.groups = groups;
        this.staged = staged;
    }

    /** To be called before each use. */
    InFlight update() {
        followTransactions();
        final long nowMs = groups.nowMs();
        if (nowMs < passedMs || nowMs >= horizonMs || outagesVersion != groups.outages().version) {
            recount();
        }
        while (nextTimeoutMs() <= nowMs) {
            count -= byTimeout.pollFirstEntry().getValue();
        }
        passedMs = nowMs;
        return this;
    }

    private void followTransactions() {
        if (hasStagedChange && discards != staged.discards()) {
            horizonMs = Long.MIN_VALUE;
        }
        discards = staged.discards();
        hasStagedChange = staged.isOpen();
    }

    private void recount() {
        byTimeout.clear();
        count = 0;
        oldestMs = Policy.NEVER;
        passedMs = groups.nowMs();
        horizonMs = Policy.NEVER;
        outagesVersion = groups.outages().version;
        final PendingCursor pending = groups.pending();
        for (boolean has = pending.seekRun(new StreamId(), PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
                has;
                has = pending.nextRun()) {
            if (groups.stateOf(pending) == PendingState.IN_FLIGHT) {
                long messages = 1;
                while (pending.nextInRun()) {
                    messages++;
                }
                onAssigned(messages, pending.deliveredMs(), pending.deliveries());
            }
        }
    }

    /** A consumer has got messages or, with a negative number, has lost them. */
    void onAssigned(final long messages, final long deliveredMs, final long deliveries) {
        followTransactions();
        final long timeoutMs = DueOrder.timeoutMs(groups, deliveredMs, deliveries);
        if (timeoutMs <= passedMs) {
            return;
        }
        count += messages;
        oldestMs = Math.min(oldestMs, deliveredMs);
        if (timeoutMs < horizonMs && byTimeout.merge(timeoutMs, messages, Long::sum) == 0) {
            byTimeout.remove(timeoutMs);
        }
        if (byTimeout.size() > MAX_TIMES) {
            horizonMs = byTimeout.pollLastEntry().getKey();
        }
    }

    public long count() {
        return count;
    }

    /** No message times out before this. */
    public long nextTimeoutMs() {
        return byTimeout.isEmpty() ? horizonMs : byTimeout.firstKey();
    }

    /** How long the oldest message has been with its consumer. A result below {@code exactFromMs} may be too high. */
    public long longestIdleMs(final long exactFromMs) {
        if (groups.nowMs() - oldestMs >= exactFromMs) {
            recount();
        }
        return Math.max(0, groups.nowMs() - oldestMs);
    }
}
