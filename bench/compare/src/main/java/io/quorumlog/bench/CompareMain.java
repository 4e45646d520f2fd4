package io.quorumlog.bench;

import io.quorumlog.bench.ResultTable.Measure;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scripts/bench compare}: quorumlog, Kafka and Redis under the same load. */
@Command(
        name = "scripts/bench compare",
        description = "Measures quorumlog, Kafka and Redis in turn, with three nodes each. Prints their configuration,"
                + " and throughput, latency, failover time and memory as ratios.",
        sortOptions = false)
@NullMarked
final class CompareMain implements Callable<Integer> {
    private static final List<Measure> MEASURES = List.of(
            CompareRun.THROUGHPUT, CompareRun.P50, CompareRun.P99, LeaderFailure.KILLED.pause(), CompareRun.MEMORY);

    /** On two cores, both Kafka and quorumlog need about a minute to reach their steady speed. */
    @Mixin
    private final CompareOptions options = new CompareOptions(60, 3);

    @Option(names = "--redis", paramLabel = "PROGRAM", description = "default: redis-server; none skips Redis")
    private String redis = "redis-server";

    private CompareMain() {}

    public static void main(final String[] arguments) {
        // The clients would log every attempt to reach a node that is starting or was killed.
        System.setProperty("org.slf4j.simpleLogger.defaultLogLevel", "off");
        System.exit(Program.run("compare", new CompareMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        options.check();
        final List<ComparedCluster.Launcher> systems =
                new ArrayList<>(List.of(ComparedQuorumLog::new, ComparedKafka::new));
        String configuration = ComparedQuorumLog.CONFIGURATION + ComparedKafka.configuration();
        if (!redis.equals("none")) {
            configuration += ComparedRedis.configuration(redis);
            systems.add(shortTimeouts -> new ComparedRedis(redis, shortTimeouts));
        }
        options.run(new CompareRun(systems, MEASURES), configuration);
        return 0;
    }
}
