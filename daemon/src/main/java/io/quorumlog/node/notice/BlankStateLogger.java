package io.quorumlog.node.notice;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.net.io.LogRateLimiter;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs that the node is blank, why it refuses votes meanwhile, and when it is up to date. Candidates ask again and
 * again, so only the first refusals get a line each, and then one now and then.
 */
public final class BlankStateLogger {
    private static final Logger LOG = LoggerFactory.getLogger(BlankStateLogger.class);

    private final LogRateLimiter withheld = new LogRateLimiter(3, TimeUnit.SECONDS.toNanos(10));

    private final String remedy;

    public BlankStateLogger(final ReplicaLog log) {
        remedy = log.hasLostEntries()
                ? "if no leader can be elected without it, move its data directory away and start it without data"
                : (log.isCopy() ? "its data is a copy" : "it may have been wiped")
                        + ", and votes only when every other member says that it may";
        if (log.hasLostEntries()) {
            LOG.warn(
                    "blank=yes reason=\"entries were lost to damage: votes for nobody until a leader has replaced them\"");
        } else if (log.isCopy()) {
            LOG.warn("blank=yes reason=\"data-dir is a copy, and may lack what this member has acknowledged since: it"
                    + " counts as failed until a leader has brought it up to date\"; if there is no leader, start and"
                    + " connect all members, an empty one in the place of each that is gone for good");
        } else if (log.isBlank()) {
            LOG.info("blank=yes reason=\"no data of a cluster yet: new, or the disk was wiped\"");
        }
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

    /** @param leaderId the leader that brought the node up to date; the node itself if it founds the cluster */
    public void onEnded(final long term, final int leaderId) {
        LOG.info("blank=no term={} leader={} reason=\"it holds what was committed\"", term, leaderId);
    }
}
