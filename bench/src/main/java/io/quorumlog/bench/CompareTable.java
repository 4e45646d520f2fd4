package io.quorumlog.bench;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullUnmarked;

/** The results of {@code scripts/bench compare}, round by round, and their Markdown tables. */
@NullUnmarked
final class CompareTable {
    enum Metric {
        THROUGHPUT("Throughput", "Appends/s", "%,.0f"),
        P50("p50", "p50 ms", "%.2f"),
        P99("p99", "p99 ms", "%.2f"),
        FAILOVER("Failover", "Failover ms", "%,.0f"),
        MEMORY("Memory", "MiB per node", "%,.0f");

        private final String title;
        private final String titleWithUnit;
        private final String format;

        Metric(final String title, final String titleWithUnit, final String format) {
            this.title = title;
            this.titleWithUnit = titleWithUnit;
            this.format = format;
        }
    }

    private final Map<String, Map<Metric, List<Double>>> systems = new LinkedHashMap<>();

    /** Fixes a system's place in the tables. */
    void addSystem(final String system) {
        systems.computeIfAbsent(system, unknown -> new EnumMap<>(Metric.class));
    }

    /** Adds the next round's value. */
    void add(final String system, final Metric metric, final double value) {
        addSystem(system);
        systems.get(system)
                .computeIfAbsent(metric, unknown -> new ArrayList<>())
                .add(value);
    }

    /** Returns each system's medians with their intervals. */
    String results() {
        final StringBuilder table = header("System", metric -> metric.titleWithUnit);
        systems.forEach((system, values) -> table.append(row(
                system,
                metric -> Statistics.summary(
                        metric.format, values.get(metric).stream().mapToDouble(Double::doubleValue)))));
        return table.toString();
    }

    /** Returns how many times better one system is than each other one: above 1 is better in every column. */
    String ratios(final String ownSystem) {
        final Map<Metric, List<Double>> own = systems.get(ownSystem);
        final StringBuilder table = header("Compared with", metric -> metric.title);
        systems.forEach((system, other) -> {
            if (!system.equals(ownSystem)) {
                table.append(row(
                        system,
                        metric -> metric == Metric.THROUGHPUT
                                ? Statistics.ratio(own.get(metric), other.get(metric))
                                : Statistics.ratio(other.get(metric), own.get(metric))));
            }
        });
        return table.toString();
    }

    private static StringBuilder header(final String first, final Function<Metric, String> title) {
        return new StringBuilder(row(first, title)).append(row("---", metric -> "---"));
    }

    private static String row(final String first, final Function<Metric, String> cell) {
        return Arrays.stream(Metric.values())
                .map(cell)
                .collect(Collectors.joining(" | ", "| " + first + " | ", " |\n"));
    }
}
