package io.quorumlog.client;

import io.quorumlog.client.internal.ServerAddress;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.Set;

/** The nodes to try in one round, best first. Used by one thread. */
final class NodeRound {
    private final LeaderFinder finder;
    private final boolean prefersVoters;
    private final Deque<ServerAddress> left;
    private final Set<ServerAddress> tried = new HashSet<>();
    private final Set<ServerAddress> postponed = new HashSet<>();

    /** @param prefersVoters true for reads, because a learner may lag far behind. */
    NodeRound(LeaderFinder finder, boolean prefersVoters) {
        this.finder = finder;
        this.prefersVoters = prefersVoters;
        this.left = new ArrayDeque<>(finder.candidates(prefersVoters));
    }

    /** Null at the end of the round. */
    ServerAddress next() {
        ServerAddress address = left.poll();
        tried.add(address);
        return address;
    }

    /** Whether the node, now that it has said what it is, must wait until the voters have been tried. */
    boolean postpones(ServerAddress address) {
        if (!prefersVoters || !finder.hasBetterThan(address) || !postponed.add(address)) {
            return false;
        }
        tried.remove(address);
        left.clear();
        left.addAll(finder.candidates(true)); // It may have named members that were unknown.
        left.removeAll(tried);
        return true;
    }
}
