package io.quorumlog.node.monitor;

import io.quorumlog.metrics.Figures;
import io.quorumlog.metrics.NodeFigures;
import io.quorumlog.metrics.ProcessFigures;
import io.quorumlog.net.EventLoop;
import io.quorumlog.net.io.TlsSettings;
import io.quorumlog.node.config.NodeConfig;
import io.quorumlog.store.directory.FlushThread;
import io.quorumlog.tls.CertificateExpiry;
import java.time.Instant;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;

/**
 * Collects the node's metrics, and is usable from startup on. Must not be queried on the event loop thread: it waits
 * for the loop's reply, and rendering takes milliseconds until the JVM has warmed up.
 */
public final class NodeMetrics {
    /**
     * How long to wait for the event loop's reply. This is longer than a brief pause, but shorter than a probe's usual
     * 2 s timeout, so that the probe still receives the reason for the failure.
     */
    private static final long ANSWER_LIMIT_NS = TimeUnit.MILLISECONDS.toNanos(1_500);

    enum Phase {
        /** The log is being recovered. */
        STARTING,
        RUNNING,
        STOPPING
    }

    private final NodeConfig config;
    private final TlsSettings tls;
    private final String version;
    private final AtomicInteger damagedFiles = new AtomicInteger();
    private volatile FlushThread flushThread;
    private volatile EventLoop loop;

    public NodeMetrics(final NodeConfig config, final TlsSettings tls, final String version) {
        this.config = config;
        this.tls = tls;
        this.version = version;
    }

    /** Called after recovery, when the event loop starts to answer requests. */
    public void begin(final EventLoop running, final FlushThread flushes) {
        flushThread = flushes;
        loop = running;
    }

    public void onDamagedFile() {
        damagedFiles.incrementAndGet();
    }

    Phase phase() {
        final EventLoop running = loop;
        if (running == null) {
            return Phase.STARTING;
        }
        return running.isStopRequested() ? Phase.STOPPING : Phase.RUNNING;
    }

    /** Returns the event loop's statistics, or null during recovery or if the loop is stalled. */
    Figures loopStats() {
        final EventLoop running = loop;
        return running == null ? null : running.requestStats(ANSWER_LIMIT_NS);
    }

    /** Returns how long the event loop has been stalled, or 0 if it is responsive. */
    long stalledNs() {
        final EventLoop running = loop;
        return running == null ? 0 : running.stalledNs();
    }

    /** Renders the reply to METRICS and {@code GET /metrics}. */
    public byte[] text() {
        final Figures figures = loopStats();
        final FlushThread flushes = flushThread;
        return MetricsText.of(new NodeFigures(
                config.nodeId(),
                version,
                config.isFsync() ? "fsync" : "page-cache",
                figures,
                figures == null ? stalledNs() : 0,
                flushes == null ? null : flushes.stats(),
                config.dataDir().toFile().getUsableSpace(),
                damagedFiles.get(),
                earliestMs(CertificateExpiry::notAfter),
                earliestMs(CertificateExpiry::warnFrom),
                ProcessProbe.sample()));
    }

    private long earliestMs(final Function<CertificateExpiry, Instant> moment) {
        return tls.context() == null
                ? ProcessFigures.UNKNOWN
                : tls.context().expiries().stream()
                        .map(moment)
                        .mapToLong(Instant::toEpochMilli)
                        .min()
                        .orElseThrow();
    }
}
