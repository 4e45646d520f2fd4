package io.quorumlog.spring;

import io.quorumlog.jobs.Jobs;
import java.util.stream.Stream;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.ConfigurableApplicationContext;

/**
 * Tells a new client how many attempts the listeners ask for, because a bean's constructor can create a queue before {@link JobWorkers} has
 * found them. It creates no bean, so it skips the listeners with expressions, which JobWorkers adds later.
 */
final class ListenerAttempts implements BeanPostProcessor {
    private final ConfigurableApplicationContext context;

    ListenerAttempts(final ConfigurableApplicationContext context) {
        this.context = context;
    }

    @Override
    public Object postProcessBeforeInitialization(final Object bean, final String name) {
        if (bean instanceof Jobs jobs && !JobWorkers.isMock(jobs)) {
            Stream.of(context.getBeanDefinitionNames()).forEach(each -> announce(each, jobs));
        }
        return bean;
    }

    private void announce(final String bean, final Jobs jobs) {
        try {
            final Class<?> type = context.getType(bean, /* allowFactoryBeanInit= */ false);
            if (type != null) {
                JobListeners.annotated(type, JobListener.class).values().forEach(listener -> announce(listener, jobs));
            }
        } catch (RuntimeException | LinkageError e) {
            // The scan of the listeners reports a mistake, with the method's name.
        }
    }

    private void announce(final JobListener listener, final Jobs jobs) {
        final String attempts = resolve(listener.retry().attempts());
        if (attempts.matches("\\d{1,9}")) {
            Stream.of(listener.queues())
                    .map(this::resolve)
                    .filter(queues -> !queues.contains("#{"))
                    .flatMap(ListenerOptions::names)
                    .forEach(queue -> jobs.raiseDefaultAttempts(queue, Integer.parseInt(attempts)));
        }
    }

    private String resolve(final String value) {
        return context.getEnvironment().resolveRequiredPlaceholders(value);
    }
}
