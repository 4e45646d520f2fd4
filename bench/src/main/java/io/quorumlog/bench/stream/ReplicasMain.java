package io.quorumlog.bench.stream;

import io.quorumlog.bench.Contender;
import io.quorumlog.bench.ExperimentOptions;
import io.quorumlog.bench.Program;
import io.quorumlog.bench.RedisContender;
import io.quorumlog.bench.Sample;
import io.quorumlog.bench.Series;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code scripts/bench replicas}: XADD with the same durability on both sides. */
@Command(
        name = "scripts/bench replicas",
        description =
                "Sends XADD to three nodes, and in turn to Redis 7.2 or later with two replicas and one WAITAOF 1 1 per batch. A row is CLIENTSxBATCH.",
        sortOptions = false)
final class ReplicasMain implements Callable<Integer> {
    private static final List<String> ROWS = List.of("8x128", "50x1", "1x1");

    @Mixin
    private final ExperimentOptions options = new ExperimentOptions(ROWS, 20, 0.5, ExperimentOptions.REDIS);

    private ReplicasMain() {}

    public static void main(final String[] arguments) {
        System.exit(Program.run("replicas", new ReplicasMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (options) {
            final List<Contender> all = options.launch(ROWS);
            final List<Contender> systems = List.copyOf(all);
            if (all.get(all.size() - 1) instanceof RedisContender redis) {
                redis.prepare();
                all.add(redis.newReplica());
                all.add(redis.newReplica());
            }
            for (final String row : ROWS) {
                if (options.hasRow(row)) {
                    measure(Integer.parseInt(row.split("x", -1)[0]), Integer.parseInt(row.split("x", -1)[1]), systems);
                }
            }
        }
        return 0;
    }

    private void measure(final int clients, final int batch, final List<Contender> systems)
            throws IOException, InterruptedException {
        final List<Series> row = new ArrayList<>();
        for (final Contender system : systems) {
            final Contender.Target target = system.prepare();
            final List<String> requests =
                    new ArrayList<>(Collections.nCopies(batch, "XADD log * p " + StreamLoad.PAYLOAD));
            if (system instanceof RedisContender) {
                requests.add("WAITAOF 1 1 0");
            }
            row.add(new Series(
                    system.name(),
                    turnNs -> Sample.time(
                            target.processes(),
                            () -> (long) batch
                                    * new BlockingClients(target.address(), clients, turnNs, () -> requests)
                                            .latenciesMs()
                                            .length)));
        }
        options.run(row);
        Series.printThroughput("XADD, " + clients + " clients with " + batch + " each", row);
    }
}
