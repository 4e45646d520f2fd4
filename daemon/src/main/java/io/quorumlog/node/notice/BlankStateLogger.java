package io.quorumlog.node.notice;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.net.io.LogRateLimiter;
import io.quorumlog.raft.Membership;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs that the member is blank, why it refuses votes while blank, and when it has caught up. Refusals are
 * rate-limited, because candidates keep retrying.
 */
public final class BlankStateLogger {
    private static final Logger LOG = LoggerFactory.getLogger(BlankStateLogger.class);

    private final LogRateLimiter withheld = new LogRateLimiter(3, TimeUnit.SECONDS.toNanos(10));

    private final NoLeaderWarning noLeader = new NoLeaderWarning();

    private String remedy;
    private boolean isBlank;
    /** Whether this member takes no part in elections while it is blank. */
    private boolean isExcluded;

    /** @param isJoining the setting {@code join} */
    public BlankStateLogger(final ReplicaLog log, final boolean isJoining) {
        isBlank = log.isBlank();
        remedy = log.hasLostEntries()
                ? "if no leader can be elected without it, move its data directory away and start it without data"
                : (log.isCopy() ? "this member's data is a copy" : "this member may have been wiped")
                        + ", so it votes only if every other member agrees";
        // A new node that waits for ADD needs no advice.
        if (log.membership() != null && (isJoining || log.membership().isChanged())) {
            onExcluded();
        }
        if (log.hasLostEntries()) {
            LOG.warn("blank=yes reason=\"entries were lost to damage: this member does not vote until a leader has"
                    + " replaced them\"");
        } else if (log.isCopy()) {
            LOG.warn(
                    "blank=yes reason=\"data-dir is a copy, and may lack entries acknowledged after it was made: this"
                            + " member counts as failed until a leader has brought it up to date\"; {}",
                    isExcluded
                            ? NoLeaderWarning.ADVICE
                            : "if there is no leader, start and connect all members, with an empty data directory for"
                                    + " each one that is permanently lost");
        } else if (log.isBlank()) {
            LOG.info("blank=yes reason=\"no cluster data yet: this member is new, or its disk was wiped\"");
        }
    }

    public void onMembership(final Membership members) {
        if (members.isChanged()) {
            onExcluded();
        }
    }

    private void onExcluded() {
        if (isBlank && !isExcluded) {
            isExcluded = true;
            remedy = NoLeaderWarning.ADVICE;
            noLeader.start();
        }
    }

    /** @param leaderId 0 while no leader is known */
    public void onLeader(final int leaderId) {
        noLeader.onLeader(leaderId != 0);
    }

    public void onVoteWithheld(final long nowNs, final int candidate, final long term, final String reason) {
        if (withheld.permits(nowNs)) {
            LOG.warn(
                    "blank=yes vote=refused candidate={} term={} reason=\"{}; {}\"{}",
                    candidate,
                    term,
                    reason,
                    remedy,
                    withheld.omitted());
        }
    }

    /** @param leaderId the leader that brought this member up to date, or this member if it bootstrapped the cluster */
    public void onEnded(final long term, final int leaderId) {
        isBlank = false;
        noLeader.stop();
        LOG.info("blank=no term={} leader={} reason=\"caught up with the committed entries\"", term, leaderId);
    }
}
