package io.quorumlog.net.peer;

import io.quorumlog.net.io.NetSettings;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Logs where a peer's settings differ from this member's though they should be alike, once for each of its values. */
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

    /** @param theirElectionTimeoutMs 0 if the peer says none of its settings */
    void onUp(final int theirElectionTimeoutMs, final boolean isPageCache) {
        if (theirElectionTimeoutMs == 0) {
            return;
        }
        if (theirElectionTimeoutMs != electionTimeoutMs && theirElectionTimeoutMs != saidElectionTimeoutMs) {
            LOG.warn(
                    "member {} has election-timeout-ms={}, this member {}: the longer one decides how soon a lost leader is"
                            + " replaced; set the same on all members",
                    peer,
                    theirElectionTimeoutMs,
                    electionTimeoutMs);
        }
        saidElectionTimeoutMs = theirElectionTimeoutMs;
        if (isPageCache == fsync && !isDurabilitySaid) {
            LOG.warn(
                    "member {} has durability={}, this member {}: a power failure may cost acknowledged entries; set fsync on"
                            + " all members, unless that is what you want",
                    peer,
                    isPageCache ? "page-cache" : "fsync",
                    fsync ? "fsync" : "page-cache");
        }
        isDurabilitySaid = isPageCache == fsync;
    }
}
