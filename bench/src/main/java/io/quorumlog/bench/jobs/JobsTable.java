package io.quorumlog.bench.jobs;

import static java.util.stream.Collectors.joining;

import io.quorumlog.bench.Statistics;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.function.ToDoubleFunction;

/** The measurements, round by round, and their Markdown tables. The first system is this build. */
final class JobsTable {
    private record Row(String title, Scenario scenario, ToDoubleFunction<Measurement> figure, String format) {}

    private record Key(String system, Scenario scenario) {}

    private static final List<Row> ROWS = List.of(
            new Row("Jobs per second, one at a time", Scenario.ONE, Measurement::rate, "%,.0f"),
            new Row(
                    "The same, with `XACK` and the next read in one pipeline",
                    Scenario.PIPELINED,
                    Measurement::rate,
                    "%,.0f"),
            new Row("Jobs per second, ten at a time", Scenario.TEN, Measurement::rate, "%,.0f"),
            new Row("Jobs per second, with the Java job library", Scenario.LIBRARY, Measurement::rate, "%,.0f"),
            new Row(
                    "p99 at " + JobLoad.PACED_RATE + " jobs per second, ms",
                    Scenario.LATENCY,
                    Measurement::p99Ms,
                    "%.1f"),
            new Row("Pause when the leader is killed, ms", Scenario.KILL, Measurement::pauseMs, "%,.0f"),
            new Row("The same, for clients of a follower", Scenario.FOLLOWER, Measurement::pauseMs, "%,.0f"),
            new Row("The same, for the Java job library", Scenario.LIBRARY_KILL, Measurement::pauseMs, "%,.0f"),
            new Row("Leader's CPU time per job, microseconds", Scenario.ONE, Measurement::cpuMicros, "%,.0f"),
            new Row("Log bytes per job", Scenario.ONE, Measurement::logBytes, "%,.0f"));

    private final List<String> systems;
    private final Map<Key, List<Measurement>> rounds = new HashMap<>();

    JobsTable(final List<String> systems) {
        this.systems = systems;
    }

    void add(final String system, final Scenario scenario, final Measurement measurement) {
        rounds.computeIfAbsent(new Key(system, scenario), key -> new ArrayList<>())
                .add(measurement);
    }

    String results() {
        return table(
                "Measure",
                systems,
                (row, values) ->
                        Statistics.summary(row.format(), values.stream().mapToDouble(Double::doubleValue)));
    }

    String ratios() {
        return table(
                systems.get(0) + " divided by",
                systems.subList(1, systems.size()),
                (row, values) -> Statistics.ratio(values(systems.get(0), row), values));
    }

    private String table(
            final String title, final List<String> columns, final BiFunction<Row, List<Double>, String> cell) {
        final StringBuilder table = new StringBuilder("| " + title + " | " + String.join(" | ", columns) + " |\n|");
        table.append(" --- |".repeat(columns.size() + 1)).append('\n');
        for (final Row row : ROWS) {
            if (!values(systems.get(0), row).isEmpty()) {
                table.append(columns.stream()
                        .map(system -> values(system, row))
                        .map(values -> values.isEmpty() ? "" : cell.apply(row, values))
                        .collect(joining(" | ", "| " + row.title() + " | ", " |\n")));
            }
        }
        return table.toString();
    }

    private List<Double> values(final String system, final Row row) {
        return rounds.getOrDefault(new Key(system, row.scenario()), List.of()).stream()
                .map(row.figure()::applyAsDouble)
                .filter(value -> !value.isNaN())
                .toList();
    }
}
