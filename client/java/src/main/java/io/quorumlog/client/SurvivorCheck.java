package io.quorumlog.client;

import io.quorumlog.client.internal.ClusterIds;
import io.quorumlog.client.internal.StatusText;
import java.io.IOException;
import java.util.Map;

/**
 * Stops a client for good when its cluster was re-created with {@code --survivor}. Thread-safe.
 *
 * <p>The IDs show that two clusters are related, but not which is newer, and old members may still be running. The term
 * decides, because a survivor starts in a much higher one.
 */
final class SurvivorCheck {
    private String id = ""; // of the cluster that the client works with
    private long term; // the highest seen there
    private boolean isUsed; // the client may depend on that cluster's entries
    private volatile String reason; // why the client has stopped, or null

    static String explain(String oldId, String newId) {
        return "the cluster was re-created from a survivor (its ID changed from " + oldId + " to " + newId
                + "), so acknowledged entries may be lost";
    }

    static IOException oldMember() {
        return new IOException("is an old member of a cluster that was re-created from a survivor");
    }

    /**
     * Whether the client must switch to this node's cluster. It does if it has only met old members without a leader,
     * and has read nothing: otherwise they would stop every restarted program.
     *
     * @throws IOException if the node is an old member.
     * @throws HistoryChangedException if the client has used the old cluster.
     */
    synchronized boolean isSuccessor(Map<String, String> status) throws IOException {
        check();
        String named = status.get("cluster_id");
        if (!ClusterIds.areRelated(id, named)) {
            return false;
        }
        if (StatusText.number(status, "term") <= term) {
            throw oldMember();
        }
        if (isUsed) {
            reason = explain(id, named) + "; check what the log holds, and restart this program";
            check();
        }
        return true;
    }

    /** The client works with the node that has this STATUS. */
    synchronized void onAccepted(Map<String, String> status) {
        String named = status.getOrDefault("cluster_id", "");
        if (named.isEmpty()) {
            return;
        }
        term = Math.max(named.equals(id) ? term : 0, StatusText.number(status, "term"));
        id = named;
        isUsed |= !status.getOrDefault("leader_address", "").isEmpty();
    }

    synchronized void onRead() {
        isUsed = true;
    }

    /** Why the client has stopped; null if it has not. */
    String reason() {
        return reason;
    }

    /** @throws HistoryChangedException if the client has stopped. */
    void check() {
        if (reason != null) {
            throw new HistoryChangedException(reason);
        }
    }
}
