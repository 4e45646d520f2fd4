package io.quorumlog.metrics;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.node.monitor.MetricsText;
import io.quorumlog.replica.Replica;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Reads the metrics of a replica in memory from the text that a node would serve. */
public final class MetricSamples {
    private static final ProcessFigures PROCESS = new ProcessFigures(0, 0, 0, 0, 0, List.of(), 0, 0);

    private MetricSamples() {}

    /** The name includes its labels, but not the prefix {@code quorumlog_}. */
    public static long value(final Replica replica, final String name) {
        return new BigDecimal(Objects.requireNonNull(text(replica, name), name)).longValueExact();
    }

    /** Null if the replica has no such sample. */
    public static @Nullable String text(final Replica replica, final String name) {
        final Histogram.Copy times = new Histogram().copy();
        final Figures figures = new Figures(replica.figures(), times, 0);
        final NodeFigures node =
                new NodeFigures(1, "1", "fsync", figures, 0, new FlushFigures(times, 0), 0, 0, 0, 0, PROCESS);
        final Map<String, String> samples = MetricsTextTest.samples(new String(MetricsText.of(node), UTF_8));
        return samples.get("quorumlog_" + name);
    }
}
