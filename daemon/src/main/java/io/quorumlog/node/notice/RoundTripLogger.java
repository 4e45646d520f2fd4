package io.quorumlog.node.notice;

import io.quorumlog.node.config.NodeConfig;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns that the round-trip time to a member exceeds the election timeout, and suggests a suitable timeout. */
public final class RoundTripLogger {
    private static final Logger LOG = LoggerFactory.getLogger(RoundTripLogger.class);
    /** The suggested timeout is rounded up to a multiple of this value. */
    private static final long STEP_MS = 100;

    private final int electionTimeoutMs;

    public RoundTripLogger(final int electionTimeoutMs) {
        this.electionTimeoutMs = electionTimeoutMs;
    }

    public void onFarMember(final int member, final long roundTripNs, final long suggestedTimeoutNs) {
        final long steps = TimeUnit.NANOSECONDS.toMillis(suggestedTimeoutNs) / STEP_MS + 1;
        LOG.warn(
                "the round trip to member {} takes {} ms, which exceeds election-timeout-ms={}: elections may be"
                        + " slow or fail; set election-timeout-ms={} on all members, and restart"
                        + " them one at a time",
                member,
                TimeUnit.NANOSECONDS.toMillis(roundTripNs),
                electionTimeoutMs,
                Math.min(steps * STEP_MS, NodeConfig.MAX_ELECTION_TIMEOUT_MS));
    }
}
