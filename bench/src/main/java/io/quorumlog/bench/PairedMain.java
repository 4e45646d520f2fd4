package io.quorumlog.bench;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.load.Append;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code scripts/bench paired}: resolves differences of a few percent. The slices are so short that both loads meet the
 * same machine, and connecting and registering writers are not measured.
 */
@Command(
        name = "scripts/bench paired",
        description = {
            "Compares APPEND with APPENDONCE on the same three nodes, or with APPEND on another build, in pairs of short"
                    + " slices. Prints the CPU time per append, and the throughput ratio with its 95%% confidence interval."
        },
        sortOptions = false)
final class PairedMain implements Callable<Integer> {
    private static final int MEMBERS = 3;
    private static final int PAIRS_PER_CONNECTION = 50;
    private static final int WARM_UP_PAIRS = 3;
    private static final List<ClientLoad> LOADS = ClientLoad.GROUPS.stream()
            .flatMap(List::stream)
            .filter(load -> !load.hasFixedRate())
            .toList();

    @Option(
            names = "--rows",
            paramLabel = "ROW",
            split = ",",
            defaultValue = "1000,pipeline",
            description = "any of 1, 50, 1000, pipeline, pipelines; default: 1000,pipeline")
    private List<String> rows;

    @Option(names = "--pairs", paramLabel = "N", defaultValue = "200", description = "per row; default: 200")
    private int pairs;

    @Option(names = "--slice-ms", paramLabel = "MS", defaultValue = "100", description = "default: 100")
    private int sliceMs;

    @Option(
            names = "--warm-up",
            paramLabel = "S",
            defaultValue = "25",
            description = "seconds for the JVMs to compile, at the start and before each row; default: 25")
    private double warmUpSeconds;

    @Option(names = "--against", paramLabel = "CLONE", description = "another built clone of quorumlog to compare with")
    private Path clone;

    @Spec
    private CommandSpec spec;

    private PairedMain() {}

    /** Runs it and ends the process: 0, 1 if it failed, 2 for wrong arguments. */
    public static void main(final String[] arguments) {
        System.exit(Program.run("paired", new PairedMain(), arguments));
    }

    @Override
    public Integer call() throws IOException {
        final List<String> names = LOADS.stream().map(ClientLoad::name).toList();
        Program.check(spec, names.containsAll(rows), "--rows", "must be among " + String.join(", ", names));
        Program.check(spec, pairs > 1, "--pairs", "must be at least 2");
        Program.check(spec, sliceMs > 0, "--slice-ms", "must be positive");
        Program.check(
                spec,
                clone == null || Files.isExecutable(clone.resolve("scripts/node")),
                "--against",
                clone + " has no scripts/node");
        try (LocalCluster own = LocalCluster.launch(MEMBERS);
                LocalCluster other = clone == null ? null : LocalCluster.launch(clone, MEMBERS)) {
            run(ClientLoad.WARM_UP, own, other);
            for (final ClientLoad load : LOADS) {
                if (rows.contains(load.name())) {
                    run(load, own, other);
                }
            }
        }
        return 0;
    }

    /** The order must alternate, because a thousand connections can be several percent faster for being opened first. */
    private static void reconnect(final Slices earlier, final Slices later, final long sliceNs) throws IOException {
        earlier.close();
        later.close();
        earlier.connect();
        later.connect();
        for (int i = 0; i < WARM_UP_PAIRS; i++) {
            earlier.warmUp(sliceNs);
            later.warmUp(sliceNs);
        }
    }

    /** @param other null to compare with APPENDONCE */
    private void run(final ClientLoad load, final LocalCluster own, final LocalCluster other) throws IOException {
        final long sliceNs = TimeUnit.MILLISECONDS.toNanos(sliceMs);
        final Append plain = Append.of(Contender.PAYLOAD_BYTES);
        try (Slices first = new Slices(own, load, plain);
                Slices second = other == null
                        ? new Slices(own, load, Append.once(Contender.PAYLOAD_BYTES))
                        : new Slices(other, load, plain)) {
            for (final long startNs = System.nanoTime(); System.nanoTime() - startNs < warmUpSeconds * 1e9; ) {
                first.warmUp(sliceNs);
                second.warmUp(sliceNs);
            }
            if (load.equals(ClientLoad.WARM_UP)) {
                return;
            }
            // A fixed order could coincide with periodic work, such as starting a new log file.
            final Random random = new Random();
            for (int pair = 0; pair < pairs; pair++) {
                if (pair > 0 && pair % PAIRS_PER_CONNECTION == 0) {
                    final boolean isReversed = pair / PAIRS_PER_CONNECTION % 2 == 1;
                    reconnect(isReversed ? second : first, isReversed ? first : second, sliceNs);
                }
                final boolean isSwapped = random.nextBoolean();
                (isSwapped ? second : first).measure(sliceNs);
                (isSwapped ? first : second).measure(sliceNs);
            }
            final String name = other == null ? "APPENDONCE" : "other build";
            System.out.printf("%s%n  %-12s %s%n", load.title(), "", Slices.HEADER);
            System.out.printf("  %-12s %s%n  %-12s %s%n", "APPEND", first.text(), name, second.text());
            System.out.printf("  throughput of APPEND / %s: %s%n", name, Slices.ratio(first.rates(), second.rates()));
        }
    }
}
