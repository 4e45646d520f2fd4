package io.quorumlog.spring;

import io.quorumlog.jobs.Job;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** The application's methods with {@link JobListener}. A test runs recorded jobs with {@code test.drain("mail", listeners::handle)}. */
public final class JobListeners {
    private final List<ListenerGroup> groups = new CopyOnWriteArrayList<>();
    private final ConfigurableApplicationContext context;
    private final JobJson json;

    JobListeners(final ConfigurableApplicationContext context, final JobJson json) {
        this.context = context;
        this.json = json;
    }

    /** Calls the listener for the job's queue and type in this thread, and throws what it throws. */
    public void handle(final Job job) throws Exception {
        final ListenerGroup group = groupWithAnyOf(List.of(job.queue()))
                .orElseThrow(() -> new IllegalStateException("no @JobListener has the queue '" + job.queue() + "'"));
        group.router.handle(job);
    }

    private Optional<ListenerGroup> groupWithAnyOf(final List<String> queues) {
        return groups.stream()
                .filter(group -> !Collections.disjoint(group.queues, queues))
                .findFirst();
    }

    /** Finds and checks the listeners, which needs no cluster. */
    List<ListenerGroup> scan() {
        for (final String bean : context.getBeanNamesForType(Object.class)) {
            final Class<?> type = AutoProxyUtils.determineTargetClass(context.getBeanFactory(), bean);
            if (type != null
                    && !ScopedProxyUtils.isScopedTarget(bean)
                    && !type.getName().startsWith("org.springframework.")) {
                scan(bean, type);
            }
        }
        return groups;
    }

    private void scan(final String bean, final Class<?> type) {
        final MethodIntrospector.MetadataLookup<JobListener> lookup =
                method -> AnnotatedElementUtils.findMergedAnnotation(method, JobListener.class);
        MethodIntrospector.selectMethods(type, lookup).forEach((method, listener) -> {
            try {
                add(context.getBean(bean), method, ListenerOptions.of(listener, context));
            } catch (RuntimeException e) {
                throw new IllegalStateException("@JobListener on " + method + " can't be used: " + e.getMessage(), e);
            }
            if (Libraries.HAS_TRANSACTIONS) {
                RollbackCheck.warnIfInterruptCommits(context, method, type);
            }
        });
    }

    private void add(final Object bean, final Method method, final ListenerOptions options) {
        final ListenerGroup group =
                groupWithAnyOf(options.queues()).orElseGet(() -> new ListenerGroup(options.queues()));
        group.add(method, options, new ListenerMethod(bean, method, json));
        if (!groups.contains(group)) {
            groups.add(group);
        }
    }
}
