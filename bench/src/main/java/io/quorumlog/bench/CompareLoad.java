package io.quorumlog.bench;

import io.quorumlog.bench.load.AppendPipe;
import io.quorumlog.bench.load.LoadResult;
import java.io.IOException;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;

/** Appends through a client library, from one thread and with the same payload for every system. */
@NullMarked
final class CompareLoad {
    static final int RETRY_MS = 5;

    private static final long PATIENCE_S = 60;
    private static final int WARM_UP_SHARE = 4;

    record Figures(double appendsPerSecond, double p50Ms, double p99Ms) {}

    private final Function<byte[], CompletableFuture<?>> append;
    private final byte[] payload = new byte[Contender.PAYLOAD_BYTES];

    CompareLoad(final Function<byte[], CompletableFuture<?>> append) {
        this.append = append;
        new Random(payload.length).nextBytes(payload);
    }

    /**
     * Keeps a number of appends in flight, and measures those that are acknowledged after a short warm-up.
     *
     * @throws IOException if an append fails
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback records the failure.
    Figures run(final int inFlight, final long measureNs) throws IOException, InterruptedException {
        final Histogram latencies = AppendPipe.newHistogram();
        final Semaphore window = new Semaphore(inFlight);
        final AtomicReference<Throwable> failure = new AtomicReference<>();
        final long startNs = System.nanoTime() + measureNs / WARM_UP_SHARE;
        final long endNs = startNs + measureNs;
        while (failure.get() == null && System.nanoTime() - endNs < 0) {
            acquire(window, 1);
            final long sentNs = System.nanoTime();
            append.apply(payload).whenComplete((result, error) -> {
                final long nowNs = System.nanoTime();
                if (error != null) {
                    failure.compareAndSet(null, error);
                } else if (nowNs - startNs >= 0 && nowNs - endNs < 0) {
                    synchronized (latencies) {
                        latencies.recordValue(nowNs - sentNs);
                    }
                }
                window.release();
            });
        }
        acquire(window, inFlight);
        if (failure.get() != null) {
            throw new IOException("an append failed: " + failure.get(), failure.get());
        }
        final LoadResult result = new LoadResult(latencies, measureNs, 0);
        return new Figures(result.appendsPerSecond(), result.percentileMs(50), result.percentileMs(99));
    }

    private static void acquire(final Semaphore window, final int permits) throws IOException, InterruptedException {
        if (!window.tryAcquire(permits, PATIENCE_S, TimeUnit.SECONDS)) {
            throw new IOException("no acknowledgement within " + PATIENCE_S + " s");
        }
    }

    /**
     * Sends an append every {@value #RETRY_MS} ms until any of them is acknowledged. It does not wait for the replies,
     * because an append that a failed leader has lost would measure the client's timeout and not the cluster.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback records the failure.
    void awaitAppend() throws IOException, InterruptedException {
        final CountDownLatch acknowledged = new CountDownLatch(1);
        final AtomicReference<String> lastFailure = new AtomicReference<>("");
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_S);
        do {
            if (System.nanoTime() - deadlineNs >= 0) {
                throw new IOException("no acknowledgement within " + PATIENCE_S + " s" + lastFailure.get());
            }
            append.apply(payload).whenComplete((result, error) -> {
                if (error == null) {
                    acknowledged.countDown();
                } else {
                    lastFailure.set(": " + error);
                }
            });
        } while (!acknowledged.await(RETRY_MS, TimeUnit.MILLISECONDS));
    }
}
