package io.quorumlog.node.notice;

import io.quorumlog.net.io.LogRateLimiter;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.replica.MemberEvents;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs changes of role and leader. The lines are rate-limited, because a node without a majority asks for votes several
 * times per second indefinitely. Changes with a known leader have a separate limit, so that the line about a new leader
 * is not suppressed.
 */
public final class RoleLogger {
    private static final Logger LOG = LoggerFactory.getLogger(RoleLogger.class);

    private final LogRateLimiter withLeader = new LogRateLimiter(10, TimeUnit.SECONDS.toNanos(10));
    private final LogRateLimiter leaderless = new LogRateLimiter(6, TimeUnit.SECONDS.toNanos(15));

    /** @param leaderId 0 while no leader is known */
    public void onRole(
            final long nowNs, final RoleKind role, final long term, final int leaderId, final String reason) {
        final LogRateLimiter limiter = leaderId != 0 ? withLeader : leaderless;
        if (limiter.permits(nowNs)) {
            LOG.info("{}{}", MemberEvents.roleText(role, term, leaderId, reason), limiter.omitted());
        }
    }
}
