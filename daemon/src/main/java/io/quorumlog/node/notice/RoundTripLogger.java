package io.quorumlog.node.notice;

import io.quorumlog.node.config.NodeConfig;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs that a member is too far away for the election timeout, with one that fits. */
public final class RoundTripLogger {
    private static final Logger LOG = LoggerFactory.getLogger(RoundTripLogger.class);
    /** Nobody sets milliseconds one by one. */
    private static final long STEP_MS = 100;

    private final int electionTimeoutMs;

    public RoundTripLogger(final int electionTimeoutMs) {
        this.electionTimeoutMs = electionTimeoutMs;
    }

    public void onFarMember(final int member, final long roundTripNs, final long fittingTimeoutNs) {
        final long steps = TimeUnit.NANOSECONDS.toMillis(fittingTimeoutNs) / STEP_MS + 1;
        LOG.warn(
                "a message to member {} and its answer take {} ms, and election-timeout-ms={} is shorter: it may take long"
                        + " to elect a leader, or none is elected; set election-timeout-ms={} on all members, and restart"
                        + " them one by one",
                member,
                TimeUnit.NANOSECONDS.toMillis(roundTripNs),
                electionTimeoutMs,
                Math.min(steps * STEP_MS, NodeConfig.MAX_ELECTION_TIMEOUT_MS));
    }
}
