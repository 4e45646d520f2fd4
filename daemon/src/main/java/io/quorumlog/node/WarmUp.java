package io.quorumlog.node;

import io.quorumlog.warmup.WarmUpLoad;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link WarmUpLoad} on a thread of its own, as long as the event loop has time to spare. */
@NullMarked
final class WarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

    /** The event loop is under load if it works for more than half of this time. */
    static final long SAMPLE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** A node that has just started is busy with its own compilation, so the first loaded samples only pause the warm-up. */
    static final int MAX_LOADED_SAMPLES = 40;

    private final LongSupplier loopBusyNs;
    private final BooleanSupplier isStopping;
    private final NanoClock clock;
    private final LongConsumer sleepNs;
    private long sampleStartNs;
    private long busyBeforeNs;
    private int loadedSamples;

    WarmUp(
            final LongSupplier loopBusyNs,
            final BooleanSupplier isStopping,
            final NanoClock clock,
            final LongConsumer sleepNs) {
        this.loopBusyNs = loopBusyNs;
        this.isStopping = isStopping;
        this.clock = clock;
        this.sleepNs = sleepNs;
    }

    /** Returns at once. The node never waits for the thread. */
    static void start(final LongSupplier loopBusyNs, final BooleanSupplier isStopping) {
        final WarmUp warmUp = new WarmUp(loopBusyNs, isStopping, System::nanoTime, LockSupport::parkNanos);
        final Thread thread = new Thread(() -> warmUp.run(WarmUpLoad::run), "warm-up");
        thread.setDaemon(true);
        try {
            thread.start();
        } catch (final OutOfMemoryError e) {
            warn(e);
        }
    }

    void run(final ToIntFunction<BooleanSupplier> load) {
        final long startNs = clock.nanoTime();
        sampleStartNs = startNs;
        busyBeforeNs = loopBusyNs.getAsLong();
        try {
            final int jobs = load.applyAsInt(this::awaitSpareTime);
            if (!isStopping.getAsBoolean()) {
                LOG.info(
                        "warm-up {} jobs={} ms={}",
                        loadedSamples < MAX_LOADED_SAMPLES ? "finished" : "ended early, because this node is busy:",
                        jobs,
                        TimeUnit.NANOSECONDS.toMillis(clock.nanoTime() - startNs));
            }
        } catch (final Throwable t) { // Any other thread's failure ends the process.
            warn(t);
        }
    }

    private static void warn(final Throwable cause) {
        LOG.warn("the warm-up failed, so this node will be slower at first if it becomes the leader", cause);
    }

    /** Returns false if the warm-up must end. */
    private boolean awaitSpareTime() {
        while (!isStopping.getAsBoolean()) {
            final long nowNs = clock.nanoTime();
            final long elapsedNs = nowNs - sampleStartNs;
            if (elapsedNs < SAMPLE_NS) {
                return true;
            }
            final long busyNs = loopBusyNs.getAsLong() - busyBeforeNs;
            sampleStartNs = nowNs;
            busyBeforeNs += busyNs;
            if (2 * busyNs <= elapsedNs) {
                return true;
            }
            if (++loadedSamples == MAX_LOADED_SAMPLES) {
                return false;
            }
            while (clock.nanoTime() - nowNs < SAMPLE_NS) {
                sleepNs.accept(SAMPLE_NS);
            }
        }
        return false;
    }
}
