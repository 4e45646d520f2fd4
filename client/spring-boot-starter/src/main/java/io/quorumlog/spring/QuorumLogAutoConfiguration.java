package io.quorumlog.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.observation.ObservationRegistry;
import io.quorumlog.jobs.JobResult;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.Middleware;
import java.util.Locale;
import java.util.Optional;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.context.properties.EnableConfigurationProperties;
import org.springframework.boot.health.autoconfigure.contributor.ConditionalOnEnabledHealthIndicator;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.context.annotation.Import;
import org.springframework.context.event.EventListener;
import org.springframework.core.Ordered;
import org.springframework.core.annotation.Order;
import org.springframework.transaction.ConfigurableTransactionManager;

/** Provides {@code Jobs} and {@link JobJson}, runs the listeners, and with Actuator adds a health indicator and a timer. */
@AutoConfiguration
@EnableConfigurationProperties(QuorumLogProperties.class)
@Import(Boot3Health.class)
public final class QuorumLogAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    Jobs quorumlogJobs(final QuorumLogProperties properties, final ObjectProvider<Middleware> middleware) {
        final Jobs jobs = Jobs.connect(
                properties.connection(),
                properties.sendTimeout(),
                middleware.orderedStream().toList());
        try {
            properties.declareQueuesLazily(jobs);
        } catch (RuntimeException e) {
            jobs.close();
            throw e;
        }
        return jobs;
    }

    @Bean
    @ConditionalOnMissingBean
    JobJson quorumlogJson(final BeanFactory beans) {
        return Libraries.USES_JACKSON_2 ? Jackson2Json.fromBeans(beans) : Jackson3Json.fromBeans(beans);
    }

    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE)
    Middleware quorumlogLogContext() {
        return new LogContext();
    }

    @Bean
    @Order(Ordered.HIGHEST_PRECEDENCE + 1)
    Middleware quorumlogObservations(final ObjectProvider<ObservationRegistry> registries) {
        return new JobObservations(registries);
    }

    @Bean
    JobListeners quorumlogListeners(final ConfigurableApplicationContext context, final JobJson json) {
        return new JobListeners(context, json);
    }

    @Bean
    static LastReports quorumlogLastReports() {
        return new LastReports();
    }

    @Bean
    JobWorkers quorumlogWorkers(
            final ConfigurableApplicationContext context,
            final Jobs jobs,
            final JobListeners listeners,
            final QuorumLogProperties properties) {
        return new JobWorkers(context, jobs, listeners, properties);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(ConfigurableTransactionManager.class)
    static final class TransactionConfiguration {
        @Bean
        static TransactionGuard quorumlogTransactionGuard() {
            return new TransactionGuard();
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static final class HealthConfiguration {
        @Bean
        @ConditionalOnEnabledHealthIndicator("quorumlog")
        HealthIndicator quorumlogHealthIndicator(final BeanFactory beans) {
            return () -> {
                final JobHealth health = JobHealth.check(beans);
                return Health.status(health.status())
                        .withDetails(health.details())
                        .build();
            };
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterRegistry.class)
    static final class MetricsConfiguration {
        private final Optional<MeterRegistry> registry;

        MetricsConfiguration(final ObjectProvider<MeterRegistry> registries) {
            registry = Optional.ofNullable(registries.getIfUnique());
        }

        @EventListener
        void onResult(final JobResult result) {
            registry.ifPresent(meters -> meters.timer(
                            "quorumlog.jobs",
                            "queue",
                            result.job().queue(),
                            "outcome",
                            result.outcome().name().toLowerCase(Locale.ROOT))
                    .record(result.duration()));
        }
    }
}
