package io.quorumlog.bench;

import java.util.List;
import java.util.Locale;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import org.apache.commons.math3.distribution.BinomialDistribution;
import org.jspecify.annotations.NullMarked;

/** The one kind of statistics that all benchmarks print. It assumes no distribution, because stalls cause outliers. */
@NullMarked
public final class Statistics {
    static final String LEGEND =
            "Medians of the rounds. In parentheses: the median's 95% confidence interval, or with up to 8 rounds the range.";

    private static final double TAIL = 0.025;

    private Statistics() {}

    public static double median(final DoubleStream values) {
        final double[] sorted = values.sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    /** Formats the median and the ends of its interval, each with the given format. */
    public static String summary(final String format, final DoubleStream values) {
        final double[] sorted = values.sorted().toArray();
        final int outside = outsideOfInterval(sorted.length);
        return String.format(
                Locale.ROOT,
                format + " (" + format + " to " + format + ")",
                median(DoubleStream.of(sorted)),
                sorted[outside],
                sorted[sorted.length - 1 - outside]);
    }

    /** How many of the lowest values lie below the interval. The number below the true median is binomial. */
    private static int outsideOfInterval(final int count) {
        return Math.max(0, new BinomialDistribution(count, 0.5).inverseCumulativeProbability(TAIL) - 1);
    }

    /** Summarizes the ratios between values of the same round. */
    public static String ratio(final List<Double> dividends, final List<Double> divisors) {
        return summary(
                "%.2f", IntStream.range(0, dividends.size()).mapToDouble(i -> dividends.get(i) / divisors.get(i)));
    }
}
