package io.quorumlog.spring;

import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.JobResult;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.Worker;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.springframework.beans.factory.DisposableBean;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.Ordered;

/** Declares the queues, starts the listeners' workers once the application is ready, and closes them before anything else. */
final class JobWorkers
        implements SmartInitializingSingleton,
                SmartLifecycle,
                ApplicationListener<ApplicationEvent>,
                Ordered,
                DisposableBean {
    /** Each new queue takes a round trip, and a step that takes two seconds counts as an outage. */
    private static final int QUEUES_PER_STEP = 10;

    private final ConfigurableApplicationContext context;
    private final Jobs jobs;
    private final JobListeners listeners;
    private final QuorumLogProperties properties;
    private final List<Supplier<Worker>> starters = new ArrayList<>();
    private final ClusterSetup setup = new ClusterSetup();
    private final List<Worker> workers = new CopyOnWriteArrayList<>();
    private volatile boolean isReady;
    private volatile boolean isRunning;
    private boolean isDeclared;

    JobWorkers(
            final ConfigurableApplicationContext context,
            final Jobs jobs,
            final JobListeners listeners,
            final QuorumLogProperties properties) {
        this.context = context;
        this.jobs = jobs;
        this.listeners = listeners;
        this.properties = properties;
    }

    List<Worker> workers() {
        return workers;
    }

    Optional<String> setupProblem() {
        return setup.problem();
    }

    @Override
    public void afterSingletonsInstantiated() {
        final List<ListenerGroup> groups = listeners.scan();
        properties.recurring().forEach((key, job) -> job.check(key));
        final Set<String> queues = new LinkedHashSet<>(properties.queues().keySet());
        groups.forEach(group -> queues.addAll(group.queues));
        properties.recurring().values().forEach(job -> queues.add(job.queue()));
        if (queues.isEmpty() || isMock(jobs)) {
            return;
        }
        queues.forEach(this::declareLazily);
        if (properties.workersEnabled()) {
            groups.forEach(this::prepareWorker);
        }
        // Connecting is a step of its own, so that a slow handshake does not shorten the time for the first queue.
        setup.add(jobs::ping);
        addDeclarations(List.copyOf(queues));
        properties.recurring().forEach((key, job) -> setup.add(() -> repeat(key, job)));
        setup.add(this::onDeclared);
        // Without a web server, only the workers keep the JVM running, and they have yet to start.
        setup.start(!starters.isEmpty());
    }

    /** A mock, unlike a spy, has a text of its own. Any other call would count as an interaction in the application's test. */
    @SuppressWarnings("ObjectToString") // The default text is what marks a real client.
    static boolean isMock(final Jobs jobs) {
        return !jobs.toString().startsWith(Jobs.class.getName() + "@");
    }

    private JobQueue declareLazily(final String queue) {
        return jobs.declare(queue, properties.optionsOf(queue).lazy());
    }

    private void addDeclarations(final List<String> queues) {
        for (int first = 0; first < queues.size(); first += QUEUES_PER_STEP) {
            final List<String> batch = queues.subList(first, Math.min(queues.size(), first + QUEUES_PER_STEP));
            setup.add(() -> jobs.declareNow(batch));
        }
    }

    private void repeat(final String key, final QuorumLogProperties.Recurring job) {
        jobs.queue(job.queue()).repeat(key, job.rule(key), job.fields());
    }

    private void prepareWorker(final ListenerGroup group) {
        final JobQueue[] queues = group.queues.stream().map(this::declareLazily).toArray(JobQueue[]::new);
        final Worker.Builder worker =
                jobs.worker(queues).gracePeriod(properties.gracePeriod()).onResult(this::onResult);
        group.configure(worker);
        starters.add(() -> worker.start(group.router));
    }

    private void onResult(final JobResult result) {
        try {
            context.publishEvent(result);
        } finally {
            // An application's own client may lack the middleware.
            LogContext.clear();
        }
    }

    private synchronized void onDeclared() {
        isDeclared = true;
        startWorkers();
    }

    /** After an error, the next call continues with the worker that has failed to start. */
    private void startWorkers() {
        while (isRunning && isReady && isDeclared && workers.size() < starters.size()) {
            workers.add(starters.get(workers.size()).get());
        }
    }

    /** Spring's executors refuse tasks from the ContextClosedEvent on, which precedes {@link #stop}. So this is its first listener. */
    @Override
    public void onApplicationEvent(final ApplicationEvent event) {
        if (event instanceof ApplicationReadyEvent ready
                && ready.getApplicationContext().equals(context)) {
            isReady = true;
            start();
        } else if (event instanceof ContextClosedEvent closed
                && closed.getApplicationContext().equals(context)) {
            isReady = false;
            setup.close();
            stop();
        }
    }

    @Override
    public boolean supportsAsyncExecution() {
        return false;
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public synchronized void start() {
        isRunning = true;
        startWorkers();
    }

    @Override
    public synchronized void stop() {
        isRunning = false;
        workers.forEach(Worker::stop);
        workers.forEach(Worker::close);
        workers.clear();
    }

    @Override
    public boolean isRunning() {
        return isRunning;
    }

    /** A failed start has no ContextClosedEvent. */
    @Override
    public void destroy() {
        setup.close();
    }
}
