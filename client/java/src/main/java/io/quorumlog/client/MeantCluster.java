package io.quorumlog.client;

import io.quorumlog.client.internal.ServerAddress;
import java.lang.System.Logger;
import java.lang.System.Logger.Level;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Decides which cluster is meant: the one whose id is named at the addresses that the client was given. At an address
 * that the client learned from a member, another cluster may answer: the ports were edited, or belong to another
 * program by now. Thread-safe.
 */
final class MeantCluster {
    private static final Logger LOG = System.getLogger(QuorumLogClient.class.getName());

    /** Says which of the given addresses must name a new ID before the client follows it. */
    enum Switch {
        /** A node that is only down may come back with the log that this client writes or reads. */
        WHEN_ALL_AGREE,
        /** Workers must continue by themselves after a restore, even if an old address stays dead. */
        WHEN_ALL_THAT_ANSWER_AGREE
    }

    private final Set<ServerAddress> given;
    private final Switch rule;

    /** What given addresses have named since one last named the current ID. It is empty for one that has not answered. */
    private final Map<ServerAddress, String> named = new HashMap<>();

    private String id = ""; // empty: none was named yet
    private boolean isReplaced;

    MeantCluster(Collection<ServerAddress> given, Switch rule) {
        this.given = new HashSet<>(given);
        this.rule = rule;
    }

    /**
     * Whether the node at an address belongs to the cluster. The first id that a given address names decides. Another
     * id replaces it only as the {@link Switch} allows. A learned address must name the current id.
     *
     * @param clusterId the id that the node names. It is null or empty if the node names none, as one without
     *     data does. At a given address, such a node is taken for one of the cluster.
     * @param givenDecide false once the cluster has moved away from the given addresses.
     */
    synchronized boolean includes(ServerAddress address, String clusterId, boolean givenDecide) {
        if (!given.contains(address)) {
            return id.isEmpty() ? clusterId == null : id.equals(clusterId);
        }
        if (clusterId == null || clusterId.isEmpty()) {
            onNoAnswer(address);
            return true;
        }
        if (!givenDecide) {
            return id.isEmpty() || id.equals(clusterId);
        }
        named.put(address, clusterId);
        if (id.isEmpty()) {
            id = clusterId;
        }
        if (!id.equals(clusterId)
                && named.size() == given.size()
                && Set.of(clusterId, "").containsAll(named.values())) {
            LOG.log(
                    Level.WARNING,
                    "the cluster was re-created: {0} has cluster ID {1} instead of {2}",
                    address,
                    clusterId,
                    id);
            id = clusterId;
            isReplaced = true;
        }
        if (id.equals(clusterId)) {
            named.clear();
        }
        return id.equals(clusterId);
    }

    /** This counts only after a new ID has appeared, because an older failure says nothing about the node today. */
    synchronized void onNoAnswer(ServerAddress address) {
        if (rule == Switch.WHEN_ALL_THAT_ANSWER_AGREE && given.contains(address) && !named.isEmpty()) {
            named.put(address, "");
        }
    }

    /** This cluster is meant from now on, and the client has not used the previous one. */
    synchronized void switchTo(String clusterId) {
        id = clusterId;
        named.clear();
    }

    /** Its id; empty while none was named. */
    synchronized String id() {
        return id;
    }

    /** Whether a new cluster took the place of the one that was meant at first. */
    synchronized boolean isReplaced() {
        return isReplaced;
    }
}
