package io.quorumlog.process;

import java.util.List;
import java.util.concurrent.Callable;

/** Ends the term of a leader other than the member that the clients use, and then restores the cluster. */
public enum LeaderFaults {
    KILL,
    PAUSE,
    TRANSFER;

    /** If the clients' member leads, it first transfers leadership. */
    public void inject(final ProcessCluster cluster, final int spared) {
        final int current = cluster.awaitAllFollow();
        final int leader = current == spared ? cluster.follower(spared) : current;
        cluster.lead(leader);
        final Callable<Boolean> isReplaced =
                () -> !List.of(-1L, 0L, (long) leader).contains(cluster.figure(spared, "leader_id"));
        switch (this) {
            case KILL -> {
                cluster.kill(leader);
                ProcessCluster.untilTrue("a new leader", isReplaced);
                cluster.start(leader);
            }
            case PAUSE -> {
                cluster.pause(leader);
                ProcessCluster.untilTrue("a new leader", isReplaced);
                cluster.resume(leader);
            }
            case TRANSFER -> cluster.lead(leader % cluster.size() + 1);
        }
        cluster.awaitAllFollow();
    }
}
