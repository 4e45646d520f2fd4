package io.quorumlog.bench;

import java.io.IOException;
import java.time.LocalDate;
import java.time.ZoneOffset;
import java.util.Locale;
import org.jspecify.annotations.NullMarked;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/** The options that {@code scripts/bench compare} and {@code raft} share, and the run that they describe. */
@NullMarked
final class CompareOptions {
    private static final double NS_PER_S = 1e9;

    @Option(names = "--rounds", paramLabel = "N", description = "turns per system; default: ${DEFAULT-VALUE}")
    private int rounds = 5;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            description = "length of one throughput or latency measurement, and of the load before a failover;"
                    + " default: ${DEFAULT-VALUE}")
    private double seconds = 2;

    @Option(
            names = "--warm-up",
            paramLabel = "S",
            description = "load for each column of the table before the rounds; default: ${DEFAULT-VALUE}")
    private double warmUp;

    @Option(
            names = "--kills",
            paramLabel = "N",
            description = "failovers of each kind per system; default: ${DEFAULT-VALUE}")
    private int kills;

    @Spec(Spec.Target.MIXEE)
    @SuppressWarnings("NullAway.Init") // picocli sets it.
    private CommandSpec spec;

    /** The arguments are the defaults. */
    CompareOptions(final double warmUp, final int kills) {
        this.warmUp = warmUp;
        this.kills = kills;
    }

    void check() {
        Program.check(spec, rounds > 0, "--rounds", "must be positive");
        Program.check(spec, seconds > 0, "--seconds", "must be positive");
        Program.check(spec, warmUp >= 0, "--warm-up", "must not be negative");
        Program.check(spec, kills > 0, "--kills", "must be positive");
    }

    /** Prints the method and the systems' configuration, measures, and prints the tables. */
    void run(final CompareRun run, final String configuration) throws IOException, InterruptedException {
        printMethod();
        System.out.println(configuration);
        final long turnNs = (long) (seconds * NS_PER_S);
        run.measureLoad(new Experiment(rounds, turnNs), (long) (warmUp * NS_PER_S));
        run.measureFailures(new Experiment(kills, turnNs));
        System.out.println(Statistics.LEGEND + "\n\n" + run.table().results());
        System.out.print(run.table().ratios());
    }

    private void printMethod() {
        System.out.printf(
                Locale.ROOT,
                """
                Measured on %s: %d cores, JDK %s, --rounds %d --seconds %s --warm-up %s --kills %d.
                Each system has three nodes on loopback and one client, which appends %d-byte entries to one log.
                  Throughput: %,d appends in flight. Latency: one in flight.
                  Warm-up: the same for each column of the table.
                  Memory: the mean resident size of the three nodes after the throughput measurement.
                  Pause: from the leader's failure until an append is acknowledged, with one sent every %d ms, on a new cluster.
                  The "failover" settings apply only to those clusters, because they could cause false failovers under load.

                """,
                LocalDate.now(ZoneOffset.UTC),
                Runtime.getRuntime().availableProcessors(),
                System.getProperty("java.version"),
                rounds,
                seconds,
                warmUp,
                kills,
                Contender.PAYLOAD_BYTES,
                CompareRun.IN_FLIGHT,
                CompareLoad.RETRY_MS);
    }
}
