package io.quorumlog.client;

import io.quorumlog.client.internal.ServerAddress;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** One round of a search, which tries every address once. It chooses the addresses and judges their nodes, and does no I/O. One thread uses it. */
@NullMarked
final class SearchRound {
    enum Verdict {
        SUITABLE,
        /** The node gets another turn in this round, so its connection is worth keeping. */
        POSTPONED,
        UNSUITABLE
    }

    private final Cluster cluster;
    private final CallKind kind;
    private final Set<ServerAddress> tried = new HashSet<>();
    private final Set<ServerAddress> postponed = new HashSet<>();
    private final SequencedMap<ServerAddress, String> refusals = new LinkedHashMap<>();
    private boolean isAccepted;

    SearchRound(final Cluster cluster, final CallKind kind) {
        this.cluster = cluster;
        this.kind = kind;
    }

    /** Returns null once all addresses have had their turn. The order is computed each time, because each answer may change it. */
    @Nullable
    ServerAddress nextAddress() {
        cluster.survivor().check();
        for (final ServerAddress address : cluster.candidates(kind == CallKind.READ)) {
            if (tried.add(address)) {
                return address;
            }
        }
        return null;
    }

    /** Decides whether a node that has accepted the client, and has sent this STATUS, may serve the call. */
    Verdict judge(final ServerAddress address, final Map<String, String> status) {
        isAccepted = true;
        if (kind.needsLeader()) {
            return judgeAsLeader(address, status);
        }
        return kind == CallKind.READ ? judgeAsReader(address, status) : Verdict.SUITABLE;
    }

    private Verdict judgeAsLeader(final ServerAddress address, final Map<String, String> status) {
        if (!Cluster.leads(status)) {
            cluster.onFollower(address, status);
            return Verdict.UNSUITABLE;
        }
        if (!cluster.isOfThisCluster(status)) {
            // A leader names its cluster only after its first commit.
            cluster.onFailure(address, "has not committed an entry yet");
            return Verdict.UNSUITABLE;
        }
        cluster.leaderIs(address);
        cluster.onServed(address);
        return Verdict.SUITABLE;
    }

    private Verdict judgeAsReader(final ServerAddress address, final Map<String, String> status) {
        if (!cluster.isOfThisCluster(status)) {
            cluster.onFailure(address, "has no data of this cluster");
            return Verdict.UNSUITABLE;
        }
        // Only its answer may have shown that the node is a learner. It gets another turn after the voters.
        if (cluster.hasBetterThan(address) && postponed.add(address)) {
            tried.remove(address);
            return Verdict.POSTPONED;
        }
        return Verdict.SUITABLE;
    }

    /** A refusal ends a worker, so it must come from the right cluster. */
    void onRefusal(final ServerAddress address, final String message) {
        if (cluster.isVerified(address)) {
            refusals.put(address, message);
        }
    }

    /**
     * Ends a round in which no node has served the call. While passwords are being changed, other nodes may know the new one, so a
     * follower's refusal counts only if no node accepts the client.
     *
     * @throws AccessException if the cluster refuses this client
     */
    void end() {
        final String refusal = refusals.get(cluster.namedLeader());
        if (refusal != null) {
            throw new AccessException(refusal);
        }
        if (!isAccepted && !refusals.isEmpty()) {
            throw new AccessException(refusals.firstEntry().getValue());
        }
    }
}
