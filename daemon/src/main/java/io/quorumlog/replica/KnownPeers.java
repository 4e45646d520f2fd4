package io.quorumlog.replica;

import io.quorumlog.log.Retained;
import java.util.Map;

/**
 * What a member has learned about the others. It is stored beside the log, so it survives restarts.
 *
 * @param isNewCluster whether this member started with an empty log, and has met no member that has run an older
 *     version. Nobody can want to downgrade such a cluster, so its level rises without a waiting period.
 * @param levels by member ID: the highest level to which it agreed when it was last connected
 * @param retention by member ID: its retention settings
 */
public record KnownPeers(boolean isNewCluster, Map<Integer, Integer> levels, Map<Integer, Retained> retention) {
    public static final KnownPeers NONE = new KnownPeers(false, Map.of(), Map.of());

    public KnownPeers {
        levels = Map.copyOf(levels);
        retention = Map.copyOf(retention);
    }
}
