package io.quorumlog.jobs;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.jobs.internal.client.Backend;
import io.quorumlog.jobs.internal.client.ClusterBackend;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.producer.Calls;
import io.quorumlog.jobs.internal.producer.Warnings;
import io.quorumlog.jobs.internal.setup.Declaration;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.testing.Recorder;
import io.quorumlog.jobs.internal.tracked.JobPoller;
import io.quorumlog.jobs.internal.values.MiddlewareChain;
import io.quorumlog.jobs.internal.worker.ClientParts;
import io.quorumlog.jobs.internal.worker.GracePeriod;
import io.quorumlog.jobs.internal.worker.HandlerThreads;
import io.quorumlog.jobs.internal.worker.LateHandlers;
import io.quorumlog.jobs.internal.worker.QueueOrder;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A connection to a cluster, for sending and running jobs. It is thread-safe, so an application needs only one.
 *
 * <pre>{@code
 * try (Jobs jobs = Jobs.connect()) {
 *     JobQueue mail = jobs.declare("mail");
 *     mail.send(Map.of("to", "ada"));
 *     jobs.worker(mail).concurrency(8).run(job -> deliver(job.text("to")));
 * }
 * }</pre>
 */
public final class Jobs implements AutoCloseable {
    /** For how long a call is retried by default. */
    public static final Duration DEFAULT_TIMEOUT = Duration.ofSeconds(30);

    final Link link;
    final QueueSetup setup;
    final Warnings warnings;
    final MiddlewareChain middleware;
    final ClientParts parts;
    final Backend backend;
    final Calls calls = new Calls();
    final JobPoller poller = new JobPoller(JobPoller.LOOKUPS_PER_SECOND);
    final Set<Worker> workers = ConcurrentHashMap.newKeySet();
    final Set<OutboxRelay> relays = ConcurrentHashMap.newKeySet();

    volatile Runnable directSendListener = () -> {};

    Jobs(final Link link) {
        this(link, List.of(), null);
    }

    Jobs(final Link link, final List<? extends Middleware> middleware, final @Nullable Recorder recorder) {
        this.link = link;
        this.middleware = new MiddlewareChain(middleware);
        setup = new QueueSetup(link);
        warnings = new Warnings(link, setup);
        parts = new ClientParts(link, setup, warnings, this.middleware);
        backend = recorder == null ? new ClusterBackend(parts, calls) : recorder;
    }

    /** Uses the variables that the CLI reads, such as {@code QUORUMLOG_SERVERS}, or else the local cluster. It connects on first use. */
    public static Jobs connect() {
        return connect(QuorumLogClient.builder().environment(System.getenv()), DEFAULT_TIMEOUT);
    }

    /** Does the same with middleware, of which the first is the outermost. */
    public static Jobs connect(final List<? extends Middleware> middleware) {
        return connect(QuorumLogClient.builder().environment(System.getenv()), DEFAULT_TIMEOUT, middleware);
    }

    /** Does the same with a comma-separated list of {@code host:port}, or of {@code redis://} or {@code rediss://} URLs. */
    public static Jobs connect(final String servers) {
        return connect(QuorumLogClient.builder().environment(System.getenv()).servers(servers), DEFAULT_TIMEOUT);
    }

    /**
     * Uses the servers, the user and the TLS settings of a builder, whose timeout it overwrites.
     *
     * @param timeout for how long a call is retried during an outage; workers wait indefinitely
     */
    public static Jobs connect(final QuorumLogClient.Builder connection, final Duration timeout) {
        return new Jobs(new Link(connection, timeout));
    }

    /** Does the same with middleware, of which the first is the outermost. */
    public static Jobs connect(
            final QuorumLogClient.Builder connection,
            final Duration timeout,
            final List<? extends Middleware> middleware) {
        return new Jobs(new Link(connection, timeout), middleware, null);
    }

    /** Declares a queue with the default options. */
    public JobQueue declare(final String name) {
        return declare(name, QueueOptions.defaults());
    }

