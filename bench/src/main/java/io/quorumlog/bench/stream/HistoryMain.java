package io.quorumlog.bench.stream;

import io.quorumlog.bench.ClusterContender;
import io.quorumlog.bench.Contender;
import io.quorumlog.bench.ExperimentOptions;
import io.quorumlog.bench.Program;
import io.quorumlog.bench.Sample;
import io.quorumlog.bench.Series;
import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.client.internal.Access;
import io.quorumlog.store.os.AdvisedFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code scripts/bench history}: many interleaved streams, whose messages are scattered over the log. */
@Command(
        name = "scripts/bench history",
        description =
                "Eight clients read whole random streams, with all files in the page cache (warm), and with none beside a writer (cold). Before that, it waits until the messages are gathered, beside a client in the row writer. The row restart kills all nodes, and compaction frees the originals.",
        sortOptions = false)
final class HistoryMain implements Callable<Integer> {
    private static final List<String> ROWS = List.of("writer", "warm", "cold", "restart", "compaction");
    private static final int READERS = 8;
    private static final int PACK_MESSAGES = 16;
    private static final int WRITER_TURNS = 3;
    private static final int FILL_PIPELINE = 2000;

    @Mixin
    private final ExperimentOptions options = new ExperimentOptions(ROWS, 6, 1, ExperimentOptions.REDIS);

    @Option(names = "--streams", paramLabel = "N", description = "default: ${DEFAULT-VALUE}")
    private int streams = 40_000;

    @Option(names = "--messages", paramLabel = "N", description = "per stream; default: ${DEFAULT-VALUE}")
    private int messages = 100;

    @Option(
            names = "--slowly",
            description = "waits for gathering after every 16 messages per stream, so that packs lie apart")
    private boolean isSlow;

    private HistoryMain() {}

    public static void main(final String[] arguments) {
        System.exit(Program.run("history", new HistoryMain(), arguments));
    }

    @Override
    public Integer call() throws IOException, InterruptedException {
        try (options) {
            final List<Contender> systems = options.launch(ROWS);
            final List<ClusterContender> clusters = systems.stream()
                    .filter(ClusterContender.class::isInstance)
                    .map(ClusterContender.class::cast)
                    .toList();
            for (final Contender system : systems) {
                fill(system);
            }
            if (options.hasRow("warm")) {
                warm(systems);
            }
            if (options.hasRow("cold")) {
                cold(clusters);
            }
            for (int i = 0; i < clusters.size() && options.hasRow("restart"); i++) {
                restart(clusters.get(i));
            }
            for (int i = 0; i < clusters.size() && options.hasRow("compaction"); i++) {
                final GatheringWatch watch = new GatheringWatch(clusters.get(i));
                watch.compact();
                watch.printBytes("after compaction", (long) streams * messages);
            }
        }
        return 0;
    }

    private void fill(final Contender system) throws IOException, InterruptedException {
        final long total = (long) streams * messages;
        if (!(system instanceof ClusterContender cluster)) {
            add(system, 0, total);
            return;
        }
        final GatheringWatch watch = new GatheringWatch(cluster);
        final long step = isSlow && watch.gathers() ? (long) PACK_MESSAGES * streams : total;
        double seconds = 0;
        for (long first = 0; first < total; first += step) {
            add(system, first, Math.min(total, first + step));
            if (step == total) {
                watch.printBytes("as written", total);
            }
            if (watch.gathers() && first == 0 && options.hasRow("writer")) {
                writeBeside(watch, system.prepare());
            }
            seconds += watch.gathers() ? watch.awaitEnd() : 0;
        }
        if (watch.gathers()) {
            watch.printBytes(String.format(Locale.ROOT, "after %.0f s of gathering", seconds), total);
        }
    }

    private void add(final Contender system, final long from, final long to) throws IOException {
        try (NodeQuery query = new NodeQuery(system.prepare().address())) {
            for (long first = from; first < to; first += FILL_PIPELINE) {
                query.ask(LongStream.range(first, Math.min(to, first + FILL_PIPELINE))
                        .mapToObj(i -> "XADD s" + i % streams + " * p " + StreamLoad.PAYLOAD)
                        .toList());
            }
        }
    }

    /** The messages must still be too young to be gathered. */
    private static void writeBeside(final GatheringWatch watch, final Contender.Target target)
            throws IOException, InterruptedException {
        final String alone = writersMedians(target);
        watch.awaitStart();
        System.out.println(
                "  a writer's p50 in ms: " + alone + " before gathering, and " + writersMedians(target) + " beside it");
    }

