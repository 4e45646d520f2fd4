package io.quorumlog.bench;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.bench.load.ClosedLoop;
import io.quorumlog.bench.load.LoadResult;
import io.quorumlog.bench.load.OpenLoop;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code scripts/bench catch-up}: a follower loses its disk and is brought up to date, while clients append at a fixed
 * rate. Tells how fast that goes, and how the appends' latency changes. Times count from the start of the follower's
 * process.
 */
@Command(
        name = "scripts/bench catch-up",
        description = {
            "Measures how fast an empty follower catches up under load, and the latency of appends",
            "before the follower starts and while it catches up.",
        },
        sortOptions = false)
final class CatchUpMain implements Callable<Integer> {
    private static final int MEMBERS = 3;
    private static final int CONNECTIONS = 8;
    private static final int IN_FLIGHT = 1024;
    private static final int PAYLOAD_BYTES = 128;
    private static final long FILL_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long WARM_UP_NS = TimeUnit.SECONDS.toNanos(2);
    private static final long BEFORE_NS = TimeUnit.SECONDS.toNanos(8);
    private static final long LONGEST_NS = TimeUnit.MINUTES.toNanos(3);
    private static final long POLL_NS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final double NS_PER_S = 1e9;
    private static final double BYTES_PER_MB = 1e6;
    private static final Pattern CONNECTED_MATCH = Pattern.compile("connected=yes,match_index=(\\d+)");

    @Option(
            names = "--log-mb",
            paramLabel = "MB",
            defaultValue = "2200",
            description = "size of the log to copy; default: 2200")
    private long logMb;

    @Option(
            names = "--rate",
            paramLabel = "N",
            description = "appends per second (default: half of the cluster's maximum)")
    private double rate;

    @Option(
            names = "--durability",
            paramLabel = "fsync|page-cache",
            defaultValue = "fsync",
            description = "the nodes' durability; default: fsync")
    private String durability;

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "1",
            description = "number of measurements; default: 1")
    private int rounds;

    @Spec
    private CommandSpec spec;

    private CatchUpMain() {}

    /** Runs it and ends the process: 0, 1 if it failed, 2 for wrong arguments. */
    public static void main(final String[] arguments) {
        System.exit(Program.run("catch-up", new CatchUpMain(), arguments));
    }

    @Override
    public Integer call() throws Exception {
        Program.check(spec, logMb > 0, "--log-mb", "must be positive");
        Program.check(spec, rate >= 0, "--rate", "must be positive");
        Program.check(spec, rounds > 0, "--rounds", "must be positive");
        try (LocalCluster cluster = LocalCluster.launch(MEMBERS, "--durability=" + durability)) {
            final double saturated = fill(cluster);
            final double appends = rate > 0 ? rate : saturated / 2;
            System.out.println(String.format(
                    Locale.ROOT, "%,.0f appends/s saturated; %,.0f while a follower catches up", saturated, appends));
            for (int i = 0; i < rounds; i++) {
                catchUp(cluster, appends);
            }
        }
        return 0;
    }

    /** Fills the log. Returns the most appends a second that the cluster took. */
    private double fill(final LocalCluster cluster) throws IOException {
        final InetSocketAddress leader = cluster.address(cluster.awaitLeader());
        double best = 0;
        while (logMb(NodeQuery.status(leader)) < logMb) {
            try (ClosedLoop load = new ClosedLoop(leader, CONNECTIONS, IN_FLIGHT, PAYLOAD_BYTES)) {
                best = Math.max(best, load.run(0, FILL_NS).appendsPerSecond());
            }
        }
        return best;
    }

    private static void catchUp(final LocalCluster cluster, final double appends) throws Exception {
        final int leader = cluster.awaitLeader();
        final int follower = cluster.next(leader);
        final String term = NodeQuery.status(cluster.address(leader)).get("term");
        final LoadResult before;
        try (OpenLoop load = new OpenLoop(cluster.addresses(), CONNECTIONS, PAYLOAD_BYTES)) {
            before = load.run(appends, WARM_UP_NS, BEFORE_NS);
        }
        cluster.wipe(follower);
        try (OpenLoop load = new OpenLoop(cluster.addresses(), CONNECTIONS, PAYLOAD_BYTES)) {
            final FutureTask<LoadResult> meanwhile = new FutureTask<>(() -> load.run(appends, WARM_UP_NS, LONGEST_NS));
            final Thread loader = new Thread(meanwhile, "load");
            loader.start();
            Thread.sleep(TimeUnit.NANOSECONDS.toMillis(WARM_UP_NS));
            final long startNs = System.nanoTime();
            final double mb;
            final double seconds;
            try {
                cluster.start(follower);
                mb = awaitMatch(cluster.address(leader), term, follower, meanwhile);
                seconds = (System.nanoTime() - startNs) / NS_PER_S;
            } finally {
                load.stop();
                loader.join();
            }
            System.out.println(String.format(
                    Locale.ROOT,
                    "%,.0f MB in %.1f s: %.0f MB/s%n  latency in ms before:    %s%n  latency in ms meanwhile: %s",
                    mb,
                    seconds,
                    mb / seconds,
                    before.latencyText(),
                    meanwhile.get().latencyText()));
        }
    }

    /**
     * Waits until a follower has all that its leader had one poll earlier; fails if the load ends before. Returns the
     * length of the log in MB.
     */
    private static double awaitMatch(
            final InetSocketAddress leader, final String term, final int follower, final FutureTask<?> load)
            throws IOException {
        final long deadlineNs = System.nanoTime() + LONGEST_NS;
        long wanted = Long.MAX_VALUE;
        while (System.nanoTime() - deadlineNs < 0 && !load.isDone()) {
            final Map<String, String> status = NodeQuery.status(leader);
            if (!status.isEmpty()) {
                if (!"leader".equals(status.get("role")) || !term.equals(status.get("term"))) {
                    throw new IOException("the leader of term " + term + " lost leadership");
                }
                final Matcher match = CONNECTED_MATCH.matcher(status.get("member_" + follower));
                if (match.find() && Long.parseLong(match.group(1)) >= wanted) {
                    return logMb(status);
                }
                wanted = Long.parseLong(status.get("last_index"));
            }
            LockSupport.parkNanos(POLL_NS);
        }
        throw new IOException(
                load.isDone()
                        ? "the load has ended before member " + follower + " was up to date"
                        : "member " + follower + " is not up to date after "
                                + TimeUnit.NANOSECONDS.toSeconds(LONGEST_NS) + " s: try a lower --rate");
    }

    private static double logMb(final Map<String, String> status) {
        return Long.parseLong(status.getOrDefault("log_bytes", "0")) / BYTES_PER_MB;
    }
}
