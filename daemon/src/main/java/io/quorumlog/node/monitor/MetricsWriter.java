package io.quorumlog.node.monitor;

import io.quorumlog.status.PendingText;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Renders METRICS replies one at a time, on a background thread that exits when idle. Each client has at most one
 * pending request.
 */
public final class MetricsWriter {
    private static final long IDLE_TIMEOUT_SECONDS = 10;

    private final Supplier<byte[]> source;
    private final Runnable wakeUp;
    private final ThreadPoolExecutor thread;

    /** @param wakeUp called when a reply is ready */
    public MetricsWriter(final Supplier<byte[]> source, final Runnable wakeUp) {
        this.source = source;
        this.wakeUp = wakeUp;
        thread = new ThreadPoolExecutor(
                1, 1, IDLE_TIMEOUT_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), MetricsWriter::thread);
        thread.allowCoreThreadTimeOut(true);
    }

    private static Thread thread(final Runnable work) {
        final Thread thread = new Thread(work, "metrics");
        thread.setDaemon(true);
        return thread;
    }

    public PendingText write() {
        final Text text = new Text();
        thread.execute(() -> {
            text.bytes = source.get();
            wakeUp.run();
        });
        return text;
    }

    private static final class Text implements PendingText {
        private volatile byte[] bytes;

        @Override
        public byte[] bytes() {
            return bytes;
        }
    }
}
