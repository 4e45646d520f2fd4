package io.quorumlog.spring;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import com.zaxxer.hikari.HikariDataSource;
import io.micrometer.core.instrument.MeterRegistry;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.OutboxAdmin;
import io.quorumlog.jobs.TestJobs;
import io.quorumlog.postgres.PostgresServer;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.springframework.beans.factory.support.StaticListableBeanFactory;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;
import org.springframework.boot.test.system.CapturedOutput;
import org.springframework.boot.test.system.OutputCaptureExtension;
import org.springframework.context.ConfigurableApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.core.io.ByteArrayResource;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.jdbc.datasource.init.ResourceDatabasePopulator;
import org.springframework.jdbc.datasource.lookup.AbstractRoutingDataSource;
import org.springframework.orm.jpa.JpaTransactionManager;
import org.springframework.orm.jpa.LocalContainerEntityManagerFactoryBean;
import org.springframework.orm.jpa.persistenceunit.PersistenceManagedTypes;
import org.springframework.orm.jpa.vendor.HibernateJpaVendorAdapter;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** The outbox on a pool of one connection without auto-commit, which would silently drop a row outside a transaction. */
final class OutboxIT extends Applications {
    private static PostgresServer postgres;

    @SuppressWarnings("NullAway.Init") // Each test starts it.
    private ConfigurableApplicationContext context;

    static class Shop {
        @Bean
        HikariDataSource pool() {
            final HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(postgres.jdbcUrl("postgres", "postgres"));
            pool.setMaximumPoolSize(1);
            pool.setAutoCommit(false);
            return pool;
        }

        @JobListener(queues = "${q}")
        void onJob(final Job job) {
            events.add(job.text("to"));
        }
    }

    @BeforeAll
    static void startDatabase() throws IOException {
        postgres = new PostgresServer();
    }

    @AfterAll
    static void stopDatabase() {
        postgres.close();
    }

    @BeforeEach
    void createTables() {
        postgres.sql("DROP SCHEMA IF EXISTS public, \"Shop\" CASCADE; CREATE SCHEMA public; CREATE SCHEMA \"Shop\"");
        runScript(OutboxAdmin.schema());
    }

    private static void createSecondOutbox() {
        runScript("SET search_path TO \"Shop\";" + OutboxAdmin.schema());
    }

    /** Spring Boot loads schema.sql in this way, which splits it at semicolons, even between dollar quotes. */
    private static void runScript(final String script) {
        new ResourceDatabasePopulator(new ByteArrayResource(script.getBytes(UTF_8))).execute(database("postgres", ""));
    }

    private static DataSource database(final String name, final String parameters) {
        return new DriverManagerDataSource(postgres.jdbcUrl(name, "postgres") + parameters);
    }

    private void send(final String name) {
        context.getBean(JobOutbox.class).send(queue, Map.of("to", name));
    }

    private TransactionTemplate jdbcTransaction() {
        return new TransactionTemplate(new DataSourceTransactionManager(context.getBean(DataSource.class)));
    }

    private EntityManagerFactory hibernate() {
        final LocalContainerEntityManagerFactoryBean factory = new LocalContainerEntityManagerFactoryBean();
        factory.setDataSource(context.getBean(DataSource.class));
        factory.setJpaVendorAdapter(new HibernateJpaVendorAdapter());
        factory.setManagedTypes(PersistenceManagedTypes.of());
        factory.afterPropertiesSet();
        return Objects.requireNonNull(factory.getObject());
    }

    @Test
    void onlyCommittedJobsOfJdbcAndJpaTransactionsRun() throws InterruptedException {
        context = start(Shop.class, "quorumlog.outbox.enabled=true", "quorumlog.outbox.schema=");
        try (EntityManagerFactory entities = hibernate()) {
            final TransactionTemplate jpaTransaction = new TransactionTemplate(new JpaTransactionManager(entities));
            for (final TransactionTemplate transaction : List.of(jdbcTransaction(), jpaTransaction)) {
                transaction.executeWithoutResult(status -> {
                    send("rolled back");
                    status.setRollbackOnly();
                });
                transaction.executeWithoutResult(status -> send("committed"));
                assertEvents("committed");
            }
        }
    }

