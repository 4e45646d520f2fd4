package io.quorumlog.spring;

import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.Rule;
import io.quorumlog.jobs.Worker;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.beans.factory.SmartInitializingSingleton;
import org.springframework.boot.context.event.ApplicationReadyEvent;
import org.springframework.boot.convert.DurationStyle;
import org.springframework.context.ApplicationEvent;
import org.springframework.context.ApplicationListener;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.SmartLifecycle;
import org.springframework.context.event.ContextClosedEvent;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.util.Assert;

/** Finds the methods with {@link JobListener}, starts their workers once the application is ready, and closes them before anything else. */
final class JobWorkers
        implements SmartInitializingSingleton, SmartLifecycle, ApplicationListener<ApplicationEvent>, Ordered {
    private final ConfigurableApplicationContext context;
    private final Jobs jobs;
    private final JobJson json;
    private final QuorumLogProperties properties;
    private final List<Supplier<Worker>> listeners = new ArrayList<>();
    private final Map<String, Method> methodsByQueue = new HashMap<>();
    private final List<Worker> workers = new CopyOnWriteArrayList<>();
    private volatile boolean isReady;
    private volatile boolean isRunning;

    JobWorkers(
            final ConfigurableApplicationContext context,
            final Jobs jobs,
            final JobJson json,
            final QuorumLogProperties properties) {
        this.context = context;
        this.jobs = jobs;
        this.json = json;
        this.properties = properties;
    }

    List<Worker> workers() {
        return workers;
    }

    @Override
    public void afterSingletonsInstantiated() {
        properties.queues().keySet().forEach(this::declare);
        for (final String bean : context.getBeanNamesForType(Object.class)) {
            final Class<?> type = AutoProxyUtils.determineTargetClass(context.getBeanFactory(), bean);
            if (type != null
                    && !ScopedProxyUtils.isScopedTarget(bean)
                    && !type.getName().startsWith("org.springframework.")) {
                final MethodIntrospector.MetadataLookup<JobListener> lookup =
                        method -> AnnotatedElementUtils.findMergedAnnotation(method, JobListener.class);
                MethodIntrospector.selectMethods(type, lookup).forEach((method, listener) -> {
                    try {
                        add(context.getBean(bean), method, listener);
                    } catch (RuntimeException e) {
                        throw new IllegalStateException(
                                "@JobListener on " + method + " can't be used: " + e.getMessage(), e);
                    }
                });
            }
        }
        properties.recurring().forEach((key, job) -> {
            final Rule rule = job.rule(key);
            declare(job.queue()).repeat(key, rule, job.fields());
        });
    }

    private JobQueue declare(final String queue) {
        return jobs.declare(queue, properties.optionsOf(queue));
    }

    private void add(final Object bean, final Method method, final JobListener listener) {
        final ListenerMethod handler = new ListenerMethod(bean, method, json);
        final List<String> queues =
                Arrays.stream(listener.queues()).map(this::resolve).toList();
        for (final String queue : queues) {
            Assert.hasText(queue, "a queue's name is empty");
            final Method other = methodsByQueue.put(queue, method);
            Assert.isNull(
                    other, () -> other + " listens to '" + queue + "' too, and each job would reach only one of them");
        }
        final Worker.Builder worker = jobs.worker(
                        queues.stream().map(this::declare).toArray(JobQueue[]::new))
                .concurrency(Integer.parseInt(resolve(listener.concurrency())))
                .gracePeriod(properties.gracePeriod());
        if (listener.rotate()) {
            worker.rotate();
        }
        final String timeLimit = resolve(listener.timeLimit());
        if (!timeLimit.isEmpty()) {
            Assert.isTrue(!timeLimit.matches("\\d+"), "timeLimit needs a unit, such as 30s");
            worker.timeLimit(DurationStyle.detectAndParse(timeLimit));
        }
        worker.onResult(result -> context.publishEvent(result));
        listeners.add(() -> worker.start(handler));
    }

    private String resolve(final String value) {
        return context.getEnvironment().resolveRequiredPlaceholders(value);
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
        if (isReady && properties.workersEnabled() && workers.isEmpty()) {
            listeners.forEach(listener -> workers.add(listener.get()));
        }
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
}
