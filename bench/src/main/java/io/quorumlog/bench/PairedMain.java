package io.quorumlog.bench;

import io.quorumlog.bench.load.Append;
import io.quorumlog.bench.load.ClosedLoop;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import org.agrona.CloseHelper;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/**
 * {@code scripts/bench paired}: resolves differences of a few percent. The slices are so short that both loads meet the
 * same machine, and connecting and registering writers are not measured.
 */
@Command(
        name = "scripts/bench paired",
        description = {
            "Compares APPEND with APPENDONCE on the same three nodes, or with APPEND on another build, in pairs of short"
                    + " slices. Prints the CPU time per append, and the throughput ratio with its 95%% confidence interval.",
            "Rows: 1, 50, 1000, pipeline, pipelines."
        },
        sortOptions = false)
final class PairedMain implements Callable<Integer> {
    private static final int ROUNDS_PER_CONNECTION = 50;
    private static final int WARM_UP_TURNS = 3;
    private static final List<ClientLoad> LOADS = ClientLoad.GROUPS.stream()
            .flatMap(List::stream)
            .filter(load -> !load.hasFixedRate())
            .toList();

    @Mixin
    private final ExperimentOptions options =
            new ExperimentOptions(List.of("1000", "pipeline"), 200, 0.1, ExperimentOptions.NO_REDIS);

    @Option(names = "--slice-ms", paramLabel = "MS", description = "like --seconds, in milliseconds")
    private Integer sliceMs;

    private PairedMain() {}

    public static void main(final String[] arguments) {
        System.exit(Program.run("paired", new PairedMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        options.seconds = sliceMs == null ? options.seconds : sliceMs / 1000.0;
        try (options) {
            final List<Contender> systems =
                    options.launch(LOADS.stream().map(ClientLoad::name).toList());
            options.experiment().warmUp(options.takeWarmUpNs(), ClientLoad.WARM_UP.at(systems));
            for (final ClientLoad load : LOADS) {
                if (options.hasRow(load.name())) {
                    measure(load, systems);
                }
            }
        }
        return 0;
    }

    private void measure(final ClientLoad load, final List<Contender> systems)
            throws IOException, InterruptedException {
        final int count = Math.max(2, systems.size());
        final ClosedLoop[] loops = new ClosedLoop[count];
        final List<Contender.Target> targets = new ArrayList<>();
        final List<Series> row = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            final int own = i;
            targets.add(systems.get(i % systems.size()).prepare());
            final String name =
                    i == 0 ? "APPEND" : i < systems.size() ? systems.get(i).name() : "APPENDONCE";
            row.add(new Series(
                    name, turnNs -> Sample.time(targets.get(own).processes(), () -> loops[own].burst(turnNs))));
        }
        final Experiment whole = options.experiment();
        for (int done = 0; done < whole.rounds(); done += ROUNDS_PER_CONNECTION) {
            try {
                // The order rotates, because a thousand connections can be several percent faster for being opened
                // first.
                for (int opened = 0; opened < count; opened++) {
                    int i = (done / ROUNDS_PER_CONNECTION + opened) % count;
                    loops[i] = load.connect(
                            targets.get(i),
                            i < systems.size() ? targets.get(i).append() : Append.once(Contender.PAYLOAD_BYTES));
                }
                new Experiment(Math.min(ROUNDS_PER_CONNECTION, whole.rounds() - done), whole.turnNs())
                        .run(done == 0 ? options.takeWarmUpNs() : WARM_UP_TURNS * whole.turnNs(), row);
            } finally {
                CloseHelper.closeAll(loops);
            }
        }
        Series.printThroughput(load.title(), row);
    }
}
