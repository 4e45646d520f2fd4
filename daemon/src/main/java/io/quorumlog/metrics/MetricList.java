package io.quorumlog.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.NullMarked;

/** Adds metrics, whose names get a prefix, to a scrape of Prometheus's library. A metric without series is omitted. */
@NullMarked
record MetricList(MetricSnapshots.Builder scrape, String prefix) {
    /** Returns one series for each item. */
    static <T, V> Map<Labels, V> series(
            final Collection<T> items, final Function<T, Labels> labels, final Function<T, V> value) {
        final Map<Labels, V> series = new HashMap<>();
        items.forEach(item -> series.put(labels.apply(item), value.apply(item)));
        return series;
    }

    void flag(final String name, final String help, final boolean isSet) {
        gauge(name, help, isSet ? 1 : 0);
    }

    void gaugeIfKnown(final String name, final String help, final long value) {
        if (value != ProcessFigures.UNKNOWN) {
            gauge(name, help, value);
        }
    }

    void gauge(final String name, final String help, final Number value) {
        gauge(name, help, Map.of(Labels.EMPTY, value));
    }

    void gauge(final String name, final String help, final Map<Labels, ? extends Number> series) {
        final GaugeSnapshot.Builder metric =
                GaugeSnapshot.builder().name(prefix + name).help(help);
        series.forEach(
                (labels, value) -> metric.dataPoint(new GaugeDataPointSnapshot(value.doubleValue(), labels, null)));
        scrape.metricSnapshot(metric.build());
    }

    void counter(final String name, final String help, final Number value) {
        counter(name, help, Map.of(Labels.EMPTY, value));
    }

    void counter(final String name, final String help, final Map<Labels, ? extends Number> series) {
        final CounterSnapshot.Builder metric =
                CounterSnapshot.builder().name(prefix + name).help(help);
        series.forEach((labels, value) ->
                metric.dataPoint(new CounterDataPointSnapshot(value.doubleValue(), labels, null, 0)));
        scrape.metricSnapshot(metric.build());
    }

    void histogram(final String name, final String help, final Histogram.Copy times) {
        histogram(name, help, Map.of(Labels.EMPTY, times));
    }

    void histogram(final String name, final String help, final Map<Labels, Histogram.Copy> series) {
        final HistogramSnapshot.Builder metric =
                HistogramSnapshot.builder().name(prefix + name).help(help);
        series.forEach((labels, times) -> metric.dataPoint(HistogramDataPointSnapshot.builder()
                .labels(labels)
                .classicHistogramBuckets(ClassicHistogramBuckets.of(Histogram.boundsSeconds(), times.counts()))
                .sum(times.sumSeconds())
                .build()));
        scrape.metricSnapshot(metric.build());
    }
}
