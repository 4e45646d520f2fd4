package io.quorumlog.bench;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.load.Append;
import io.quorumlog.bench.load.LoadResult;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

/**
 * {@code scripts/bench clients}: the loads of ordinary programs, at this build and at others. A machine's speed changes
 * within minutes, so the contenders take short turns, and only figures of the same round are divided.
 */
@Command(
        name = "scripts/bench clients",
        description = {
            "Measures many clients and many tails on three nodes with durability=fsync, alternating with one Redis"
                    + " (appendfsync always) if it is installed. Prints medians, and ratios with their range."
        },
        sortOptions = false)
final class ClientsMain implements Callable<Integer> {
    private static final String OWN = "quorumlog";
    private static final String DISK = "bare fdatasync";
    private static final String REDIS = "redis-server";
    private static final List<String> ROWS = Stream.concat(
                    ClientLoad.GROUPS.stream().flatMap(List::stream).map(ClientLoad::name),
                    Stream.of(RestingClients.NAME))
            .toList();

    @Option(
            names = "--rows",
            paramLabel = "ROW",
            split = ",",
            description = "any of 1, 50, 1000, tails-0, tails-50, tails-200, pipeline, pipelines, rest; default: all")
    private List<String> rows = new ArrayList<>();

    @Option(
            names = "--rounds",
            paramLabel = "N",
            defaultValue = "7",
            description = "measurements per row and server; default: 7")
    private int rounds;

    @Option(
            names = "--seconds",
            paramLabel = "S",
            defaultValue = "1",
            description = "length of one measurement; default: 1")
    private double seconds;

    @Option(
            names = "--redis",
            paramLabel = "PROGRAM",
            description = "default: redis-server, if installed; none skips Redis")
    private String redis;

    @Option(names = "--against", paramLabel = "CLONE", description = "another built clone of quorumlog to compare with")
    private List<Path> clones = new ArrayList<>();

    @Option(names = "--writers", description = "also measure APPENDONCE, with one writer per connection")
    private boolean hasWriters;

    @Spec
    private CommandSpec spec;

    private final List<Contender> contenders = new ArrayList<>();

    private ClientsMain() {}

    /** Runs it and ends the process: 0, 1 if it failed, 2 for wrong arguments. */
    public static void main(final String[] arguments) {
        System.exit(Program.run("clients", new ClientsMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        Program.check(spec, ROWS.containsAll(rows), "--rows", "must be among " + String.join(", ", ROWS));
        Program.check(spec, rounds > 0, "--rounds", "must be positive");
        Program.check(spec, seconds > 0, "--seconds", "must be positive");
        for (final Path clone : clones) {
            Program.check(
                    spec,
                    Files.isExecutable(clone.resolve("scripts/node")),
                    "--against",
                    clone + " has no scripts/node");
        }
        try {
            launch();
            measureAll();
        } finally {
            contenders.forEach(Contender::close);
        }
        return 0;
    }

    private void launch() throws IOException {
        contenders.add(ClusterContender.launch(OWN, LocalCluster.root()));
        if (hasWriters) {
            contenders.add(
                    ClusterContender.launch("APPENDONCE", LocalCluster.root(), Append.once(Contender.PAYLOAD_BYTES)));
        }
        clones.stream()
                .map(clone -> clone.toAbsolutePath().normalize())
                .distinct()
                .forEach(clone -> contenders.add(ClusterContender.launch(clone.toString(), clone)));
        if (redis == null) {
            try {
                contenders.add(new RedisContender(REDIS));
            } catch (final IOException e) {
                System.out.println("without Redis: " + e.getMessage());
            }
        } else if (!redis.equals("none")) {
            contenders.add(new RedisContender(redis));
        }
    }

    private void measureAll() throws IOException, InterruptedException {
        for (final Contender contender : contenders) {
            ClientLoad.WARM_UP.run(contender.prepare(), 2 * rounds * turnNs());
        }
        for (final List<ClientLoad> group : ClientLoad.GROUPS) {
            final Map<ClientLoad, Map<String, Series>> results =
                    measure(group.stream().filter(load -> isWanted(load.name())).toList());
            final Map<String, Series> unread = results.getOrDefault(ClientLoad.UNREAD, Map.of());
            results.forEach((load, row) -> print(load, row, load.tails() > 0 ? unread : Map.of()));
        }
        if (isWanted(RestingClients.NAME)) {
            System.out.println(RestingClients.TITLE);
            for (final Contender contender : contenders) {
                printLine(contender.name(), RestingClients.run(contender.prepare(), rounds * turnNs()));
            }
        }
    }

    private boolean isWanted(final String row) {
        return rows.isEmpty() || rows.contains(row);
    }

    private long turnNs() {
        return (long) (seconds * TimeUnit.SECONDS.toNanos(1));
    }

    private Map<ClientLoad, Map<String, Series>> measure(final List<ClientLoad> loads) throws IOException {
        final Map<ClientLoad, Map<String, Series>> results = new LinkedHashMap<>();
        for (final ClientLoad load : loads) {
            results.put(load, new LinkedHashMap<>());
            for (final Contender contender : contenders) {
                load.run(contender.prepare(), rounds * turnNs() / 2); // for the JVMs to compile
            }
        }
        final List<Contender> order = new ArrayList<>(contenders);
        for (int round = 0; round < rounds; round++) {
            for (final Contender contender : order) {
                for (final ClientLoad load : loads) {
                    add(results.get(load), contender.name(), load.run(contender.prepare(), turnNs()));
                }
            }
            if (loads.contains(ClientLoad.ONE)) {
                add(results.get(ClientLoad.ONE), DISK, BareFlush.run(Contender.PAYLOAD_BYTES, turnNs()));
            }
            Collections.reverse(order);
        }
        return results;
    }

    private static void add(final Map<String, Series> row, final String name, final LoadResult result) {
        row.computeIfAbsent(name, unknown -> new Series()).add(result);
    }

    private static void print(
            final ClientLoad load, final Map<String, Series> results, final Map<String, Series> unread) {
        System.out.println(load.title());
        final Series own = results.get(OWN);
        results.forEach((name, series) -> {
            final StringBuilder line = new StringBuilder(series.text());
            if (unread.containsKey(name)) {
                line.append("  p50 relative to no tails: ").append(series.ratioTo(unread.get(name), Series.P50));
            }
            if (series != own) {
                line.append("  ").append(OWN).append(" relative to this:");
                if (!load.hasFixedRate()) {
                    line.append(" rate ")
                            .append(own.ratioTo(series, Series.RATE))
                            .append(',');
                }
                line.append(" p50 ").append(own.ratioTo(series, Series.P50));
            }
            printLine(name, line.toString());
        });
    }

    private static void printLine(final String name, final String figures) {
        System.out.printf("  %-16s %s%n", name, figures);
    }
}
