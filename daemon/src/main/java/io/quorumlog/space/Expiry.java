package io.quorumlog.space;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.stream.plain.CarriedEntries;
import java.util.concurrent.TimeUnit;

/**
 * Finds the entries that are older than {@code retain-ms}.
 *
 * <p>Wall clocks jump, also while a node is down. So expiry has a clock of its own, which starts at the log's last
 * timestamp and catches up with the wall clock at a bounded rate. The same rate bounds how much log time is deleted per
 * minute. For an hour after a jump that this process has seen, the clock does not catch up at all.
 */
final class Expiry {
    /** At this rate, catching up after any downtime takes at most half a percent of {@code retain-ms}. */
    private static final long CATCH_UP_RATE = 200;

    private static final long LONGEST_ROUND_MS = 3_000;
    private static final int LEAST_ROUNDS = 20;
    /** Entries may outlive {@code retain-ms} by this fraction, so that few {@code TRIM} entries are needed. */
    private static final int SLACK_SHARE = 400;

    private static final long JUMP_MS = TimeUnit.MINUTES.toMillis(1);
    private static final long DISTRUST_NS = TimeUnit.HOURS.toNanos(1);
    private static final long NEVER = Long.MIN_VALUE;

    private final ReplicaLog log;
    private final CarriedEntries carried;
    private long clockMs;
    private long monotonicMs;
    private long wallMs;
    private long offsetMs = NEVER;
    private long jumpedAtNs = NEVER;
    private long nextRoundNs;
    private long trustedMs;

    private long oldestIndex;
    private long oldestMs;

    // The state of a binary search. Each call checks one entry, because that may read the disk. Entries up to low have
    // expired.
    private long searchedRetainMs;
    private long cutoffMs;
    private long low;
    private long high;

    Expiry(final ReplicaLog log, final CarriedEntries carried, final long nowNs) {
        this.log = log;
        this.carried = carried;
        clockMs = log.lastIndex() == 0 ? NEVER : log.lastTimestampMs();
        monotonicMs = TimeUnit.NANOSECONDS.toMillis(nowNs);
        nextRoundNs = nowNs;
    }

    /** Advances the clock. Followers do this too, so that a new leader is as careful as the old one. */
    void onTime(final long nowNs, final long newWallMs) {
        final long elapsedMs = TimeUnit.NANOSECONDS.toMillis(nowNs) - monotonicMs;
        monotonicMs += elapsedMs;
        wallMs = newWallMs;
        final long newOffsetMs = wallMs - monotonicMs;
        if (offsetMs != NEVER && Math.abs(newOffsetMs - offsetMs) > JUMP_MS) {
            jumpedAtNs = nowNs;
        }
        offsetMs = newOffsetMs;
        final long rate = isClockDistrusted(nowNs) ? 1 : CATCH_UP_RATE;
        trustedMs = isClockDistrusted(nowNs) ? 0 : trustedMs + elapsedMs;
        clockMs = clockMs == NEVER ? wallMs : Math.min(wallMs, clockMs + rate * elapsedMs);
    }

    /** Whether the wall clock has jumped within the last hour. */
    boolean isClockDistrusted(final long nowNs) {
        return jumpedAtNs != NEVER && nowNs - jumpedAtNs < DISTRUST_NS;
    }

    /** Like {@link #isClockDistrusted}, and also notices a jump since the last {@link #onTime}. */
    boolean trusts(final long nowNs, final long newWallMs) {
        return !isClockDistrusted(nowNs)
                && (offsetMs == NEVER
                        || Math.abs(newWallMs - TimeUnit.NANOSECONDS.toMillis(nowNs) - offsetMs) <= JUMP_MS);
    }

    boolean isSearching() {
        return searchedRetainMs != 0;
    }

    void cancelSearch() {
        searchedRetainMs = 0;
    }

