package io.quorumlog.bench.jobs;

import io.quorumlog.jobs.Jobs;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.HdrHistogram.Recorder;
import org.jspecify.annotations.Nullable;

/** The producers and workers of one measurement, each with a thread and a connection of its own. */
final class JobLoad implements AutoCloseable {
    static final int CLIENTS = 16;
    static final int PACED_RATE = 500;

    private static final int MIN_BACKLOG = 1_500;
    private static final int MAX_BACKLOG = 2_500;
    private static final int UNLIMITED = 1 << 20;
    private static final long STEP_NS = TimeUnit.SECONDS.toNanos(1) / PACED_RATE;
    private static final long RECONNECT_NS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final int PATIENCE_S = 60;
    private static final int POLL_MS = 20;

    private interface Role {
        void run(Broker.Client client) throws IOException, InterruptedException;
    }

    private interface Condition {
        boolean holds() throws IOException;
    }

    private final Broker broker;
    private final Scenario scenario;
    private final int node;
    private final @Nullable Jobs library;
    private final JobLedger ledger = new JobLedger();
    private final List<Thread> producers = new ArrayList<>();
    private final List<Thread> workers = new ArrayList<>();

    // These keep the backlog within its bounds, whichever side is faster.
    private final Semaphore maySend = new Semaphore(MAX_BACKLOG);
    private final Semaphore mayFinish = new Semaphore(-MIN_BACKLOG);

    private final AtomicLong finished = new AtomicLong();
    private final AtomicLong lastFinishedNs = new AtomicLong(System.nanoTime());
    private final AtomicLong longestPauseNs = new AtomicLong();
    private final Recorder latencies = new Recorder(3);
    private volatile boolean isDraining;
    private volatile boolean isOver;
    private volatile @Nullable Exception failure;

    /** Starts the load, with all clients connected to one node. */
    JobLoad(final Broker broker, final Scenario scenario, final int node) {
        this.broker = broker;
        this.scenario = scenario;
        this.node = node;
        library = scenario.usesLibrary() ? Jobs.connect(broker.libraryServers().orElseThrow()) : null;
        if (library != null) {
            library.worker(library.queue(Broker.QUEUE)).concurrency(CLIENTS).start(job -> {
                run(job.bytes("job"));
                onFinished(1);
            });
        }
        final long startNs = System.nanoTime();
        for (int i = 0; i < CLIENTS; i++) {
            if (library == null) {
                workers.add(start("worker-" + i, this::work));
            }
            producers.add(start("producer-" + i, new Producer(startNs + i * STEP_NS)));
        }
    }

    private Thread start(final String name, final Role role) {
        final Thread thread = new Thread(() -> runWithReconnects(role), name);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    private void runWithReconnects(final Role role) {
        for (int at = node; !isOver; at = at % Broker.REPLICAS + 1) {
            try (Broker.Client client = broker.connect(at, scenario)) {
                role.run(client);
                return;
            } catch (IOException | InterruptedException | RuntimeException e) {
                // Only a client of the killed node may see an error.
                if (!scenario.disconnects() || !(e instanceof IOException)) {
                    failure = e;
                    return;
                }
                LockSupport.parkNanos(RECONNECT_NS);
            }
        }
    }

    private final class Producer implements Role {
        private long dueNs;
        private byte @Nullable [] unconfirmed;

        Producer(final long firstDueNs) {
            dueNs = firstDueNs;
        }

        @Override
        public void run(final Broker.Client client) throws IOException, InterruptedException {
            while (!isDraining || unconfirmed != null) {
                if (unconfirmed == null) {
                    unconfirmed = ledger.newJob(awaitTurn());
                }
                client.send(unconfirmed);
                unconfirmed = null;
                mayFinish.release();
            }
        }

        /** Returns the time from which the job's latency counts. If the previous job has delayed it, that is in the past. */
        private long awaitTurn() throws InterruptedException {
            if (!scenario.isPaced()) {
                maySend.acquire();
                return 0;
            }
            long sinceNs = dueNs;
            while (dueNs - System.nanoTime() > 0) {
                LockSupport.parkNanos(dueNs - System.nanoTime());
                sinceNs = System.nanoTime();
            }
            dueNs += CLIENTS * STEP_NS;
            return sinceNs;
        }
    }

    private void work(final Broker.Client client) throws IOException, InterruptedException {
        List<byte[]> jobs = List.of();
        while (!isOver || !jobs.isEmpty()) {
            jobs = client.take();
            for (final byte[] job : jobs) {
                run(job);
            }
            if (!jobs.isEmpty()) {
                client.acknowledge();
                onFinished(jobs.size());
            }
        }
    }

    private void run(final byte[] job) throws InterruptedException {
        final long dueNs = ledger.onReceived(job);
        if (scenario.isPaced()) {
            latencies.recordValue(System.nanoTime() - dueNs);
        } else {
            mayFinish.acquire();
        }
    }

    private void onFinished(final int jobs) {
        finished.addAndGet(jobs);
        maySend.release(jobs);
        final long nowNs = System.nanoTime();
        longestPauseNs.accumulateAndGet(nowNs - lastFinishedNs.getAndSet(nowNs), Math::max);
    }

    long finished() {
        return finished.get();
    }

    void awaitMore(final long jobs) throws IOException, InterruptedException {
        final long goal = finished() + jobs;
        await(jobs + " more jobs", () -> finished() >= goal);
    }

    /** Forgets the latencies and pauses so far. */
    void startMeasuring() {
        latencies.reset();
        longestPauseNs.set(0);
    }

    /** The 99th percentile of the time from a producer to a worker. */
    double p99Ms() {
        return latencies.getIntervalHistogram().getValueAtPercentile(99) / 1e6;
    }

    /** The longest time in which no worker finished a job. */
    double longestPauseMs() {
        return longestPauseNs.get() / 1e6;
    }

    /** Stops the producers, and checks that every job reaches a worker and is acknowledged. */
    void finish() throws IOException, InterruptedException {
        drain();
        await("the producers to stop", () -> producers.stream().noneMatch(Thread::isAlive));
        final int leader = broker.awaitLeader();
        await("the queue to be empty", () -> broker.unfinished(leader) == 0);
        isOver = true;
        await("the workers to stop", () -> workers.stream().noneMatch(Thread::isAlive));
        await("all jobs to be acknowledged", () -> broker.unfinished(leader) == 0);
        ledger.check(scenario.disconnects());
    }

    private void drain() {
        isDraining = true;
        maySend.release(UNLIMITED);
        mayFinish.release(UNLIMITED);
    }

    private void await(final String what, final Condition condition) throws IOException, InterruptedException {
        final long deadlineNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(PATIENCE_S);
        while (failure == null && !condition.holds()) {
            if (System.nanoTime() - deadlineNs > 0) {
                throw new IOException("waited " + PATIENCE_S + " s for " + what);
            }
            Thread.sleep(POLL_MS);
        }
        if (failure != null) {
            throw new IOException("a client failed: " + failure, failure);
        }
    }

    @Override
    public void close() {
        drain();
        isOver = true;
        if (library != null) {
            library.close();
        }
    }
}
