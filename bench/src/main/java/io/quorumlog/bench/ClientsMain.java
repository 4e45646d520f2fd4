package io.quorumlog.bench;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.load.Append;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scripts/bench clients}: the loads of ordinary programs, at this build and at others. */
@Command(
        name = "scripts/bench clients",
        description = {
            "Measures many clients and many tails on three nodes with durability=fsync, alternating with one Redis"
                    + " (appendfsync always) if it is installed. Prints medians and ratios.",
            "The optional row ramp compares the first four seconds of load on new clusters with the later throughput, and"
                    + " takes 3 min per round. --seconds multiplies those four seconds. To run a part of that row, name"
                    + " ramp-append-LOAD or ramp-xadd-LOAD, where LOAD is 1, 50 or pipelines."
        },
        sortOptions = false)
final class ClientsMain implements Callable<Integer> {
    private static final List<String> ROWS = Stream.concat(
                    ClientLoad.GROUPS.stream().flatMap(List::stream).map(ClientLoad::name),
                    Stream.of(RestingClients.NAME))
            .toList();

    private static final List<String> ALL_ROWS = Stream.of(
                    ROWS.stream(), RampRow.ALL.stream().map(RampRow::name), Stream.of(RampRow.NAME_OF_ALL))
            .flatMap(names -> names)
            .toList();

    @Mixin
    private final ExperimentOptions options = new ExperimentOptions(ROWS, 7, 1, ExperimentOptions.REDIS);

    @Option(names = "--writers", description = "also measure APPENDONCE, with one writer per connection")
    private boolean hasWriters;

    private ClientsMain() {}

    public static void main(final String[] arguments) {
        System.exit(Program.run("clients", new ClientsMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        final Map<String, Path> builds = options.builds(ALL_ROWS);
        if (ROWS.stream().anyMatch(options::hasRow)) {
            try (options) {
                measureWarmSystems(options.launch(ALL_ROWS));
            }
        } else {
            System.out.println(Statistics.LEGEND);
        }
        for (final RampRow row : RampRow.ALL) {
            if (options.hasRow(RampRow.NAME_OF_ALL) || options.hasRow(row.name())) {
                row.measure(builds, options);
            }
        }
        return 0;
    }

    private void measureWarmSystems(final List<Contender> systems) throws IOException, InterruptedException {
        if (hasWriters) {
            systems.add(
                    1,
                    ClusterContender.launch("APPENDONCE", LocalCluster.root(), Append.once(Contender.PAYLOAD_BYTES)));
        }
        final Experiment experiment = options.experiment();
        experiment.warmUp(options.takeWarmUpNs(), ClientLoad.WARM_UP.at(systems));
        for (final List<ClientLoad> group : ClientLoad.GROUPS) {
            measure(group, systems);
        }
        if (options.hasRow(RestingClients.NAME)) {
            System.out.println(RestingClients.TITLE);
            for (final Contender system : systems) {
                System.out.printf(
                        "  %-16s %s%n",
                        system.name(), RestingClients.run(system.prepare(), experiment.rounds() * experiment.turnNs()));
            }
        }
    }

    private void measure(final List<ClientLoad> group, final List<Contender> systems)
            throws IOException, InterruptedException {
        final Map<ClientLoad, List<Series>> rows = new LinkedHashMap<>();
        group.stream()
                .filter(load -> options.hasRow(load.name()))
                .forEach(load -> rows.put(load, new ArrayList<>(load.at(systems))));
        if (rows.containsKey(ClientLoad.ONE)) {
            rows.get(ClientLoad.ONE)
                    .add(new Series(
                            "bare fdatasync", turnNs -> Sample.of(BareFlush.run(Contender.PAYLOAD_BYTES, turnNs))));
        }
        options.run(rows.values().stream().flatMap(List::stream).toList());
        rows.forEach((load, row) -> print(load, row, load.tails() > 0 ? rows.get(ClientLoad.UNREAD) : null));
    }

    /** {@code unread} is the same load without tails, or null. */
    private static void print(final ClientLoad load, final List<Series> row, final List<Series> unread) {
        System.out.println(load.title());
        for (int i = 0; i < row.size(); i++) {
            final Series series = row.get(i);
            final String tails =
                    unread == null ? "" : "  p50 relative to no tails: " + series.ratioTo(unread.get(i), Sample::p50Ms);
            final String rate = load.hasFixedRate() ? "" : " rate " + row.get(0).ratioTo(series, Sample::rate) + ",";
            final String ratios = "  quorumlog relative to this:" + rate + " p50 "
                    + row.get(0).ratioTo(series, Sample::p50Ms);
            System.out.println(series.text() + tails + (i == 0 ? "" : ratios));
        }
    }
}
