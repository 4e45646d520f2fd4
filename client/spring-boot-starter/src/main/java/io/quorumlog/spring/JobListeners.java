package io.quorumlog.spring;

import io.quorumlog.jobs.Death;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobRouter;
import java.lang.annotation.Annotation;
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
import org.springframework.util.Assert;

/** The application's listener methods. A test runs recorded jobs with {@code test.drain("mail", listeners::handle)}. */
public final class JobListeners {
    private interface Registration<A> {
        void add(Object bean, Method method, A listener);
    }

    private final List<ListenerGroup> groups = new CopyOnWriteArrayList<>();
    private final Set<String> uncreated = new LinkedHashSet<>();
    private final ConfigurableApplicationContext context;
    private final JobJson json;

    JobListeners(final ConfigurableApplicationContext context, final JobJson json) {
        this.context = context;
        this.json = json;
    }

    /** Calls the listener for the job's queue and type in this thread, and throws what it throws. A dead job has its own listeners. */
    public void handle(final Job job) throws Exception {
        final ListenerGroup group = groupOf(job.queue());
        final JobRouter router = job.death().isPresent() ? group.deadJobRouter : group.router;
        router.handle(job);
    }

    private ListenerGroup groupOf(final String queue) {
        return groupWithAnyOf(List.of(queue))
                .orElseThrow(() -> new IllegalStateException("no @JobListener has the queue '" + queue + "'"));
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
        beans.forEach(bean -> scan(bean, JobListener.class, this::add));
        beans.forEach(bean -> scan(bean, DeadJobListener.class, this::addForDeadJobs));
        return groups;
    }

    /** Watches the beans whose listeners {@link #scan} could not see. */
    void watchHiddenListeners() {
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

    static Set<Method> listenersOf(final Class<?> type) {
        final Set<Method> methods =
                new LinkedHashSet<>(annotated(type, JobListener.class).keySet());
        methods.addAll(annotated(type, DeadJobListener.class).keySet());
        return methods;
    }

    private static <A extends Annotation> Map<Method, A> annotated(final Class<?> type, final Class<A> annotation) {
        final MethodIntrospector.MetadataLookup<A> lookup =
                method -> AnnotatedElementUtils.findMergedAnnotation(method, annotation);
        return type.getName().startsWith("org.springframework.")
                ? Map.of()
                : MethodIntrospector.selectMethods(type, lookup);
    }

    private <A extends Annotation> void scan(
            final String bean, final Class<A> annotation, final Registration<A> registration) {
        final Class<?> type = classOf(bean);
        annotated(type, annotation).forEach((method, listener) -> {
            uncreated.remove(bean);
            try {
                registration.add(context.getBean(bean), method, listener);
                if (Libraries.HAS_TRANSACTIONS) {
                    RollbackCheck.requireRollbackOnInterrupt(context, method, type);
                }
            } catch (RuntimeException e) {
                throw new IllegalStateException(
                        "@" + annotation.getSimpleName() + " on " + method + " can't be used: " + e.getMessage(), e);
            }
        });
    }

    private void add(final Object bean, final Method method, final JobListener listener) {
        Assert.isTrue(
                !List.of(method.getParameterTypes()).contains(Death.class), "only a @DeadJobListener can take a Death");
        final ListenerOptions options = ListenerOptions.of(listener, context);
        final ListenerGroup group =
                groupWithAnyOf(options.queues()).orElseGet(() -> new ListenerGroup(options.queues()));
        group.add(method, options, handlerOf(bean, method, options));
        if (!groups.contains(group)) {
            groups.add(group);
        }
    }

    private void addForDeadJobs(final Object bean, final Method method, final DeadJobListener listener) {
        final ListenerOptions options = ListenerOptions.of(listener, context);
        final ListenerMethod handler = handlerOf(bean, method, options);
        options.queues().stream()
                .map(this::groupOf)
                .distinct()
                .forEach(group -> group.addForDeadJobs(options, handler));
    }

    private ListenerMethod handlerOf(final Object bean, final Method method, final ListenerOptions options) {
        final List<TypeDefinition> types = options.selectTypes(TypeDefinition.ofBeans(context.getBeanFactory()));
        return new ListenerMethod(bean, method, types, json);
    }
}
