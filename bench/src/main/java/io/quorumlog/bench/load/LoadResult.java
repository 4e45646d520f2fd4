package io.quorumlog.bench.load;

import java.util.Locale;
import java.util.concurrent.TimeUnit;
import org.HdrHistogram.Histogram;

/**
 * What a load has measured.
 *
 * @param latencies latency of each acknowledged append, in ns
 * @param durationNs how long the load was measured
 * @param unanswered appends that were refused, or had no reply when their connection ended
 */
public record LoadResult(Histogram latencies, long durationNs, long unanswered) {
    private static final double[] PERCENTILES = {50, 90, 99, 99.9, 99.99, 100};
    private static final String[] NAMES = {"p50", "p90", "p99", "p99.9", "p99.99", "max"};
    private static final double NS_PER_MS = 1e6;

    /** Acknowledged appends per second. */
    public double appendsPerSecond() {
        return latencies.getTotalCount() * (double) TimeUnit.SECONDS.toNanos(1) / durationNs;
    }

    /** A two-line summary. */
    public String text() {
        return String.format(
                Locale.ROOT,
                "%,.0f appends/s, %d unanswered%nlatency in ms:%s",
                appendsPerSecond(),
                unanswered,
                latencyText());
    }

    /** The percentiles in ms, each after a space and its name. */
    public String latencyText() {
        final StringBuilder text = new StringBuilder();
        for (int i = 0; i < NAMES.length; i++) {
            text.append(String.format(Locale.ROOT, " %s %.3f", NAMES[i], percentileMs(PERCENTILES[i])));
        }
        return text.toString();
    }

    /** The members of a JSON object. */
    public String json() {
        final StringBuilder json = new StringBuilder();
        json.append(String.format(
                Locale.ROOT,
                "\"appends\":%d,\"seconds\":%.3f,\"appendsPerSecond\":%.1f,\"unanswered\":%d,\"latencyMs\":{",
                latencies.getTotalCount(),
                durationNs / (double) TimeUnit.SECONDS.toNanos(1),
                appendsPerSecond(),
                unanswered));
        for (int i = 0; i < NAMES.length; i++) {
            json.append(String.format(
                    Locale.ROOT, "%s\"%s\":%.6f", i == 0 ? "" : ",", NAMES[i], percentileMs(PERCENTILES[i])));
        }
        return json.append('}').toString();
    }

    public double percentileMs(final double percentile) {
        return latencies.getValueAtPercentile(percentile) / NS_PER_MS;
    }
}
