package io.quorumlog.node.monitor;

import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.quorumlog.metrics.NodeCatalog;
import io.quorumlog.metrics.NodeFigures;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import org.jspecify.annotations.NullMarked;

/** Writes a node's metrics in the Prometheus text format. The library is loaded when the first text is written. */
@NullMarked
public final class MetricsText {
    static final String CONTENT_TYPE = PrometheusTextFormatWriter.CONTENT_TYPE;

    private MetricsText() {}

    /** Only one text is written at a time, because the longest names of groups make it take several megabytes of heap. */
    public static synchronized byte[] of(final NodeFigures node) {
        final ByteArrayOutputStream text = new ByteArrayOutputStream();
        try {
            PrometheusTextFormatWriter.create().write(text, NodeCatalog.of(node));
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return text.toByteArray();
    }
}
