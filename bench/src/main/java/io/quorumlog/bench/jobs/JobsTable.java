package io.quorumlog.bench.jobs;

import static io.quorumlog.bench.ResultTable.Measure.cost;
import static io.quorumlog.bench.ResultTable.Measure.rate;

import io.quorumlog.bench.ResultTable;
import io.quorumlog.bench.ResultTable.Measure;
import java.util.List;
import java.util.function.ToDoubleFunction;

/** The rows of the tables, and the measurement that each one shows. */
final class JobsTable {
    private record Row(Measure measure, Scenario scenario, ToDoubleFunction<Measurement> figure) {}

    private static final List<Row> ROWS = List.of(
            new Row(rate("Jobs per second, one at a time"), Scenario.ONE, Measurement::rate),
            new Row(
                    rate("The same, with `XACK` and the next read in one pipeline"),
                    Scenario.PIPELINED,
                    Measurement::rate),
            new Row(rate("Jobs per second, ten at a time"), Scenario.TEN, Measurement::rate),
            new Row(rate("Jobs per second, with the Java job library"), Scenario.LIBRARY, Measurement::rate),
            new Row(
                    cost("p99 at " + JobLoad.PACED_RATE + " jobs per second, ms", "%.1f"),
                    Scenario.LATENCY,
                    Measurement::p99Ms),
            new Row(cost("Pause when the leader is killed, ms", "%,.0f"), Scenario.KILL, Measurement::pauseMs),
            new Row(cost("The same, for clients of a follower", "%,.0f"), Scenario.FOLLOWER, Measurement::pauseMs),
            new Row(cost("The same, for the Java job library", "%,.0f"), Scenario.LIBRARY_KILL, Measurement::pauseMs),
            new Row(cost("Leader's CPU time per job, microseconds", "%,.0f"), Scenario.ONE, Measurement::cpuMicros),
            new Row(cost("Log bytes per job", "%,.0f"), Scenario.ONE, Measurement::logBytes));

    private JobsTable() {}

    static ResultTable create(final List<Broker> brokers) {
        final ResultTable table =
                new ResultTable(ROWS.stream().map(Row::measure).toList());
        brokers.forEach(broker -> table.addSystem(broker.name()));
        return table;
    }

    static void add(final ResultTable table, final String system, final Scenario scenario, final Measurement taken) {
        for (final Row row : ROWS) {
            if (row.scenario() == scenario) {
                table.add(system, row.measure(), row.figure().applyAsDouble(taken));
            }
        }
    }
}
