package io.quorumlog.bench;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;

/** One workload at one system, and its samples round by round. */
public final class Series implements Experiment.Turn {
    /** Runs for about the given time. */
    public interface Workload {
        Sample run(long turnNs) throws IOException, InterruptedException;
    }

    private final String name;
    private final Workload workload;
    private final List<Sample> samples = new ArrayList<>();

    public Series(final String name, final Workload workload) {
        this.name = name;
        this.workload = workload;
    }

    @Override
    public void take(final long turnNs, final boolean isCounted) throws IOException, InterruptedException {
        final Sample sample = workload.run(turnNs);
        if (isCounted) {
            samples.add(sample);
        }
    }

    public String name() {
        return name;
    }

    double median(final ToDoubleFunction<Sample> figure) {
        return Statistics.median(samples.stream().mapToDouble(figure));
    }

    public String ratioTo(final Series other, final ToDoubleFunction<Sample> figure) {
        return Statistics.ratio(values(figure), other.values(figure));
    }

    private List<Double> values(final ToDoubleFunction<Sample> figure) {
        return samples.stream().map(figure::applyAsDouble).toList();
    }

    /** One line with its name and all that it has measured. */
    public String text() {
        final StringBuilder text = new StringBuilder(String.format("  %-16s", name))
                .append(column(" %,9.0f/s", Sample::rate))
                .append(column("  p50 %6.3f ms", Sample::p50Ms))
                .append(column("  p99 %6.2f ms", Sample::p99Ms));
        final long requests = samples.stream().mapToLong(Sample::requests).sum();
        for (int i = 0; i < samples.get(0).cpuNs().size(); i++) {
            final int process = i;
            final long ns = samples.stream()
                    .mapToLong(sample -> sample.cpuNs().get(process))
                    .sum();
            text.append(i == 0 ? "  CPU ns per request, leader first:" : "")
                    .append(String.format(Locale.ROOT, " %,7d", ns / requests));
        }
        return text.toString();
    }

    private String column(final String format, final ToDoubleFunction<Sample> figure) {
        return Double.isNaN(median(figure)) ? "" : String.format(Locale.ROOT, format, median(figure));
    }

    /** Prints a row's series, and the first one's throughput relative to each other one. */
    public static void printThroughput(final String title, final List<Series> row) {
        System.out.println(title);
        row.forEach(series -> System.out.println(series.text()));
        printRatios("throughput", row, Sample::rate);
    }

    /** Prints a figure of a row's first series relative to each other one. */
    public static void printRatios(final String label, final List<Series> row, final ToDoubleFunction<Sample> figure) {
        final Series own = row.get(0);
        for (final Series other : row.subList(1, row.size())) {
            System.out.printf("  %s of %s / %s: %s%n", label, own.name, other.name, own.ratioTo(other, figure));
        }
    }
}
