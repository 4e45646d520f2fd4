package io.quorumlog.bench.stream;

import io.quorumlog.bench.Experiment;
import io.quorumlog.bench.Program;
import io.quorumlog.bench.Series;
import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.cluster.NodeQuery;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code scripts/bench forwarding}: what a client pays for using a follower. */
@Command(
        name = "scripts/bench forwarding",
        description =
                "Sends XADD to a follower and to the leader in turn, and measures a follower's pause when the leader is killed.",
        sortOptions = false)
final class ForwardingMain implements Callable<Integer> {
    private static final long TURN_NS = 500_000_000;
    private static final String XADD = "XADD events MAXLEN 100000 * p " + StreamLoad.PAYLOAD;
    private static final int REQUESTS_AROUND_KILL = 1000;

    @Option(names = "--rounds", paramLabel = "N", description = "per row; default: ${DEFAULT-VALUE}")
    private int rounds = 20;

    @Option(names = "--kills", paramLabel = "N", description = "default: ${DEFAULT-VALUE}")
    private int kills = 15;

    private ForwardingMain() {}

    public static void main(final String[] arguments) {
        System.exit(Program.run("forwarding", new ForwardingMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (LocalCluster cluster = LocalCluster.launch(3)) {
            compare(cluster, "XADD, 8 clients with 128 each", "-c 8 -P 128");
            compare(cluster, "XADD, one at a time", "-c 1");
            final double[] pausesMs = new double[Math.max(1, kills)];
            for (int i = 0; i < pausesMs.length; i++) {
                pausesMs[i] = pauseNs(cluster) / 1e6;
            }
            Arrays.sort(pausesMs);
            System.out.printf(
                    "pause at a leader kill: median %.0f ms (%.0f to %.0f)%n",
                    pausesMs[pausesMs.length / 2], pausesMs[0], pausesMs[pausesMs.length - 1]);
        }
        return 0;
    }

    private void compare(final LocalCluster cluster, final String title, final String options)
            throws IOException, InterruptedException {
        final int leader = cluster.awaitLeader();
        final List<Series> row = Stream.of(cluster.next(leader), leader)
                .map(id -> new Series(
                        id == leader ? "leader" : "follower",
                        new RedisBenchmark(cluster.address(id), cluster.processesFrom(leader), options + " " + XADD)))
                .toList();
        new Experiment(Math.max(1, rounds), TURN_NS).run(rounds * TURN_NS, row);
        Series.printThroughput(title, row);
    }

    private static long pauseNs(final LocalCluster cluster) throws IOException {
        final int leader = cluster.awaitLeader();
        long longestNs = 0;
        try (NodeQuery query = new NodeQuery(cluster.address(cluster.next(leader)))) {
            for (int i = -REQUESTS_AROUND_KILL; i < REQUESTS_AROUND_KILL / 10; i++) {
                final long startNs = System.nanoTime();
                if (i == 0) {
                    cluster.kill(leader);
                    longestNs = 0;
                }
                query.ask(XADD);
                longestNs = Math.max(longestNs, System.nanoTime() - startNs);
            }
        }
        cluster.restart(leader);
        return longestNs;
    }
}
