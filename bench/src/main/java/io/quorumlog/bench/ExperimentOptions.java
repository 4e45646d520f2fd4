package io.quorumlog.bench;

import io.quorumlog.bench.cluster.LocalCluster;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that the comparing benchmarks share, and the systems that they name. Closing it stops those. */
@NullMarked
public final class ExperimentOptions implements AutoCloseable {
    public static final String REDIS = "redis-server";
    public static final String NO_REDIS = "none";

    @Option(names = "--rows", paramLabel = "ROW", split = ",", description = "default: ${DEFAULT-VALUE}")
    private List<String> rows;

    @Option(
            names = {"--rounds", "--pairs"},
            paramLabel = "N",
            description = "per row; default: ${DEFAULT-VALUE}")
    private int rounds;

    @Option(names = "--seconds", paramLabel = "S", description = "per turn; default: ${DEFAULT-VALUE}")
    double seconds;

    @Option(
            names = "--warm-up",
            paramLabel = "S",
            description =
                    "seconds for each system's JVMs to compile; later rows get a quarter of it; default: the time of its rounds, times four")
    private @Nullable Double warmUpSeconds;

    @Option(names = "--redis", paramLabel = "PROGRAM", description = "none skips Redis; default: ${DEFAULT-VALUE}")
    private String redis;

    @Option(names = "--against", paramLabel = "CLONE", description = "another built clone of quorumlog to compare with")
    private List<Path> clones = new ArrayList<>();

    @Option(names = "--members", paramLabel = "N", description = "of each cluster; default: ${DEFAULT-VALUE}")
    private int members = 3;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it.
    private CommandSpec spec;

    private final List<Contender> systems = new ArrayList<>();
    private boolean isWarm;

    /** The arguments are the defaults. */
    public ExperimentOptions(final List<String> rows, final int rounds, final double seconds, final String redis) {
        this.rows = rows;
        this.rounds = rounds;
        this.seconds = seconds;
        this.redis = redis;
    }

    /** Checks the options, and returns the clones to measure by their names, starting with this one. */
    Map<String, Path> builds(final List<String> knownRows) {
        Program.check(spec, knownRows.containsAll(rows), "--rows", "must be among " + String.join(", ", knownRows));
        Program.check(spec, rounds > 0, "--rounds", "must be positive");
        Program.check(spec, members > 0, "--members", "must be positive");
        Program.check(spec, seconds > 0, "--seconds", "must be positive");
        final Map<String, Path> builds = new LinkedHashMap<>(Map.of("quorumlog", LocalCluster.root()));
        for (final Path clone : clones) {
            Program.check(
                    spec,
                    Files.isExecutable(clone.resolve("scripts/node")),
                    "--against",
                    clone + " has no scripts/node");
            final Path absolute = clone.toAbsolutePath().normalize();
            builds.put(absolute.toString(), absolute);
        }
        return builds;
    }

    int members() {
        return members;
    }

    /** Checks the options, and starts this build, the other builds and Redis. The list takes further systems. */
    public List<Contender> launch(final List<String> knownRows) throws IOException {
        builds(knownRows).forEach((name, clone) -> systems.add(ClusterContender.launch(name, clone, members)));
        try {
            if (!redis.equals(NO_REDIS)) {
                systems.add(new RedisContender(redis));
            }
        } catch (final IOException e) {
            if (spec.commandLine().getParseResult().hasMatchedOption("--redis")) {
                throw e;
            }
            System.out.println("without Redis: " + e.getMessage());
        }
        System.out.println(Statistics.LEGEND);
        return systems;
    }

    public Contender launchThisBuild(final String name) {
        return ClusterContender.launch(name, LocalCluster.root(), members);
    }

    public boolean hasRow(final String name) {
        return rows.contains(name);
    }

    Experiment experiment() {
        return new Experiment(rounds, (long) (seconds * 1e9));
    }

    /** The time of the next warm-up. */
    long takeWarmUpNs() {
        final double share = isWarm ? 0.25 : 1;
        isWarm = true;
        return (long) (share * fullWarmUpNs());
    }

    /** The time of a new system's warm-up. */
    long fullWarmUpNs() {
        return (long) (1e9 * (warmUpSeconds == null ? 4 * rounds * seconds : warmUpSeconds));
    }

    /** Measures one row. */
    public void run(final List<? extends Experiment.Turn> turns) throws IOException, InterruptedException {
        experiment().run(takeWarmUpNs(), turns);
    }

    @Override
    public void close() {
        systems.forEach(Contender::close);
    }
}
