package io.quorumlog.node.notice;

import io.quorumlog.net.io.LogRateLimiter;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.replica.MemberEvents;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Logs which role the node has and who leads. A node that finds no majority asks for votes several times a second, for
 * as long as it takes. Only the first rounds get a line each, and then one now and then. Changes with a known leader
 * are counted apart, so that the line about the new leader is not left out.
 */
public final class RoleLogger {
    private static final Logger LOG = LoggerFactory.getLogger(RoleLogger.class);

    private final LogRateLimiter led = new LogRateLimiter(10, TimeUnit.SECONDS.toNanos(10));
    private final LogRateLimiter leaderless = new LogRateLimiter(6, TimeUnit.SECONDS.toNanos(15));

    /** @param leaderId 0 while no leader is known */
    public void onRole(
            final long nowNs, final RoleKind role, final long term, final int leaderId, final String reason) {
        final LogRateLimiter throttle = leaderId != 0 ? led : leaderless;
        if (throttle.permits(nowNs)) {
            LOG.info("{}{}", MemberEvents.roleText(role, term, leaderId, reason), throttle.omitted());
        }
    }
}
