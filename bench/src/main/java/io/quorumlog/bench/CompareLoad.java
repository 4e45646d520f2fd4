package io.quorumlog.bench;

import io.quorumlog.bench.load.AppendPipe;
import io.quorumlog.bench.load.LoadResult;
import java.io.IOException;
import java.util.Random;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import org.HdrHistogram.Histogram;
import org.jspecify.annotations.NullMarked;

/** Appends through a client library, from one thread and with the same payload for every system. */
@NullMarked
final class CompareLoad {
    private static final long PATIENCE_S = 60;
    private static final int WARM_UP_SHARE = 4;

    private final String name;
    private final ComparedCluster.Client client;
    private final byte[] payload = new byte[Contender.PAYLOAD_BYTES];

    CompareLoad(final String name, final ComparedCluster.Client client) {
        this.name = name;
        this.client = client;
        new Random(payload.length).nextBytes(payload);
    }

    /**
     * Keeps a number of appends in flight, and measures those that are acknowledged after a short warm-up.
     *
     * @throws IOException if an append fails
     */
    @SuppressWarnings("FutureReturnValueIgnored") // The callback records the failure.
    LoadResult run(final int inFlight, final long measureNs) throws IOException, InterruptedException {
        final Histogram latencies = AppendPipe.newHistogram();
        final Semaphore window = new Semaphore(inFlight);
        final AtomicReference<Throwable> failure = new AtomicReference<>();
        final long startNs = System.nanoTime() + measureNs / WARM_UP_SHARE;
        final long endNs = startNs + measureNs;
        while (failure.get() == null && System.nanoTime() - endNs < 0) {
            acquire(window, 1);
            final long sentNs = System.nanoTime();
            client.append(payload).whenComplete((result, error) -> {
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
            throw new IOException(name + ": an append failed: " + failure.get(), failure.get());
        }
        return new LoadResult(latencies, measureNs, 0);
    }

    private void acquire(final Semaphore window, final int permits) throws IOException, InterruptedException {
        if (!window.tryAcquire(permits, PATIENCE_S, TimeUnit.SECONDS)) {
            throw new IOException(name + ": no acknowledgement within " + PATIENCE_S + " s");
        }
    }

    /** Retries an append until it is acknowledged. */
    void awaitAppend() throws IOException, InterruptedException {
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_S);
        while (true) {
            try {
                client.append(payload).get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
                return;
            } catch (final ExecutionException | TimeoutException e) {
                if (System.nanoTime() - deadlineNs >= 0) {
                    throw new IOException(name + ": no acknowledgement within " + PATIENCE_S + " s: " + e, e);
                }
                Thread.sleep(1);
            }
        }
    }
}
