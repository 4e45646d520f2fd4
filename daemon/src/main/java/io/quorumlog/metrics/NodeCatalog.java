package io.quorumlog.metrics;

import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import io.prometheus.metrics.model.snapshots.SummarySnapshot;
import io.prometheus.metrics.model.snapshots.SummarySnapshot.SummaryDataPointSnapshot;
import java.util.Map;
import org.jspecify.annotations.NullMarked;

/**
 * Names and describes a node's metrics. Those of this class are available even while the event loop hangs. A value that
 * is not known is omitted, because a 0 would be mistaken for a measurement.
 */
@NullMarked
public final class NodeCatalog {
    private static final double MS_PER_SECOND = 1e3;
    private static final double NS_PER_SECOND = 1e9;

    private NodeCatalog() {}

    /** Returns all metrics of the node. */
    public static MetricSnapshots of(final NodeFigures node) {
        final MetricSnapshots.Builder scrape = MetricSnapshots.builder();
        final MetricList list = new MetricList(scrape, "quorumlog_");
        node(list, node);
        process(new MetricList(scrape, ""), node.process());
        if (node.flushes() != null) {
            flushes(list, node.flushes());
        }
        if (node.loop() != null) {
            new ReplicaCatalog(list, node.loop()).addAll();
            new QueueCatalog(list).addAll(node.loop().replica());
        }
        return scrape.build();
    }

    private static void node(final MetricList list, final NodeFigures node) {
        final Labels identity = Labels.of("node_id", Integer.toString(node.nodeId()))
                .add("version", node.version())
                .add("durability", node.durability());
        list.gauge("node_info", "Always 1. The labels identify this node.", Map.of(identity, 1));
        list.gauge(
                "loop_stalled_seconds",
                "How long the event loop has been stalled; 0 if it is responsive.",
                node.loopStalledNs() / NS_PER_SECOND);
        list.gaugeIfKnown("disk_free_bytes", "Free space on the disk that holds the log.", node.diskFreeBytes());
        list.gauge("damaged_files", "Damaged log files found since the node started.", node.damagedFiles());
        if (node.certificateExpiryMs() != ProcessFigures.UNKNOWN) {
            list.gauge(
                    "tls_certificate_expiry_timestamp_seconds",
                    "Earliest expiry time of the node's certificate, its issuers and the CAs in tls-ca.",
                    node.certificateExpiryMs() / MS_PER_SECOND);
            list.gauge(
                    "tls_certificate_warning_timestamp_seconds",
                    "Earliest time at which one of the node's certificates or CAs is due for renewal.",
                    node.certificateWarningMs() / MS_PER_SECOND);
        }
    }

    private static void flushes(final MetricList list, final FlushFigures flushes) {
        list.histogram("flush_duration_seconds", "Duration of one write and flush of the log.", flushes.times());
        list.counter("flushed_bytes_total", "Log bytes flushed to disk.", flushes.bytesTotal());
    }

    /** These have the names that Prometheus's own collectors give them. */
    private static void process(final MetricList list, final ProcessFigures process) {
        if (process.cpuNs() != ProcessFigures.UNKNOWN) {
            list.counter(
                    "process_cpu_seconds_total", "User and system CPU time used.", process.cpuNs() / NS_PER_SECOND);
        }
        list.gaugeIfKnown("process_resident_memory_bytes", "Resident memory of this process.", process.residentBytes());
        list.gaugeIfKnown("process_open_fds", "Open file descriptors.", process.openFiles());
        list.gaugeIfKnown("process_max_fds", "Limit on open file descriptors.", process.maxFiles());
        list.gauge(
                "process_start_time_seconds",
                "Unix time at which this process started.",
                process.startTimeMs() / MS_PER_SECOND);
        list.gauge(
                "jvm_memory_used_bytes",
                "Memory that the JVM uses, by area.",
                Map.of(
                        Labels.of("area", "heap"), process.heapBytes(),
                        Labels.of("area", "nonheap"), process.nonHeapBytes()));
        final SummarySnapshot.Builder collections = SummarySnapshot.builder()
                .name("jvm_gc_collection_seconds")
                .help("Time spent in garbage collection, by collector.");
        for (final ProcessFigures.Collector collector : process.collectors()) {
            collections.dataPoint(SummaryDataPointSnapshot.builder()
                    .labels(Labels.of("gc", collector.name()))
                    .count(collector.count())
                    .sum(collector.elapsedMs() / MS_PER_SECOND)
                    .build());
        }
        list.scrape().metricSnapshot(collections.build());
    }
}
