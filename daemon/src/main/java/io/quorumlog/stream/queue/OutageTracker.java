package io.quorumlog.stream.queue;

import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.Outages;
import io.quorumlog.table.ReplicatedTable;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/**
 * Finds the {@link Outages}. Every member knows up to which time the cluster could accept an XACK. If a leader's clock is further than
 * that, the difference is an outage, whether an election, a restart, a stall, a full disk or a clock jump caused it.
 */
public final class OutageTracker {
    private final Raft raft;
    private final ReplicatedTable table;
    private final Groups groups;
    private final BooleanSupplier hasDiskSpace;
    private final DeliveryTimeWriter writer;
    private final long maxGapMs;

    /** On the clock of the leader at that time; 0 if it is unknown. */
    private long servedUntilMs;

    private long leadingTerm;
    private long seenEntries;
    private long seenContactMs;
    private long seenVersion;

    /** @param maxGapNs the longest time between two heartbeats or iterations that is no outage */
    public OutageTracker(
            final Raft raft,
            final ReplicatedTable table,
            final Groups groups,
            final BooleanSupplier hasDiskSpace,
            final DeliveryTimeWriter writer,
            final long maxGapNs) {
        this.raft = raft;
        this.table = table;
        this.groups = groups;
        this.hasDiskSpace = hasDiskSpace;
        this.writer = writer;
        maxGapMs = TimeUnit.NANOSECONDS.toMillis(maxGapNs);
    }

    /** To be called in each iteration, and before timeouts are computed, because this member may have just been elected. */
    public void update() {
        if (raft.role() == RoleKind.LEADER && leadingTerm == raft.term()) {
            lead(groups.nowMs());
            return;
        }
        follow(groups.nowMs());
        if (raft.role() == RoleKind.LEADER && table.isReady()) {
            takeOver(groups.nowMs());
        }
    }

    /** Like {@link #update}. A follower also reads the stored outages, so that it reports the same timeouts as the leader. */
    public void updateForRequest() {
        update();
        if (raft.role() != RoleKind.LEADER) {
            groups.outages().load(table.rows());
        }
    }

    private void follow(final long nowMs) {
        final long contactMs = TimeUnit.NANOSECONDS.toMillis(raft.lastLeaderContactNs());
        if (seenEntries != table.replayedEntries()) {
            seenEntries = table.replayedEntries();
            // After a wrong clock was corrected, the log's timestamps stay in the future.
            servedUntilMs = groups.isInFuture(table.lastReplayedMs()) ? 0 : Math.min(nowMs, table.lastReplayedMs());
        } else if (raft.role() != RoleKind.LEADER
                && contactMs > seenContactMs
                && contactMs - seenContactMs <= maxGapMs) {
            servedUntilMs += contactMs - seenContactMs;
        }
        seenContactMs = contactMs;
    }

    private void takeOver(final long nowMs) {
        leadingTerm = raft.term();
        final long writtenMs = groups.outages().load(table.rows());
        groups.onClockBack();
        final long fromMs = Math.max(servedUntilMs, writtenMs <= nowMs ? writtenMs : 0);
        if (fromMs < nowMs && groups.total() > 0) {
            groups.outages().add(fromMs, nowMs);
        }
        servedUntilMs = nowMs;
        writer.request(true);
    }

    private void lead(final long nowMs) {
        // Under backpressure, Raft may accept changes only in the middle of an iteration.
        final boolean serves =
                (raft.acceptsProposals() || seenVersion != table.rows().version()) && hasDiskSpace.getAsBoolean();
        seenVersion = table.rows().version();
        if (nowMs < servedUntilMs - maxGapMs) {
            groups.onClockBack();
            servedUntilMs = nowMs;
            writer.request(true);
        } else if (nowMs > servedUntilMs + maxGapMs && groups.total() > 0) {
            groups.outages().add(servedUntilMs, nowMs);
            if (serves) {
                writer.request(false); // Not before the outage has ended, or it would fill a disk that is low.
            }
        }
        servedUntilMs = serves ? nowMs : servedUntilMs;
        if (groups.writer().hasEnabledPolicy) {
            groups.writer().hasEnabledPolicy = false;
            writer.request(true);
        }
    }
}
