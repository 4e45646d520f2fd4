package io.quorumlog.net.peer;

import io.quorumlog.net.io.NetSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Warns when a setting that should be the same on all members differs on a peer, once per value. */
final class SettingsMismatchLogger {
    private static final Logger LOG = LoggerFactory.getLogger(SettingsMismatchLogger.class);

    private final int peer;
    private final int electionTimeoutMs;
    private final boolean fsync;

    private int saidElectionTimeoutMs;

    private boolean isDurabilitySaid;

    /** @param own this member's settings */
    SettingsMismatchLogger(final int peer, final NetSettings own) {
        this.peer = peer;
        electionTimeoutMs = own.electionTimeoutMs();
        fsync = own.fsync();
    }

    void onUp(final int theirElectionTimeoutMs, final boolean isPageCache) {
        if (theirElectionTimeoutMs != electionTimeoutMs && theirElectionTimeoutMs != saidElectionTimeoutMs) {
            LOG.warn(
                    "member {} has election-timeout-ms={}, but this member has {}: the longer timeout determines the"
                            + " failover time; set the same value on all members",
                    peer,
                    theirElectionTimeoutMs,
                    electionTimeoutMs);
        }
        saidElectionTimeoutMs = theirElectionTimeoutMs;
        if (isPageCache == fsync && !isDurabilitySaid) {
            LOG.warn(
                    "member {} has durability={}, but this member has {}: a power failure may lose acknowledged"
                            + " entries; set durability=fsync on all members unless this is intended",
                    peer,
                    isPageCache ? "page-cache" : "fsync",
                    fsync ? "fsync" : "page-cache");
        }
        isDurabilitySaid = isPageCache == fsync;
    }
}