    /**
     * Starts or continues the search, on a leader. If entries are carried, the table must be ready.
     *
     * @param retainMs 0 keeps everything
     * @return the index below which all entries have expired, once that is known; otherwise 0
     */
    long poll(final long retainMs, final long commitIndex, final long nowNs) {
        if (searchedRetainMs != retainMs) {
            cancelSearch();
        }
        if (retainMs == 0 || (!isSearching() && !beginSearch(retainMs, commitIndex, nowNs))) {
            return 0;
        }
        if (oldestIndex < log.firstIndex() && low < log.firstIndex() && carried.exist()) {
            final long unexpiredRun = carried.firstIndexAt(cutoffMs);
            if (unexpiredRun < log.firstIndex()) {
                cancelSearch();
                return unexpiredRun;
            }
        }
        low = Math.max(low, log.firstIndex() - 1);
        if (high - low > 1) {
            final long middle = (low + high) >>> 1;
            if (log.reader().timestampMs(middle) < cutoffMs) {
                low = middle;
            } else {
                high = middle;
            }
            return 0;
        }
        final long unexpired = log.nextReadableIndex(low + 1);
        cancelSearch();
        return unexpired;
    }

    private boolean beginSearch(final long retainMs, final long commitIndex, final long nowNs) {
        if (nowNs < nextRoundNs) {
            return false;
        }
        final long oldest = oldestToExpire(commitIndex);
        if (oldest <= commitIndex && oldest != oldestIndex) {
            oldestMs = oldest < log.firstIndex()
                    ? carried.record().timestampMs()
                    : log.reader().timestampMs(oldest);
            oldestIndex = oldest;
        }
        final long roundMs = roundMs(retainMs);
        nextRoundNs = nowNs + TimeUnit.MILLISECONDS.toNanos(roundMs);
        if (oldest > commitIndex) {
            return false;
        }
        // Skipping the time before the oldest entry expires nothing.
        clockMs = Math.max(clockMs, Math.min(wallMs, oldestMs));
        final long stepMs = CATCH_UP_RATE * roundMs;
        if (oldestMs >= clockMs - retainMs - Math.min(stepMs, retainMs / SLACK_SHARE)) {
            return false;
        }
        cutoffMs = Math.min(clockMs - retainMs, oldestMs + stepMs);
        low = Math.min(commitIndex, Math.max(oldest, log.firstIndexOfFileAt(cutoffMs) - 1));
        high = Math.min(commitIndex + 1, log.endIndexOfFileAt(cutoffMs));
        searchedRetainMs = retainMs;
        return true;
    }

    /**
     * The oldest entry whose age may start a search: one that a client has written, or the first entry if a closed file
     * could be freed. Otherwise an idle leader would trim its own entries forever.
     */
    private long oldestToExpire(final long commitIndex) {
        final long first = Math.max(1, log.firstIndex());
        if (carried.exist()
                && carried.seek(log.plainTrimPoint())
                && carried.record().index() < first) {
            return carried.record().index();
        }
        final long oldest = log.mayHaveMessageFrom(first) ? first : log.nextClientIndex(first);
        return oldest > commitIndex && log.mayHaveClosedStreamEntries(first) ? first : oldest;
    }

    private static long roundMs(final long ageMs) {
        return Math.max(1, Math.min(LONGEST_ROUND_MS, ageMs / LEAST_ROUNDS));
    }

    /**
     * Returns the time before which a stream's messages have exceeded its MAXAGE, with the same protection against
     * clock jumps. Expiry runs in rounds, and this returns 0 unless a round has ended between the two times.
     */
    long cutoffMs(final long maxAgeMs, final long oldestMs, final long previousNs, final long nowNs) {
        final long roundNs = TimeUnit.MILLISECONDS.toNanos(roundMs(maxAgeMs));
        final long rounds = Math.floorDiv(nowNs, roundNs) - Math.floorDiv(previousNs, roundNs);
        final long streamClockMs = Math.max(clockMs, Math.min(wallMs, oldestMs + CATCH_UP_RATE * trustedMs));
        return rounds == 0
                ? 0
                : Math.min(
                        streamClockMs - maxAgeMs,
                        oldestMs + CATCH_UP_RATE * Math.min(JUMP_MS, rounds * roundMs(maxAgeMs)));
    }
}
