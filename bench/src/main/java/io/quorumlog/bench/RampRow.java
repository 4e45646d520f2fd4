package io.quorumlog.bench;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.cluster.NodeQuery;
import io.quorumlog.bench.load.Append;
import io.quorumlog.bench.load.ClosedLoop;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.jspecify.annotations.NullMarked;

/**
 * A row of {@code scripts/bench clients} that compares the first seconds of a load with its later throughput. Every round starts
 * new clusters. The later throughput is that of one cluster which has had this load for long, so that both figures of a share
 * come from the same round.
 */
@NullMarked
record RampRow(String command, Append append, ClientLoad load) {
    static final String NAME_OF_ALL = "ramp";

    static final List<RampRow> ALL = Stream.of(ClientLoad.ONE, ClientLoad.FIFTY, ClientLoad.PIPELINES)
            .flatMap(load -> Stream.of(
                    new RampRow("APPEND", Append.of(Contender.PAYLOAD_BYTES), load),
                    new RampRow("XADD", Append.of(Contender.PAYLOAD_BYTES, 2, "XADD", "s", "*", "f"), load)))
            .toList();

    /** The length of a measurement, in units of {@code --seconds}. */
    private static final int TURNS = 4;

    private enum Moment {
        START("directly after the start"),
        WARM("after the warm-up"),
        NEW_LEADER("on a new leader"),
        LATER("later");

        private final String title;

        Moment(final String title) {
            this.title = title;
        }
    }

    String name() {
        return NAME_OF_ALL + "-" + command.toLowerCase(Locale.ROOT) + "-" + load.name();
    }

    /** Measures these builds in turn, and prints the row. */
    void measure(final Map<String, Path> clones, final ExperimentOptions options)
            throws IOException, InterruptedException {
        final long measureNs = TURNS * options.experiment().turnNs();
        final List<Build> builds = new ArrayList<>();
        try {
            clones.forEach((name, clone) -> builds.add(new Build(this, name, clone, options.members())));
            for (final Build build : builds) {
                WarmUpWait.await(build.longRunning.prepare().processes());
            }
            new Experiment(options.experiment().rounds(), measureNs).run(options.fullWarmUpNs(), builds);
        } finally {
            CloseHelper.closeAll(builds);
        }
        System.out.printf(
                Locale.ROOT, "%s: the first %.1f s of %s, %s%n", name(), measureNs / 1e9, command, load.title());
        builds.forEach(build -> build.print(builds.get(0)));
    }

    private double rate(final Contender system, final long measureNs) throws IOException {
        try (ClosedLoop loop = load.connect(system.prepare(), append)) {
            return loop.run(0, measureNs).appendsPerSecond();
        }
    }

    /** One build's clusters, and their throughput round by round. */
    private static final class Build implements Experiment.Turn, AutoCloseable {
        private final RampRow row;
        private final String name;
        private final Path clone;
        private final int members;
        private final ClusterContender longRunning;
        private final Map<Moment, List<Double>> rates = new EnumMap<>(Moment.class);

        Build(final RampRow row, final String name, final Path clone, final int members) {
            this.row = row;
            this.name = name;
            this.clone = clone;
            this.members = members;
            longRunning = ClusterContender.launch(name, clone, members);
        }

        @Override
        public void take(final long turnNs, final boolean isCounted) throws IOException, InterruptedException {
            if (!isCounted) {
                row.rate(longRunning, turnNs);
                return;
            }
            try (ClusterContender started = ClusterContender.launch(name, clone, members)) {
                add(Moment.START, row.rate(started, turnNs));
            }
            try (ClusterContender started = ClusterContender.launch(name, clone, members)) {
                WarmUpWait.await(started.prepare().processes());
                add(Moment.WARM, row.rate(started, turnNs));
                if (members > 1) {
                    transferLeadership(started.cluster());
                    add(Moment.NEW_LEADER, row.rate(started, turnNs));
                }
            }
            add(Moment.LATER, row.rate(longRunning, turnNs));
        }

        private static void transferLeadership(final LocalCluster cluster) throws IOException {
            final int leader = cluster.awaitLeader();
            try (NodeQuery query = new NodeQuery(cluster.address(leader))) {
                query.ask("TRANSFER " + cluster.next(leader));
            }
        }

        private void add(final Moment moment, final double rate) {
            rates.computeIfAbsent(moment, first -> new ArrayList<>()).add(rate);
        }

        private List<Double> ratesAt(final Moment moment) {
            return Objects.requireNonNull(rates.get(moment));
        }

        void print(final Build own) {
            System.out.println("  " + name);
            rates.forEach((moment, values) -> {
                final double median = Statistics.median(values.stream().mapToDouble(Double::doubleValue));
                final String share =
                        moment == Moment.LATER ? "" : "  share " + Statistics.ratio(values, ratesAt(Moment.LATER));
                final String ratio = own == this
                        ? ""
                        : "  quorumlog relative to this " + Statistics.ratio(own.ratesAt(moment), values);
                System.out.printf(Locale.ROOT, "    %-24s %,9.0f/s%s%s%n", moment.title, median, share, ratio);
            });
        }

        @Override
        public void close() {
            longRunning.close();
        }
    }
}
