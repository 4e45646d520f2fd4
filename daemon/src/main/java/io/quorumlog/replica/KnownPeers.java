package io.quorumlog.replica;

import io.quorumlog.log.Retained;
import java.util.Map;

/**
 * What a member has learned about the others. It is stored beside the log, so it survives restarts.
 *
 * @param retention by member ID: its retention settings
 */
public record KnownPeers(Map<Integer, Retained> retention) {
    public static final KnownPeers NONE = new KnownPeers(Map.of());

    public KnownPeers {
        retention = Map.copyOf(retention);
    }
}