    static class TracedShop extends ObservationsIT.Baggage {
        @Bean
        HikariDataSource pool() {
            return new Shop().pool();
        }
    }

    @Test
    void baggageReplacesNoField() throws InterruptedException {
        context = start(TracedShop.class, "quorumlog.outbox.enabled=true");
        final JobOutbox outbox = context.getBean(JobOutbox.class);
        jdbcTransaction().executeWithoutResult(status -> outbox.send(queue, Map.of("tenant", "ada")));
        assertEvents("ada current");
    }

    @Test
    void callsThatNothingWouldCommitAreRefused() throws InterruptedException {
        context = start(Shop.class);
        assertRefused();

        final DataSource other = new DriverManagerDataSource(postgres.jdbcUrl("template1", "postgres"));
        new TransactionTemplate(new DataSourceTransactionManager(other)).executeWithoutResult(status -> {
            new JdbcTemplate(context.getBean(DataSource.class)).execute("SELECT 1");
            assertRefused();
        });

        final TransactionSynchronization listener = new TransactionSynchronization() {
            @Override
            public void afterCompletion(final int status) {
                assertRefused();
                events.add("refused");
            }
        };
        jdbcTransaction()
                .executeWithoutResult(status -> TransactionSynchronizationManager.registerSynchronization(listener));
        assertEvents("refused");
        assertEquals("", postgres.sql("SELECT relay_seen_at FROM quorumlog_outbox_position"));
    }

    @Test
    void callbacksAfterATransactionNeedANewOne() throws InterruptedException {
        context = start(Shop.class);
        context.getBean(HikariDataSource.class).setMaximumPoolSize(2);
        try (EntityManagerFactory entities = hibernate()) {
            checkCallbacks(new DataSourceTransactionManager(context.getBean(DataSource.class)));
            checkCallbacks(new JpaTransactionManager(entities));
        }
        assertEquals("new|6", postgres.sql("SELECT fields ->> 'to', count(*) FROM quorumlog_outbox GROUP BY 1"));
        assertEquals(Map.of(), TransactionSynchronizationManager.getResourceMap());
    }

    private void checkCallbacks(final PlatformTransactionManager manager) throws InterruptedException {
        context.getBeanFactory().initializeBean(manager, "transactionManager");
        final TransactionTemplate required = new TransactionTemplate(manager);
        final TransactionTemplate requiresNew = new TransactionTemplate(manager);
        requiresNew.setPropagationBehavior(TransactionDefinition.PROPAGATION_REQUIRES_NEW);
        final TransactionSynchronization callback = new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                afterCompletion(STATUS_COMMITTED);
            }

