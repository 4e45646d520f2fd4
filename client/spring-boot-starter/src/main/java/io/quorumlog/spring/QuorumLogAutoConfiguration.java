package io.quorumlog.spring;

import io.micrometer.core.instrument.MeterRegistry;
import io.quorumlog.jobs.JobResult;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.Worker;
import java.util.Locale;
import java.util.Optional;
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
import org.springframework.context.event.EventListener;
import tools.jackson.databind.json.JsonMapper;

/** Provides {@code Jobs} and {@link JobJson}, runs the listeners, and with Actuator adds a health indicator and a timer. */
@AutoConfiguration
@EnableConfigurationProperties(QuorumLogProperties.class)
public final class QuorumLogAutoConfiguration {
    @Bean
    @ConditionalOnMissingBean
    Jobs quorumlogJobs(final QuorumLogProperties properties) {
        final Jobs jobs = Jobs.connect(properties.connection(), properties.sendTimeout());
        try {
            // Another bean's constructor may send to a queue, or declare it with the defaults.
            properties.queues().forEach((name, queue) -> jobs.declare(name, queue.options()));
        } catch (RuntimeException e) {
            jobs.close();
            throw e;
        }
        return jobs;
    }

    @Bean
    @ConditionalOnMissingBean
    JobJson quorumlogJson(final ObjectProvider<JsonMapper> mapper) {
        return new JobJson(mapper.getIfAvailable(JsonMapper::shared));
    }

    @Bean
    JobWorkers quorumlogWorkers(
            final ConfigurableApplicationContext context,
            final Jobs jobs,
            final JobJson json,
            final QuorumLogProperties properties) {
        return new JobWorkers(context, jobs, json, properties);
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(HealthIndicator.class)
    static final class HealthConfiguration {
        @Bean
        @ConditionalOnEnabledHealthIndicator("quorumlog")
        HealthIndicator quorumlogHealthIndicator(final Jobs jobs, final JobWorkers workers) {
            return () -> {
                final Health.Builder health = Health.up();
                for (final Worker worker : workers.workers()) {
                    final Worker.State state = worker.state();
                    health.withDetail(
                            worker.toString(),
                            state
                                    + worker.problem()
                                            .map(problem -> ": " + problem)
                                            .orElse(""));
                    if (state == Worker.State.FAILED || state == Worker.State.UNHEALTHY) {
                        health.down();
                    }
                }
                try {
                    jobs.ping();
                } catch (JobsException e) {
                    health.down(e);
                }
                return health.build();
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
