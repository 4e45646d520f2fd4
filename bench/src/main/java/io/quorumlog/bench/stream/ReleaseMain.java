package io.quorumlog.bench.stream;

import io.quorumlog.bench.ClusterContender;
import io.quorumlog.bench.Contender;
import io.quorumlog.bench.ExperimentOptions;
import io.quorumlog.bench.Program;
import io.quorumlog.bench.Sample;
import io.quorumlog.bench.Series;
import io.quorumlog.bench.WarmUpWait;
import io.quorumlog.bench.cluster.LocalCluster;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code scripts/bench release}: whether writes, or a reader that follows them, have become slower. The script builds the release, and passes it as a clone. */
@Command(
        name = "scripts/bench release COMMIT",
        description = {
            "Sends APPEND and XADD with redis-benchmark in turn to this build, to the release at COMMIT (0.3 or later), and to"
                    + " a control, which is a second cluster of this build. Prints ratios of the throughput and of the"
                    + " leader's CPU time per request. A difference that the control also shows is noise. In the rows read-*, the"
                    + " throughput is that of one reader that follows the appends, on the leader and then on a follower."
        },
        sortOptions = false)
final class ReleaseMain implements Callable<Integer> {
    /** The many streams come last, because gathering them would disturb later rows. */
    private static final List<Load> LOADS = List.of(
            new Load("append", "-c 8 -P 128 APPEND"),
            new Load("one", "-c 8 -P 128 XADD s * f"),
            new Load("50", "-c 50 XADD s * f"),
            new Load("read-1", "-c 1 APPEND"),
            new Load("read-50", "-c 50 APPEND"),
            new Load("read-pipelined", "-c 8 -P 128 APPEND"),
            new Load("many", "-c 8 -P 128 -r 100000 XADD s:__rand_int__ * f"));

    private static final List<String> ROWS = LOADS.stream().map(Load::name).toList();

    @Mixin
    private final ExperimentOptions options = new ExperimentOptions(ROWS, 40, 0.2, ExperimentOptions.NO_REDIS);

    /** @param arguments those of {@code redis-benchmark}, without the value at their end */
    private record Load(String name, String arguments) {
        List<Reader> readers() {
            return name.startsWith("read-") ? List.of(Reader.ON_LEADER, Reader.ON_FOLLOWER) : List.of(Reader.NONE);
        }
    }

    private enum Reader {
        NONE(""),
        ON_LEADER(", reader on the leader"),
        ON_FOLLOWER(", reader on a follower");

        private final String label;

        Reader(final String label) {
            this.label = label;
        }
    }

    private ReleaseMain() {}

    public static void main(final String[] arguments) {
        System.exit(Program.run("release", new ReleaseMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (options) {
            final List<Contender> systems = options.launch(ROWS);
            systems.add(options.launchThisBuild("control"));
            // Otherwise only the first cluster would get its load during its warm-up, and compile other code.
            for (final Contender system : systems) {
                WarmUpWait.await(system.prepare().processes());
            }
            for (final Load load : LOADS) {
                if (options.hasRow(load.name())) {
                    for (final Reader reader : load.readers()) {
                        measure(load, reader, systems);
                    }
                }
            }
        }
        return 0;
    }

    private void measure(final Load load, final Reader reader, final List<Contender> systems)
            throws IOException, InterruptedException {
        final String arguments = load.arguments() + " " + StreamLoad.PAYLOAD;
        final List<Series> row = new ArrayList<>();
        for (final Contender system : systems) {
            final Series.Workload writes = new RedisBenchmark(system.prepare(), arguments);
            row.add(new Series(system.name(), reader == Reader.NONE ? writes : followed(writes, reader, system)));
        }
        options.run(row);
        Series.printThroughput(load.name() + ": redis-benchmark " + load.arguments() + " VALUE" + reader.label, row);
        Series.printRatios("leader's CPU time per request", row, Sample::leaderCpuNsPerRequest);
    }

    private static Series.Workload followed(final Series.Workload writes, final Reader reader, final Contender system) {
        final LocalCluster cluster = ((ClusterContender) system).cluster();
        final int leader = cluster.awaitLeader();
        final int member = reader == Reader.ON_LEADER ? leader : cluster.next(leader);
        return new CaughtUpReader(writes, cluster.address(leader), cluster.address(member));
    }
}