            @Override
            public void afterCompletion(final int outcome) {
                requiresNew.executeWithoutResult(status -> send("new"));
                assertRefused();
                required.executeWithoutResult(status -> assertRefused());
                events.add("refused");
            }
        };
        required.executeWithoutResult(status -> {
            TransactionSynchronizationManager.registerSynchronization(callback);
            status.setRollbackOnly();
        });
        required.executeWithoutResult(status -> TransactionSynchronizationManager.registerSynchronization(callback));
        assertEvents("refused", "refused", "refused");
    }

    private void assertRefused() {
        assertThrows(IllegalTransactionStateException.class, () -> send("lost"));
    }

    @Test
    void aDeadRelayAndAnUnreadableStatusShowWhileTheApplicationIsUp() {
        postgres.sql(
                "INSERT INTO quorumlog_outbox (queue, fields, created_at) VALUES ('q', '{}', now() - interval '20 s')");
        context = start(
                Shop.class,
                "quorumlog.outbox.enabled=true",
                "quorumlog.outbox.relay=false",
                "quorumlog.outbox.max-age=10s");
        awaitUpWith("check that a relay is running");
        assertEquals(1, gauge("problems"));
        assertEquals(1, gauge("waiting"));
        assertEquals(80, gauge("oldest.age"), 60);

        postgres.sql("DROP TABLE quorumlog_outbox");
        awaitUpWith("outbox schema");
        assertEquals(1, gauge("problems"));
        assertEquals(Double.NaN, gauge("waiting"));
    }

    @Test
    void theSchemaAppliesToTheSenderTheRelayAndTheMonitor() throws InterruptedException {
        createSecondOutbox();
        context = start(Shop.class, "quorumlog.outbox.enabled=true", "quorumlog.outbox.schema=Shop");
        jdbcTransaction().executeWithoutResult(status -> send("ada"));
        assertEvents("ada");
        awaitUpWith("'public'");
        assertEquals("f", postgres.sql("SELECT is_called FROM public.quorumlog_outbox_id_seq"));
    }

    static class ShopWithArchive extends Shop {
        @Bean
        JobOutbox archive(final Jobs jobs) {
            return new JobOutbox(jobs, database("template1", ""));
        }
    }

    @Test
    @ExtendWith(OutputCaptureExtension.class)
    void warningsAreLoggedOnceAndAreNoProblems(final CapturedOutput output) {
        createSecondOutbox();
        context = start(
                ShopWithArchive.class,
                "quorumlog.outbox.enabled=true",
                "quorumlog.outbox.relay=false",
                "logging.level.root=warn");
        for (final String name : List.of("'Shop'", "'archive'")) {
            awaitUpWith(name);
            context.getBean(OutboxMonitor.class).refresh();
            assertEquals(
                    1,
                    output.getAll().lines().filter(line -> line.contains(name)).count(),
                    name);
        }
        assertEquals(0, gauge("problems"));
    }

    @Test
    void onlyASenderWithAnotherTableGetsAWarning() {
        createSecondOutbox();
        final DataSource main = database("postgres", "");
        assertEquals("", warnings(main, main, null));
        assertEquals("", warnings(main, main, "public"));
        assertEquals("", warnings(main, database("postgres", ""), null));
        assertEquals("", warnings(new TransactionAwareDataSourceProxy(main), main, null));
        assertHas(warnings(main, main, "Shop"), "neither relays nor monitors");
        assertHas(warnings(main, database("postgres", "&currentSchema=%22Shop%22"), null), "neither relays");
    }

    @Test
    void aWrappedRouterGetsAWarningUnlessAllWritesReachTheMonitoredTable() {
        final DataSource main = database("postgres", "");
        final DataSource readOnly = database("template1", "&options=-c%20default_transaction_read_only=on");
        final DataSource splitting = router(main, Map.of("write", main, "read", readOnly));
        assertEquals("", warnings(splitting, splitting, null));

        final Map<Object, Object> tenants = Map.of("a", main, "b", database("template1", ""));
        for (final DataSource source : List.of(router(main, tenants), router(null, tenants), router(main, Map.of()))) {
            assertHas(warnings(source, source, null), "routing DataSource");
        }
    }

    private static DataSource router(final @Nullable DataSource defaultTarget, final Map<Object, Object> targets) {
        final AbstractRoutingDataSource router = new AbstractRoutingDataSource() {
            @Override
            protected Object determineCurrentLookupKey() {
                return "none";
            }
        };
        router.setTargetDataSources(targets);
        if (defaultTarget != null) {
            router.setDefaultTargetDataSource(defaultTarget);
        }
        router.afterPropertiesSet();
        return new LazyConnectionDataSourceProxy(router);
    }

    private static String warnings(final DataSource monitored, final DataSource source, final @Nullable String schema) {
        final StaticListableBeanFactory beans = new StaticListableBeanFactory();
        beans.addBean("outbox", new JobOutbox(new TestJobs().jobs(), source, schema));
        return String.join("\n", new UnmonitoredOutboxes(beans, monitored, null).warnings());
    }

    private void awaitUpWith(final String detail) {
        await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
            final Health health = context.getBean("quorumlogHealthIndicator", HealthIndicator.class)
                    .health();
            assertHas(String.valueOf(Objects.requireNonNull(health).getDetails().get("outbox")), detail);
            assertEquals(Status.UP, health.getStatus());
        });
    }

    private double gauge(final String name) {
        return context.getBean(MeterRegistry.class)
                .get("quorumlog.outbox." + name)
                .gauge()
                .value();
    }
}
