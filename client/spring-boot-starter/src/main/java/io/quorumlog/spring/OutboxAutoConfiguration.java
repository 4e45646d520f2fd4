package io.quorumlog.spring;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.OutboxStatus;
import io.quorumlog.jobs.TestJobs;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;
import javax.sql.DataSource;
import org.springframework.beans.factory.ListableBeanFactory;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.boot.autoconfigure.AutoConfiguration;
import org.springframework.boot.autoconfigure.AutoConfigureOrder;
import org.springframework.boot.autoconfigure.condition.ConditionalOnBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnClass;
import org.springframework.boot.autoconfigure.condition.ConditionalOnMissingBean;
import org.springframework.boot.autoconfigure.condition.ConditionalOnProperty;
import org.springframework.boot.autoconfigure.condition.ConditionalOnSingleCandidate;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.core.Ordered;
import org.springframework.jdbc.core.JdbcTemplate;

/** Provides {@link JobOutbox}. With {@code quorumlog.outbox.enabled}, it also runs a relay, and adds gauges and health details. */
@AutoConfiguration
@AutoConfigureOrder(Ordered.LOWEST_PRECEDENCE) // It comes after whatever defines the DataSource.
@ConditionalOnBean(QuorumLogAutoConfiguration.class)
public final class OutboxAutoConfiguration {
    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(JdbcTemplate.class)
    static final class SenderConfiguration {
        @Bean
        static EndedTransactions quorumlogEndedTransactions(final ListableBeanFactory beans) {
            final boolean hasTestClient = beans.getBeanNamesForType(TestJobs.class, false, false).length > 0;
            return new EndedTransactions(hasTestClient);
        }

        @Bean
        @ConditionalOnSingleCandidate(DataSource.class)
        @ConditionalOnMissingBean
        JobOutbox quorumlogOutbox(final Jobs jobs, final DataSource source, final QuorumLogProperties properties) {
            return new JobOutbox(jobs, source, properties.outbox().schema());
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnProperty("quorumlog.outbox.enabled")
    static final class RelayConfiguration {
        @Bean
        OutboxMonitor quorumlogOutboxMonitor(final DataSource source, final QuorumLogProperties properties) {
            return new OutboxMonitor(
                    properties.outbox().admin(source), properties.outbox().maxAge());
        }

        @Bean
        OutboxLifecycle quorumlogOutboxLifecycle(
                final Jobs jobs,
                final DataSource source,
                final QuorumLogProperties properties,
                final OutboxMonitor monitor,
                final ObjectProvider<TestJobs> testJobs,
                final ListableBeanFactory beans) {
            final OutboxProperties outbox = properties.outbox();
            final boolean hasCluster = testJobs.getIfAvailable() == null && !JobWorkers.isMock(jobs);
            final Supplier<List<String>> senderCheck =
                    Libraries.HAS_JDBC ? new UnmonitoredOutboxes(beans, source, outbox.schema())::warnings : List::of;
            if (outbox.relay() && hasCluster) {
                return new OutboxLifecycle(() -> outbox.startRelay(jobs, source), monitor, senderCheck);
            }
            return new OutboxLifecycle(null, monitor, senderCheck);
        }
    }

    @Configuration(proxyBeanMethods = false)
    @ConditionalOnClass(MeterBinder.class)
    @ConditionalOnProperty("quorumlog.outbox.enabled")
    static final class MetricsConfiguration {
        @Bean
        MeterBinder quorumlogOutboxGauges(final OutboxMonitor monitor) {
            return registry -> {
                Gauge.builder("quorumlog.outbox.problems", monitor::problemCount)
                        .register(registry);
                gauge("waiting", monitor, OutboxStatus::waiting).register(registry);
                gauge("failed", monitor, OutboxStatus::failed).register(registry);
                gauge("held", monitor, status -> status.held().size()).register(registry);
                gauge("oldest.age", monitor, status -> status.oldestAge().toMillis() / 1000.0)
                        .baseUnit("seconds")
                        .register(registry);
            };
        }

        private static Gauge.Builder<?> gauge(
                final String name, final OutboxMonitor monitor, final ToDoubleFunction<OutboxStatus> metric) {
            return Gauge.builder("quorumlog.outbox." + name, () -> monitor.measure(metric));
        }
    }
}