    private static String writersMedians(final Contender.Target target) throws IOException, InterruptedException {
        final List<String> medians = new ArrayList<>();
        while (medians.size() < WRITER_TURNS) {
            medians.add(String.format(
                    Locale.ROOT,
                    "%.2f",
                    median(write(target, TimeUnit.SECONDS.toNanos(1)).latenciesMs())));
        }
        return String.join(", ", medians);
    }

    private BlockingClients read(final Contender.Target target, final long turnNs) {
        return new BlockingClients(
                target.address(),
                READERS,
                turnNs,
                () -> List.of("XRANGE s" + ThreadLocalRandom.current().nextInt(streams) + " - +"));
    }

    private static BlockingClients write(final Contender.Target target, final long turnNs) {
        return new BlockingClients(target.address(), 1, turnNs, () -> List.of("XADD log * p " + StreamLoad.PAYLOAD));
    }

    private static List<Path> leadersFiles(final LocalCluster cluster) throws IOException {
        try (Stream<Path> files = Files.list(cluster.dataDirectory(cluster.awaitLeader()))) {
            return files.filter(file -> file.toString().endsWith(".cq4"))
                    .sorted()
                    .toList();
        }
    }

    private void warm(final List<Contender> systems) throws IOException, InterruptedException {
        final List<Series> row = new ArrayList<>();
        for (final Contender system : systems) {
            for (final Path file :
                    system instanceof ClusterContender own ? leadersFiles(own.cluster()) : List.<Path>of()) {
                Files.copy(file, OutputStream.nullOutputStream());
            }
            final Contender.Target target = system.prepare();
            row.add(new Series(
                    system.name(),
                    turnNs -> Sample.time(
                            target.processes(), () -> read(target, turnNs).latenciesMs().length)));
        }
        options.run(row);
        Series.printThroughput("streams read, page cache warm", row);
    }

    private void cold(final List<ClusterContender> clusters) throws IOException, InterruptedException {
        final List<Series> row = new ArrayList<>();
        final List<List<Double>> slowdowns = new ArrayList<>();
        for (final ClusterContender system : clusters) {
            final Contender.Target target = system.prepare();
            final List<Path> files = leadersFiles(system.cluster());
            final List<Double> own = new ArrayList<>();
            slowdowns.add(own);
            row.add(new Series(
                    system.name(), turnNs -> coldTurn(target, files.subList(0, files.size() - 1), turnNs, own)));
        }
        options.run(row);
        Series.printThroughput("streams read, page cache cold", row);
        for (int i = 0; i < row.size(); i++) {
            final double[] sorted = slowdowns.get(i).stream()
                    .mapToDouble(Double::doubleValue)
                    .sorted()
                    .toArray();
            System.out.printf(
                    Locale.ROOT,
                    "  a writer's p50 at %s: %.1f times that without readers (%.1f to %.1f)%n",
                    row.get(i).name(),
                    median(sorted),
                    sorted[0],
                    sorted[sorted.length - 1]);
        }
    }

    private Sample coldTurn(
            final Contender.Target target, final List<Path> files, final long turnNs, final List<Double> slowdowns)
            throws IOException, InterruptedException {
        for (final Path file : files) {
            try (AdvisedFile advised = new AdvisedFile(file)) {
                advised.doNotNeed(0, 0);
            }
        }
        final double aloneMs = median(write(target, turnNs / 4).latenciesMs());
        final BlockingClients writer = write(target, turnNs);
        final Sample sample =
                Sample.time(target.processes(), () -> read(target, turnNs).latenciesMs().length);
        slowdowns.add(median(writer.latenciesMs()) / aloneMs);
        return sample;
    }

    private static double median(final double[] sorted) {
        return sorted[sorted.length / 2];
    }

    private static void restart(final ClusterContender system) throws IOException {
        final LocalCluster cluster = system.cluster();
        final long startNs = System.nanoTime();
        IntStream.rangeClosed(1, cluster.addresses().size()).forEach(cluster::kill);
        for (int id = 1; id <= cluster.addresses().size(); id++) {
            cluster.restart(id);
        }
        try (NodeQuery query =
                new NodeQuery(cluster.address(cluster.awaitLeader()), Access.ANONYMOUS, TimeUnit.MINUTES.toNanos(1))) {
            query.ask("XLEN s0");
        }
        System.out.printf(
                Locale.ROOT,
                "%s: streams are served %.1f s after kill -9 of all nodes%n",
                system.name(),
                (System.nanoTime() - startNs) / 1e9);
    }
}
