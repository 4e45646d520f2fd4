package io.quorumlog.warmup;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;

/** Runs jobs and failovers on a {@link MemoryCluster}, with the commands of the job libraries and of Redis libraries. */
public final class WarmUpLoad {
    private static final int TERMS = 4;
    private static final int TURNS_PER_TERM = 50;
    private static final int WORKERS = 4;

    public static final int JOBS = TERMS * TURNS_PER_TERM * WORKERS;

    private static final String FIELDS = " * job " + "x".repeat(100);

    private final MemoryCluster cluster;
    private final List<MemoryClient> producers = new ArrayList<>();
    private final List<MemoryClient> workers = new ArrayList<>();
    private int jobs;

    WarmUpLoad(final MemoryCluster cluster) {
        this.cluster = cluster;
    }

    /**
     * Returns the number of finished jobs, which is {@link #JOBS} unless it was stopped.
     *
     * @param mayContinue is asked after every few jobs, and may wait
     * @throws IllegalStateException after an unexpected reply, with which the wrong code would be compiled
     */
    public static int run(final BooleanSupplier mayContinue) {
        try (MemoryCluster cluster = new MemoryCluster()) {
            return new WarmUpLoad(cluster).runTerms(mayContinue);
        }
    }

    int runTerms(final BooleanSupplier mayContinue) {
        cluster.start();
        final MemoryClient operator = cluster.awaitLeader().connect();
        ask(operator, "XGROUP CREATE jobs workers 0 MKSTREAM");
        ask(operator, "XGROUP POLICY jobs workers REDELIVER 30000 MAXDELIVER 5 DEADLETTER dead");
        ask(operator, "XCFGSET jobs TRIMACKED 0");
        for (int term = 0; term < TERMS && runTerm(mayContinue); term++) {
            cluster.failOver();
        }
        return jobs;
    }

    private boolean runTerm(final BooleanSupplier mayContinue) {
        final MemoryCluster.Member leader = cluster.awaitLeader();
        producers.clear();
        workers.clear();
        // No client uses a follower. The compiler would inline forwarding into all requests, which makes them slower
        // for good.
        for (int i = 0; i < WORKERS; i++) {
            producers.add(leader.connect());
            workers.add(leader.connect());
        }
        for (int turn = 0; turn < TURNS_PER_TERM; turn++) {
            if (!mayContinue.getAsBoolean()) {
                return false;
            }
            runTurn(turn % 2 == 0);
        }
        final MemoryClient other = leader.connect();
        ask(other, "STATUS");
        ask(other, "XPENDING jobs workers - + 10 worker-1");
        ask(other, "XRANGE jobs - + COUNT 10");
        leader.disconnectClients();
        return true;
    }

    /** Each producer adds one job, and each worker finishes one. */
    private void runTurn(final boolean workersBlock) {
        for (int i = 0; i < WORKERS; i++) {
            final String limit = usesJobLibrary(i) ? " MAXCOUNT 1" : " COUNT 1";
            workers.get(i).send("XREADGROUP GROUP workers worker-" + i + limit + " BLOCK 2000 STREAMS jobs >");
        }
        if (workersBlock) {
            cluster.step();
        }
        for (int i = 0; i < WORKERS; i++) {
            final String options = usesJobLibrary(i) ? " NOMKSTREAM IDMP producer-" + i + " " + jobs : "";
            producers.get(i).send("XADD jobs" + options + FIELDS);
        }
        producers.forEach(this::reply);
        for (final MemoryClient worker : workers) {
            final String delivery = reply(worker);
            final int dash = delivery.indexOf('-');
            final String id = delivery.substring(delivery.lastIndexOf('\n', dash) + 1, delivery.indexOf('\r', dash));
            worker.send("XACK jobs workers " + id);
        }
        for (final MemoryClient worker : workers) {
            jobs += reply(worker).startsWith(":1") ? 1 : 0;
        }
    }

    private static boolean usesJobLibrary(final int client) {
        return client == WORKERS - 1;
    }

    private void ask(final MemoryClient client, final String request) {
        client.send(request);
        reply(client);
    }

    private String reply(final MemoryClient client) {
        cluster.await(() -> !client.isBusy());
        final String reply = client.takeOutput();
        if (reply.startsWith("-")) {
            throw new IllegalStateException("the cluster in memory answered " + reply.strip());
        }
        return reply;
    }
}
