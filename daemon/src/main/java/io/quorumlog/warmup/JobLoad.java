package io.quorumlog.warmup;

import java.util.ArrayList;
import java.util.List;

/** The producers and workers of one leader's term. They send the commands of the job libraries and of Redis libraries. */
final class JobLoad {
    static final int WORKERS = 4;

    private static final String FIELDS = " * job " + "x".repeat(100);

    private final MemoryCluster cluster;
    private final MemoryClient operator;
    private final List<MemoryClient> producers = new ArrayList<>();
    private final List<MemoryClient> workers = new ArrayList<>();

    JobLoad(final MemoryCluster cluster, final MemoryCluster.Member leader) {
        this.cluster = cluster;
        operator = leader.connect();
        for (int i = 0; i < WORKERS; i++) {
            producers.add(leader.connect());
            workers.add(leader.connect());
        }
    }

    static void createQueue(final MemoryCluster cluster) {
        final MemoryClient operator = cluster.awaitLeader().connect();
        cluster.ask(operator, "XGROUP CREATE jobs workers 0 MKSTREAM");
        cluster.ask(operator, "XGROUP POLICY jobs workers REDELIVER 30000 MAXDELIVER 5 DEADLETTER dead");
        cluster.ask(operator, "XCFGSET jobs TRIMACKED 0");
    }

    /** Each producer adds one job, and each worker finishes one. Returns the number of finished jobs. */
    int runTurn(final int turn) {
        for (int i = 0; i < WORKERS; i++) {
            final String limit = usesJobLibrary(i) ? " MAXCOUNT 1" : " COUNT 1";
            workers.get(i).send("XREADGROUP GROUP workers worker-" + i + limit + " BLOCK 2000 STREAMS jobs >");
        }
        final boolean workersBlock = turn % 2 == 0;
        if (workersBlock) {
            cluster.step();
        }
        for (int i = 0; i < WORKERS; i++) {
            final String options = usesJobLibrary(i) ? " NOMKSTREAM IDMP producer-" + i + " " + cluster.nowMs() : "";
            producers.get(i).send("XADD jobs" + options + FIELDS);
        }
        producers.forEach(cluster::awaitReplies);
        for (final MemoryClient worker : workers) {
            final String delivery = cluster.awaitReplies(worker);
            final int dash = delivery.indexOf('-');
            final String id = delivery.substring(delivery.lastIndexOf('\n', dash) + 1, delivery.indexOf('\r', dash));
            worker.send("XACK jobs workers " + id);
        }
        int finished = 0;
        for (final MemoryClient worker : workers) {
            finished += cluster.awaitReplies(worker).startsWith(":1") ? 1 : 0;
        }
        return finished;
    }

    void inspectQueue() {
        cluster.ask(operator, "STATUS");
        cluster.ask(operator, "XPENDING jobs workers - + 10 worker-1");
        cluster.ask(operator, "XRANGE jobs - + COUNT 10");
    }

    private static boolean usesJobLibrary(final int client) {
        return client == WORKERS - 1;
    }
}
