package io.quorumlog.spring;

import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.JobResult;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.TestJobs;
import io.quorumlog.jobs.Worker;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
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
    private final ClusterSetup setup;

    /** One for each worker whose queues exist, in the order of {@link #workers}. */
    private final List<Supplier<Worker>> starters = new ArrayList<>();

    private final List<Worker> workers = new CopyOnWriteArrayList<>();
    private final List<RecurringSchedule> schedules = new ArrayList<>();

    /** Each ends a thread that runs while the workers do. */
    private final List<Runnable> closers = new ArrayList<>();

    private volatile boolean runsWorkers;
    private boolean ownsProcess;
    private volatile boolean isReady;
    private volatile boolean isRunning;

    JobWorkers(
            final ConfigurableApplicationContext context,
            final Jobs jobs,
            final JobListeners listeners,
            final QuorumLogProperties properties) {
        this.context = context;
        this.jobs = jobs;
        this.listeners = listeners;
        this.properties = properties;
        setup = new ClusterSetup(jobs);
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
        if (properties.workersEnabled()) {
            listeners.watchHiddenListeners();
        }
        properties.recurring().forEach((key, job) -> job.check(key));
        final Set<String> queues = new LinkedHashSet<>(properties.queues().keySet());
        groups.forEach(group -> queues.addAll(group.queues));
        properties.recurring().values().forEach(job -> queues.add(job.queue()));
        if (queues.isEmpty() || isMock(jobs)) {
            return;
        }
        groups.forEach(group -> group.queues.forEach(queue -> jobs.raiseDefaultAttempts(queue, group.attempts())));
        queues.forEach(this::declareLazily);
        // The listeners come first, because on a full disk each write may wait for seconds.
        final List<ListenerGroup> enabled = properties.workersEnabled() ? groups : List.of();
        addBatches(enabled.stream().flatMap(group -> group.queues.stream()).toList());
        enabled.forEach(this::prepareWorker);
        addBatches(List.copyOf(queues));
        queues.forEach(queue -> setup.add("declare the queue '" + queue + "'", () -> jobs.declareNow(List.of(queue))));
        runsWorkers = !enabled.isEmpty();
        queues.forEach(this::prepareSchedule);
        // Without a web server, only the workers keep the JVM running, and they have yet to start.
        setup.start(runsWorkers);
    }

    /** A mock, unlike a spy, has a text of its own. Any other call would count as an interaction in the application's test. */
    @SuppressWarnings("ObjectToString") // The default text is what marks a real client.
    static boolean isMock(final Jobs jobs) {
        return !jobs.toString().startsWith(Jobs.class.getName() + "@");
    }

    private JobQueue declareLazily(final String queue) {
        return jobs.declare(queue, properties.optionsOf(queue).lazy());
    }

    private void addBatches(final List<String> queues) {
        for (int first = 0; first < queues.size(); first += QUEUES_PER_STEP) {
            final List<String> batch = queues.subList(first, Math.min(queues.size(), first + QUEUES_PER_STEP));
            setup.add("declare the queues " + batch, () -> tryToDeclare(batch));
        }
    }

    private void tryToDeclare(final List<String> batch) {
        try {
            jobs.declareNow(batch);
        } catch (JobsException e) {
            // A batch only saves round trips. Each queue also has a step of its own, which reports the error.
        }
    }

    private void prepareSchedule(final String queue) {
        final Map<String, QuorumLogProperties.Recurring> declared = new LinkedHashMap<>(properties.recurring());
        declared.values().removeIf(job -> !job.queue().equals(queue));
        final String application = context.getEnvironment().getProperty("spring.application.name", "");
        final var schedule = new RecurringSchedule(jobs.queue(queue), application, runsWorkers, declared);
        declared.forEach(
                (key, job) -> setup.add("register the recurring job '" + key + "'", () -> schedule.register(key, job)));
        // With the test client, a round would add jobs that a test has cleared.
        if (schedule.needsRounds() && context.getBeanNamesForType(TestJobs.class).length == 0) {
            schedules.add(schedule);
        }
    }

    private void prepareWorker(final ListenerGroup group) {
        final JobQueue[] queues = group.queues.stream().map(this::declareLazily).toArray(JobQueue[]::new);
        final Worker.Builder worker =
                jobs.worker(queues).gracePeriod(properties.gracePeriod()).onResult(this::onResult);
        group.configure(worker);
        setup.add("start the listeners of " + group.queues, () -> {
            jobs.declareNow(group.queues);
            onDeclared(() -> worker.start(group.router));
        });
    }

    private void onResult(final JobResult result) {
        try {
            context.publishEvent(result);
        } finally {
            // An application's own client may lack the middleware.
            LogContext.clear();
        }
    }

    /** If the worker fails to start, the setup calls this again. */
    private synchronized void onDeclared(final Supplier<Worker> starter) {
        if (isRunning && isReady) {
            workers.add(starter.get());
        }
        starters.add(starter);
    }

    /** After an error, the next call continues with the worker that has failed to start. */
    private void startWorkers() {
        while (isRunning && isReady && workers.size() < starters.size()) {
            workers.add(starters.get(workers.size()).get());
        }
    }

    /** Spring's executors refuse tasks from the ContextClosedEvent on, which precedes {@link #stop}. So this is its first listener. */
    @Override
    public void onApplicationEvent(final ApplicationEvent event) {
        if (event instanceof ApplicationReadyEvent ready
                && ready.getApplicationContext().equals(context)) {
            onReady();
        } else if (event instanceof ContextClosedEvent closed
                && closed.getApplicationContext().equals(context)) {
            isReady = false;
            setup.close();
            stop();
        }
    }

    private synchronized void onReady() {
        isReady = true;
        ownsProcess = FailureExit.ownsProcess();
        start();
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
        if (isReady && closers.isEmpty()) {
            startThreads();
        }
    }

    private void startThreads() {
        // A release whose workers can't start must not cancel anything.
        final var rounds = new ScheduleRounds(jobs, schedules, () -> !runsWorkers || !workers.isEmpty());
        rounds.start();
        closers.add(rounds::close);
        if (runsWorkers && ownsProcess) {
            final var exit = new FailureExit(context, workers);
            exit.start();
            closers.add(exit::close);
        }
    }

    @Override
    public synchronized void stop() {
        isRunning = false;
        closers.forEach(Runnable::run);
        closers.clear();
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
