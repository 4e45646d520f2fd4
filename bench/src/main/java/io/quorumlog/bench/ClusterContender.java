package io.quorumlog.bench;

import java.io.IOException;
import java.nio.file.Path;

/** Three nodes that flush each entry. All clients are the leader's. */
record ClusterContender(String name, LocalCluster cluster) implements Contender {
    private static final int MEMBERS = 3;

    static ClusterContender launch(final String name, final Path clone) {
        return new ClusterContender(name, LocalCluster.launch(clone, MEMBERS));
    }

    @Override
    public Target prepare() throws IOException {
        final int leader = cluster.awaitLeader();
        final String last = NodeQuery.status(cluster.address(leader)).get("last_index");
        if (last == null) {
            throw new IOException(name + ": the leader does not answer STATUS");
        }
        final Append append = Append.of(PAYLOAD_BYTES);
        return new Target(
                cluster.address(leader), cluster.process(leader), append, append, "TAIL " + (Long.parseLong(last) + 1));
    }

    @Override
    public void close() {
        cluster.close();
    }
}
