package io.quorumlog.node;

import io.quorumlog.warmup.WarmUpLoad;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.LongConsumer;
import java.util.function.LongSupplier;
import java.util.function.ToIntFunction;
import org.agrona.concurrent.NanoClock;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the {@link WarmUpLoad} on a thread of its own, as long as the node has time to spare.
 *
 * <p>Real writes compile the same code, and the warm-up would take the CPU from them, so it waits for a pause in them. Only its
 * essential jobs also run beside writes, because a follower may have to take over. A restarted member runs those at once. A member
 * with an empty log waits first, because its cluster is probably new, so that all members are compiling.
 *
 * <p>Lower compilation thresholds are not used, because they add little and delay the start. Nor is the JDK's AOT
 * cache, because the image's build would have to train it on a cluster under load, and it cannot be combined with an
 * {@code -Xshare} option.
 */
@NullMarked
final class WarmUp {
    private static final Logger LOG = LoggerFactory.getLogger(WarmUp.class);

    /** The event loop is busy if it works for more than half of this time. */
    static final long SAMPLE_NS = TimeUnit.MILLISECONDS.toNanos(250);

    /** Fewer records in a sample do not count as writes. */
    static final int MIN_RECORDS = 25;

    /** The warm-up waits for this many samples of a busy event loop, and for as many with writes. */
    static final int MAX_LOADED_SAMPLES = 40;

    /** Lets the optimizing compiler keep up. While its queue is long, the JVM adds only the very hottest methods to it. */
    static final long COMPILER_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(4);

    /**
     * What the warm-up's thread may read of the real node.
     *
     * @param isNewMember whether it has started with an empty log
     * @param records counts the records that it has stored
     */
    record Host(boolean isNewMember, LongSupplier loopBusyNs, LongSupplier records, BooleanSupplier isStopping) {}

    private final Host host;
    private final NanoClock clock;
    private final LongConsumer sleepNs;
    private long sampleStartNs;
    private long busyBeforeNs;
    private long recordsBefore;
    private int busySamples;
    private int writingSamples;

    WarmUp(final Host host, final NanoClock clock, final LongConsumer sleepNs) {
        this.host = host;
        this.clock = clock;
        this.sleepNs = sleepNs;
    }

    /** Returns at once. The node never waits for the thread. */
    static void start(final Host host) {
        final WarmUp warmUp = new WarmUp(host, System::nanoTime, LockSupport::parkNanos);
        final Thread thread = new Thread(() -> warmUp.run(WarmUpLoad::run), "warm-up");
        thread.setDaemon(true);
        try {
            thread.start();
        } catch (final OutOfMemoryError e) {
            warn(e);
        }
    }

    void run(final ToIntFunction<IntPredicate> load) {
        final long startNs = clock.nanoTime();
        try {
            startSample();
            awaitEndOfSample();
            // Creating the first cluster is work too, so it must also wait.
            final int jobs = awaitSpareTime(0) ? load.applyAsInt(this::awaitSpareTime) : 0;
            if (!host.isStopping().getAsBoolean()) {
                LOG.info(
                        "warm-up {} jobs={} ms={}",
                        jobs == WarmUpLoad.JOBS ? "finished" : "ended early, because this node is busy:",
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
    private boolean awaitSpareTime(final int jobs) {
        final boolean isEssential = jobs < WarmUpLoad.ESSENTIAL_JOBS;
        if (!isEssential) {
            sleepNs.accept(COMPILER_PAUSE_NS);
        }
        while (!host.isStopping().getAsBoolean()) {
            final long elapsedNs = clock.nanoTime() - sampleStartNs;
            if (elapsedNs < SAMPLE_NS) {
                return true;
            }
            final boolean isBusy = 2 * (host.loopBusyNs().getAsLong() - busyBeforeNs) > elapsedNs;
            final boolean hasWrites = host.records().getAsLong() - recordsBefore >= MIN_RECORDS;
            startSample();
            if (isBusy) {
                if (++busySamples == MAX_LOADED_SAMPLES) {
                    return false;
                }
            } else if (!hasWrites || (isEssential && !host.isNewMember())) {
                return true;
            } else if (++writingSamples >= MAX_LOADED_SAMPLES) {
                return isEssential;
            }
            awaitEndOfSample();
        }
        return false;
    }

    private void startSample() {
        sampleStartNs = clock.nanoTime();
        busyBeforeNs = host.loopBusyNs().getAsLong();
        recordsBefore = host.records().getAsLong();
    }

    private void awaitEndOfSample() {
        while (clock.nanoTime() - sampleStartNs < SAMPLE_NS) {
            sleepNs.accept(SAMPLE_NS);
        }
    }
}
