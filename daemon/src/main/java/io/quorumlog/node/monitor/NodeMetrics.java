package io.quorumlog.node.monitor;

import io.quorumlog.metrics.Figures;
import io.quorumlog.metrics.MetricsText;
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
 * Gathers all that the node tells of itself, from its start on. Any thread but the event loop's: it asks the loop and
 * waits, and making the text takes milliseconds at first.
 */
public final class NodeMetrics {
    /**
     * How long the loop may take to answer. Longer than a hiccup; less than the 2 s that a probe usually waits, so that
     * it still reads what is wrong.
     */
    private static final long ANSWER_LIMIT_NS = TimeUnit.MILLISECONDS.toNanos(1_500);

    enum Phase {
        /** The log is being read. */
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

    /** The log is read: from now on the loop answers. */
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

    /** The loop's figures; null while the log is read, or if the loop stands still. */
    Figures ask() {
        final EventLoop running = loop;
        return running == null ? null : running.ask(ANSWER_LIMIT_NS);
    }

    /** For how long the loop has stood still; 0 if it answers. */
    long stalledNs() {
        final EventLoop running = loop;
        return running == null ? 0 : running.stalledNs();
    }

    /** The text of METRICS and {@code GET /metrics}. */
    public byte[] text() {
        final Figures figures = ask();
        final FlushThread flushes = flushThread;
        return MetricsText.of(new NodeFigures(
                config.nodeId(),
                version,
                config.isFsync() ? "fsync" : "page-cache",
                figures,
                figures == null ? stalledNs() : 0,
                flushes == null ? null : flushes.figures(),
                config.dataDir().toFile().getUsableSpace(),
                damagedFiles.get(),
                earliestMs(CertificateExpiry::notAfter),
                earliestMs(CertificateExpiry::warnFrom),
                ProcessProbe.look()));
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
