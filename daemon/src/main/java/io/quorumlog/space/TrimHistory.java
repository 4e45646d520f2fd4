package io.quorumlog.space;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.metrics.TrimCause;
import java.util.Arrays;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Counts and reports the committed trims that delete client entries. Above the rate limit, trims of one cause are merged
 * into one report, so every deleted range is on record.
 */
@SuppressWarnings("EnumOrdinal") // The ordinals index only this class's arrays.
final class TrimHistory {
    private static final int BURST = 10;
    private static final long SPACING_NS = TimeUnit.MINUTES.toNanos(1);
    private static final TrimCause[] CAUSES = TrimCause.values();

    /** The trims of one cause. */
    private static final class Trims {
        long total;
        long unreported;
        long from;
        long to;
        int member;
        /** When the full burst is available again. */
        long refilledNs = Long.MIN_VALUE;
    }

    private final ReplicaLog log;
    private final Consumer<String> reports;
    private final Trims[] trims = new Trims[CAUSES.length];
    private long firstIndex;
    // The first index that this member has proposed last, for each cause.
    private final long[] proposed = new long[CAUSES.length];
    private final int[] proposedFor = new int[CAUSES.length];
    private long proposedInTerm;

    TrimHistory(final ReplicaLog log, final Consumer<String> reports) {
        this.log = log;
        this.reports = reports;
        firstIndex = log.plainTrimPoint();
        for (int i = 0; i < trims.length; i++) {
            trims[i] = new Trims();
        }
    }

    /** @param member the member whose setting or disk is the cause */
    void onProposed(final long newFirstIndex, final TrimCause cause, final int member) {
        if (proposedInTerm != log.term()) {
            proposedInTerm = log.term();
            Arrays.fill(proposed, 0);
        }
        proposed[cause.ordinal()] = Math.max(proposed[cause.ordinal()], newFirstIndex);
        proposedFor[cause.ordinal()] = member;
    }

    void onIteration(final int leaderId, final long nowNs) {
        final long first = log.plainTrimPoint();
        if (first > firstIndex) {
            if (log.lastClientIndexAtMost(first - 1) >= firstIndex) {
                add(first, leaderId);
            }
            firstIndex = first;
        }
        for (int i = 0; i < trims.length; i++) {
            if (trims[i].unreported > 0 && trims[i].refilledNs <= nowNs + (BURST - 1) * SPACING_NS) {
                trims[i].refilledNs = Math.max(nowNs, trims[i].refilledNs) + SPACING_NS;
                report(i);
            }
        }
    }

    private void add(final long first, final int leaderId) {
        int cause = TrimCause.LEADER.ordinal();
        // The cause is that of the lowest proposal that reaches this index, because higher ones may still be
        // uncommitted.
        long nearest = Long.MAX_VALUE;
        for (int i = 0; i < proposed.length && proposedInTerm == log.term(); i++) {
            if (proposed[i] >= first && proposed[i] < nearest) {
                nearest = proposed[i];
                cause = i;
            }
        }
        final Trims same = trims[cause];
        same.total++;
        if (same.unreported++ == 0) {
            same.from = firstIndex;
        }
        same.to = first - 1;
        same.member = nearest == Long.MAX_VALUE ? leaderId : proposedFor[cause];
    }

    /** Reports what the rate limit has held back. Called when the node stops. */
    void flush() {
        for (int i = 0; i < trims.length; i++) {
            if (trims[i].unreported > 0) {
                report(i);
            }
        }
    }

    private void report(final int cause) {
        final Trims same = trims[cause];
        reports.accept("trim from=" + same.from + " to=" + same.to + " cause=" + CAUSES[cause] + " member="
                + same.member + " trims=" + same.unreported);
        same.unreported = 0;
    }

    /** Trims since the start, in the order of {@link TrimCause}. */
    long[] totals() {
        return Arrays.stream(trims).mapToLong(same -> same.total).toArray();
    }
}
