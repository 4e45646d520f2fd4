package io.quorumlog.bench;

import io.quorumlog.bench.load.LoadResult;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.function.ToDoubleFunction;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** One load's results at one contender, round by round. */
public final class Series {
    static final ToDoubleFunction<LoadResult> RATE = LoadResult::appendsPerSecond;
    static final ToDoubleFunction<LoadResult> P50 = result -> result.percentileMs(50);
    static final ToDoubleFunction<LoadResult> P99 = result -> result.percentileMs(99);

    private final List<LoadResult> rounds = new ArrayList<>();

    void add(final LoadResult result) {
        rounds.add(result);
    }

    /** The medians of the rounds' figures. */
    String text() {
        return String.format(
                Locale.ROOT, "%,9.0f/s  p50 %6.3f ms  p99 %6.2f ms", median(RATE), median(P50), median(P99));
    }

    /** A figure by that of another series in the same round: the median, the least and the greatest. */
    String ratioTo(final Series other, final ToDoubleFunction<LoadResult> figure) {
        return ratio(values(figure), other.values(figure));
    }

    private List<Double> values(final ToDoubleFunction<LoadResult> figure) {
        return rounds.stream().map(figure::applyAsDouble).toList();
    }

    /** Divides the values of the same round, and returns the median ratio with its range. */
    static String ratio(final List<Double> dividends, final List<Double> divisors) {
        return medianAndRange(
                "%.2f", IntStream.range(0, dividends.size()).mapToDouble(i -> dividends.get(i) / divisors.get(i)));
    }

    /** Formats the median, the minimum and the maximum, each with the given format. */
    static String medianAndRange(final String format, final DoubleStream values) {
        final double[] sorted = values.sorted().toArray();
        return String.format(
                Locale.ROOT,
                format + " (" + format + " to " + format + ")",
                median(DoubleStream.of(sorted)),
                sorted[0],
                sorted[sorted.length - 1]);
    }

    double median(final ToDoubleFunction<LoadResult> figure) {
        return median(rounds.stream().mapToDouble(figure));
    }

    public static double median(final DoubleStream values) {
        final double[] sorted = values.sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }
}