    /**
     * Creates what the queue lacks. An existing queue gets a declared order, limit or rate that it lacks, and tracking; otherwise this
     * throws, as it does for another order. The queue keeps its other settings unless {@link QueueOptions#update} covers them, so an
     * operator's numbers survive a deployment, and a difference is logged. Many processes may call it at once.
     * With {@link QueueOptions#lazy}, it does not wait for the cluster.
     */
    public JobQueue declare(final String name, final QueueOptions options) {
        final Declaration declaration = options.declaration();
        final JobQueue queue = new JobQueue(this, name, declaration.values().get("group"));
        declaration.validate(name);
        backend.declare(name, declaration);
        return queue;
    }

    /**
     * Declares {@linkplain QueueOptions#lazy lazy} queues without waiting for their first use, and ignores any other names. The queues
     * that need no change share one round trip.
     */
    public void declareNow(final List<String> lazyQueues) {
        backend.declareNow(List.copyOf(lazyQueues));
    }

    /**
     * Runs an action whose calls to this client, in this thread, throw their first error instead of waiting for the end of an outage or for
     * space. Use it for calls that you can safely repeat yourself, such as {@link #declare} and {@link JobQueue#repeat}.
     */
    public void withoutRetries(final Runnable action) {
        link.withoutRetries(action);
    }

    /**
     * Lets a framework refuse calls that ignore its database transaction, by throwing. The listener replaces an earlier one, and runs in the
     * caller's thread before each call that adds, cancels or retries jobs. It does not run for an {@link Outbox} or for follow-ups.
     */
    public void onDirectSend(final Runnable listener) {
        directSendListener = Objects.requireNonNull(listener, "listener");
    }

    /**
     * Lets a framework make room for its handlers' retry policies. If this client creates the queue later, and the declaration does not set
     * {@link QueueOptions#attempts}, the queue gets at least this many. It makes no request, and never changes an existing queue.
     */
    public void raiseDefaultAttempts(final String queue, final int attempts) {
        backend.raiseDefaultAttempts(Objects.requireNonNull(queue, "queue"), attempts);
    }

    /** Opens a queue without creating or sending anything. */
    public JobQueue queue(final String name) {
        return new JobQueue(this, name, null);
    }

    /** Does the same for a worker, if the stream has several consumer groups. */
    public JobQueue queue(final String name, final String group) {
        return new JobQueue(this, name, group);
    }

    /** Prepares a worker. It takes a job from a later queue only if the earlier ones have none. Their groups must have the same name. */
    public Worker.Builder worker(final JobQueue... queues) {
        QueueOrder.checkCount(Stream.of(queues).map(JobQueue::name).toList());
        return new Worker.Builder(this, List.of(queues));
    }

    /** Throws a {@link JobsException} unless the leader answers within a few seconds. */
    public void ping() {
        backend.ping();
    }

    /**
     * Closes its workers, waits for the sends in flight, and closes its connections. It returns at most five seconds after the workers'
     * longest grace period, or after the default one if it has no worker. In a handler, it does not wait. Waits for jobs end with
     * the kind {@code CLOSED}.
     */
    @Override
    public void close() {
        if (HandlerThreads.isInHandler()) {
            workers.forEach(Worker::stop);
            new Thread(this::close, "quorumlog-close").start();
            return;
        }
        drain();
        poller.close();
        relays.forEach(OutboxRelay::stop);
        backend.close();
    }

    /**
     * Waits up to about two seconds for the reports of this process's handlers that have ended after their workers were closed. It does
     * not wait for a handler that still runs. Call it last in a shutdown hook that waits for handlers, as when it closes a connection
     * pool, because the JVM halts as soon as its hooks have ended.
     */
    public static void awaitLastReports() {
        LateHandlers.awaitLastReportsOfProcess();
    }

    /** Closes the workers, and waits for the sends in flight. */
    void drain() {
        final long startNs = System.nanoTime();
        final Duration gracePeriod = workers.stream()
                .map(worker -> worker.gracePeriod)
                .max(Duration::compareTo)
                .orElse(Worker.DEFAULT_GRACE_PERIOD);
        workers.forEach(Worker::stop);
        workers.forEach(Worker::close);
        // The conversion caps a grace period that stands for "forever".
        final Duration left =
                Duration.ofNanos(TimeUnit.NANOSECONDS.convert(gracePeriod)).minus(Link.since(startNs));
        calls.await(left.plus(GracePeriod.CLOSING_END));
    }
}
