package io.quorumlog.bench;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import org.jspecify.annotations.NullMarked;

/** Figures round by round, and their Markdown tables: a row for each measure, and a column for each system. */
@NullMarked
public final class ResultTable {
    public record Measure(String title, String format, boolean isHigherBetter) {
        public static Measure rate(final String title) {
            return new Measure(title, "%,.0f", true);
        }

        /** A time or a size, of which less is better. */
        public static Measure cost(final String title, final String format) {
            return new Measure(title, format, false);
        }
    }

    private record Cell(String system, Measure measure) {}

    private final List<Measure> measures;
    private final Set<String> systems = new LinkedHashSet<>();
    private final Map<Cell, List<Double>> rounds = new HashMap<>();

    /** The tables show only these measures, and only those of them that the first system has figures for. */
    public ResultTable(final List<Measure> measures) {
        this.measures = measures;
    }

    /** Fixes a system's place in the tables. The first system is compared with the others. */
    public void addSystem(final String system) {
        systems.add(system);
    }

    /** Adds the next round's figure. NaN means that the system has none. */
    public void add(final String system, final Measure measure, final double figure) {
        addSystem(system);
        if (!Double.isNaN(figure)) {
            rounds.computeIfAbsent(new Cell(system, measure), cell -> new ArrayList<>())
                    .add(figure);
        }
    }

    /** Returns the medians with their intervals. */
    public String results() {
        return table(
                "Measure",
                List.copyOf(systems),
                (measure, figures) ->
                        Statistics.summary(measure.format(), figures.stream().mapToDouble(Double::doubleValue)));
    }

    /** Returns how many times better the first system is, round by round. Above 1 is better in every row. */
    public String ratios() {
        return table(
                "How many times better " + firstSystem() + " is than",
                systems.stream().skip(1).toList(),
                (measure, other) -> {
                    final List<Double> own = figures(firstSystem(), measure);
                    return measure.isHigherBetter() ? Statistics.ratio(own, other) : Statistics.ratio(other, own);
                });
    }

    private String table(
            final String title, final List<String> columns, final BiFunction<Measure, List<Double>, String> cell) {
        final StringBuilder table = new StringBuilder("| " + title + " | " + String.join(" | ", columns) + " |\n|");
        table.append(" --- |".repeat(columns.size() + 1)).append('\n');
        for (final Measure measure : measures) {
            if (!figures(firstSystem(), measure).isEmpty()) {
                table.append(columns.stream()
                        .map(system -> figures(system, measure))
                        .map(figures -> figures.isEmpty() ? "" : cell.apply(measure, figures))
                        .collect(joining(" | ", "| " + measure.title() + " | ", " |\n")));
            }
        }
        return table.toString();
    }

    private String firstSystem() {
        return systems.iterator().next();
    }

    private List<Double> figures(final String system, final Measure measure) {
        return rounds.getOrDefault(new Cell(system, measure), List.of());
    }
}
