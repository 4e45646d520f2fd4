package io.quorumlog.spring;

import io.quorumlog.jobs.Job;
import java.lang.reflect.Method;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.springframework.aop.framework.autoproxy.AutoProxyUtils;
import org.springframework.aop.scope.ScopedProxyUtils;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;

/** The application's methods with {@link JobListener}. A test runs recorded jobs with {@code test.drain("mail", listeners::handle)}. */
public final class JobListeners {
    private final List<ListenerGroup> groups = new CopyOnWriteArrayList<>();
    private final Set<String> uncreated = new LinkedHashSet<>();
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
        final List<String> beans = Stream.of(context.getBeanNamesForType(Object.class))
                .filter(bean -> !ScopedProxyUtils.isScopedTarget(bean))
                .toList();
        // Creating a lazy bean reveals its real class and those of its dependencies, which may have further listeners.
        beans.stream()
                .filter(bean -> isUncreated(bean) && !listenersOf(classOf(bean)).isEmpty())
                .forEach(context::getBean);
        beans.stream().filter(this::isUncreated).forEach(uncreated::add);
        beans.forEach(bean -> scan(bean, classOf(bean)));
        return groups;
    }

    /** Warns of the listeners that {@link #scan} could not see. */
    void warnOfHiddenListeners() {
        HiddenListeners.watch(context.getBeanFactory(), uncreated);
    }

    private boolean isUncreated(final String bean) {
        return context.containsBeanDefinition(bean)
                && !context.getBeanFactory().containsSingleton(bean)
                && context.getBeanFactory().getMergedBeanDefinition(bean).isSingleton();
    }

    private Class<?> classOf(final String bean) {
        final Class<?> type = AutoProxyUtils.determineTargetClass(context.getBeanFactory(), bean);
        return type == null ? Object.class : type;
    }

    static Map<Method, JobListener> listenersOf(final Class<?> type) {
        final MethodIntrospector.MetadataLookup<JobListener> lookup =
                method -> AnnotatedElementUtils.findMergedAnnotation(method, JobListener.class);
        return type.getName().startsWith("org.springframework.")
                ? Map.of()
                : MethodIntrospector.selectMethods(type, lookup);
    }

    private void scan(final String bean, final Class<?> type) {
        listenersOf(type).forEach((method, listener) -> {
            uncreated.remove(bean);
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
        final List<TypeDefinition> types = options.selectTypes(TypeDefinition.ofBeans(context.getBeanFactory()));
        group.add(method, options, new ListenerMethod(bean, method, types, json));
        if (!groups.contains(group)) {
            groups.add(group);
        }
    }
}
