package io.quorumlog.bench;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.bench.load.Append;
import java.io.IOException;
import java.nio.file.Path;

/** Nodes that flush each entry. All clients are the leader's. */
public record ClusterContender(String name, LocalCluster cluster, Append append) implements Contender {
    private static final int MEMBERS = 3;

    static ClusterContender launch(final String name, final Path clone, final int members) {
        return new ClusterContender(name, LocalCluster.launch(clone, members), Append.of(PAYLOAD_BYTES));
    }

    static ClusterContender launch(final String name, final Path clone, final Append append) {
        return new ClusterContender(name, LocalCluster.launch(clone, MEMBERS), append);
    }

    @Override
    public Target prepare() throws IOException {
        final int leader = cluster.awaitLeader();
        final String last = NodeQuery.status(cluster.address(leader)).get("last_index");
        if (last == null) {
            throw new IOException(name + ": the leader does not answer STATUS");
        }
        return new Target(
                cluster.address(leader),
                cluster.processesFrom(leader),
                append,
                append,
                "TAIL " + (Long.parseLong(last) + 1));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
