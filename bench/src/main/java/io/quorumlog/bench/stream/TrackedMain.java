package io.quorumlog.bench.stream;

import io.quorumlog.bench.Experiment;
import io.quorumlog.bench.Program;
import io.quorumlog.bench.Sample;
import io.quorumlog.bench.Series;
import io.quorumlog.bench.cluster.LocalCluster;
import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** {@code scripts/bench tracked}: what many tracked jobs cost one node. */
@Command(
        name = "scripts/bench tracked",
        description =
                "Measures XJOBGET of random keys in turn on nodes with many and with 2,000 tracked jobs (lookup), the CPU time of"
                        + " idle nodes with the most tracked jobs that fit and with as many plain ones (idle), and a start after kill -9 (restart).",
        showDefaultValues = true,
        sortOptions = false)
final class TrackedMain implements Callable<Integer> {
    private static final List<String> ROWS = List.of("lookup", "idle", "restart");
    private static final int FEW_JOBS = 2000;
    private static final int IDLE_PERIODS = 3;
    private static final long TURN_NS = TimeUnit.MILLISECONDS.toNanos(200);

    @Option(names = "--rows", paramLabel = "ROW", split = ",")
    private List<String> rows = ROWS;

    @Option(names = "--jobs", paramLabel = "N", description = "for lookup and restart")
    private int jobs = 200_000;

    @Option(names = "--table-bytes", paramLabel = "SIZE", description = "the nodes' setting")
    private String tableBytes = "64MiB";

    @Option(names = "--pairs", paramLabel = "N", description = "of turns, for lookup")
    private int pairs = 40;

    @Option(names = "--idle-seconds", paramLabel = "S", description = "for each of three periods")
    private int idleSeconds = 60;

    @Spec
    @SuppressWarnings("NullAway.Init") // picocli sets it.
    private CommandSpec spec;

    private TrackedMain() {}

    public static void main(String[] arguments) {
        System.exit(Program.run("tracked", new TrackedMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Program.check(spec, ROWS.containsAll(rows), "--rows", "must be among " + String.join(", ", ROWS));
        Program.check(spec, jobs > 0, "--jobs", "must be positive");
        Program.check(spec, pairs > 0, "--pairs", "must be positive");
        Program.check(spec, idleSeconds > 0, "--idle-seconds", "must be positive");
        for (String row : rows) {
            switch (row) {
                case "lookup" -> measureLookups();
                case "idle" -> measureIdle();
                default -> measureRestart();
            }
        }
        return 0;
    }

    private LocalCluster launch() {
        return LocalCluster.launch(1, "--table-bytes=" + tableBytes);
    }

    private void measureLookups() throws IOException, InterruptedException {
        try (LocalCluster large = launch();
                LocalCluster small = launch();
                TrackedQueue many = new TrackedQueue(large);
                TrackedQueue few = new TrackedQueue(small)) {
            many.create(jobs);
            few.create(FEW_JOBS);
            for (int keys : List.of(1, TrackedQueue.KEYS_PER_LOOKUP)) {
                List<Series> row = List.of(lookups(large, many, jobs, keys), lookups(small, few, FEW_JOBS, keys));
                new Experiment(pairs, TURN_NS).run(pairs * TURN_NS, row);
                Series.printThroughput("Random keys, " + keys + " per XJOBGET; each key counts as a request", row);
            }
        }
    }

    private static Series lookups(LocalCluster node, TrackedQueue queue, int jobs, int keys) {
        SplittableRandom random = new SplittableRandom(1);
        Series.Workload workload = turnNs -> Sample.time(node.processesFrom(1), () -> {
            long startNs = System.nanoTime();
            long found = 0;
            do {
                found += queue.lookUp(random.ints(keys, 0, jobs)).size();
            } while (System.nanoTime() - startNs < turnNs);
            return found;
        });
        return new Series(String.format(Locale.ROOT, "%,d jobs", jobs), workload);
    }

    /** The first period includes the work that the submissions have left, such as a sweep. */
    private void measureIdle() throws IOException, InterruptedException {
        try (LocalCluster plain = launch();
                LocalCluster full = launch();
                TrackedQueue plainQueue = new TrackedQueue(plain);
                TrackedQueue queue = new TrackedQueue(full)) {
            int accepted = queue.createFull();
            plainQueue.createPlain(accepted);
            for (int period = 1; period <= IDLE_PERIODS; period++) {
                Sample sample = Sample.time(List.of(full.process(1), plain.process(1)), () -> {
                    TimeUnit.SECONDS.sleep(idleSeconds);
                    return 0;
                });
                double percentNs = TimeUnit.SECONDS.toNanos(idleSeconds) / 100.0;
                System.out.printf(
                        Locale.ROOT,
                        "Idle period %d: %.2f%% of a core with %,d tracked jobs, and %.2f%% with as many plain ones%n",
                        period,
                        sample.cpuNs().get(0) / percentNs,
                        accepted,
                        sample.cpuNs().get(1) / percentNs);
            }
        }
    }

    private void measureRestart() throws IOException {
        try (LocalCluster node = launch();
                TrackedQueue before = new TrackedQueue(node)) {
            before.create(jobs);
            long hash = before.hashRecords(jobs);
            node.kill(1);
            node.restart(1);
            long startNs = System.nanoTime();
            node.awaitLeader();
            try (TrackedQueue after = new TrackedQueue(node)) {
                after.lookUp(IntStream.of(jobs - 1));
                double seconds = (System.nanoTime() - startNs) / 1e9;
                if (after.hashRecords(jobs) != hash) {
                    throw new IOException("the restart has changed the record of a job");
                }
                System.out.printf(
                        Locale.ROOT, "Restart: served after %.1f s, and all %,d jobs are unchanged%n", seconds, jobs);
            }
        }
    }
}
