package io.quorumlog.spring;

import static java.util.Objects.requireNonNull;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_SUPPORTS;

import com.zaxxer.hikari.HikariDataSource;
import io.quorumlog.jobs.OutboxAdmin;
import io.quorumlog.jobs.OutboxRelay;
import io.quorumlog.jobs.QueueOptions;
import io.quorumlog.jobs.Submission;
import io.quorumlog.jobs.TestJobs;
import io.quorumlog.postgres.PostgresServer;
import io.quorumlog.spring.JpaShop.Account;
import io.quorumlog.spring.JpaShop.Changed;
import jakarta.persistence.EntityManager;
import jakarta.persistence.EntityManagerFactory;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.IntStream;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.dao.DataAccessException;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.jdbc.datasource.LazyConnectionDataSourceProxy;
import org.springframework.jdbc.datasource.TransactionAwareDataSourceProxy;
import org.springframework.orm.jpa.SharedEntityManagerCreator;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.TransactionSystemException;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** However a transaction ends, the outbox's table and the test client must have the same jobs. */
@Tag("slow")
@Timeout(120)
final class OutboxTransactionsIT {
    private static final int CONNECTIONS = 2;
    private static final Duration DAY = Duration.ofDays(1);

    private static PostgresServer postgres;
    private static AnnotationConfigApplicationContext context;

    private final HikariDataSource pool = bean(HikariDataSource.class);
    private final JdbcTemplate sql = new JdbcTemplate(pool);
    private final TestJobs test = bean(TestJobs.class);
    private final JobOutbox outbox = bean(JobOutbox.class);
    private final List<String> seenBeforeCommit = bean(JpaShop.Mailer.class).seenBeforeCommit;
    private final PlatformTransactionManager jpa = bean(PlatformTransactionManager.class);
    private final PlatformTransactionManager jdbc = new DataSourceTransactionManager(pool);
    private final EntityManager entities =
            SharedEntityManagerCreator.createSharedEntityManager(bean(EntityManagerFactory.class));

    @AutoConfigureTestJobs
    static class Database {
        @Bean
        HikariDataSource pool() {
            final HikariDataSource pool = new HikariDataSource();
            pool.setJdbcUrl(postgres.jdbcUrl("postgres", "postgres"));
            pool.setMaximumPoolSize(CONNECTIONS);
            return pool;
        }
    }

    private static <T> T bean(final Class<T> type) {
        return context.getBean(type);
    }

    @BeforeAll
    static void start() throws IOException {
        postgres = new PostgresServer();
        postgres.sql(JpaShop.TABLE + OutboxAdmin.schema() + OutboxAdmin.submitUpgrade());
        context = new AnnotationConfigApplicationContext(Database.class, JpaShop.class);
    }

    @AfterAll
    static void stop() {
        try {
            context.close();
        } finally {
            postgres.close();
        }
    }

    @BeforeEach
    void clear() {
        sql.execute("DELETE FROM account; DELETE FROM quorumlog_outbox");
        test.clear();
        seenBeforeCommit.clear();
    }

    @AfterEach
    void nothingRemainsBoundToTheThread() {
        assertEquals(Map.of(), TransactionSynchronizationManager.getResourceMap());
    }

    @Test
    void moreSignUpsThanConnectionsAllGetTheirJobs() {
        final int count = 40;
        final CompletableFuture<Boolean> exhausted = new CompletableFuture<>();
        final Executor threads = task -> new Thread(task).start();
        final List<CompletableFuture<Void>> signUps = IntStream.range(0, count)
                .<Runnable>mapToObj(number -> () -> commit(jpa, () -> {
                    exhausted.join();
                    signUp("user " + number);
                }))
                .map(task -> CompletableFuture.runAsync(task, threads))
                .toList();
        try {
            await().forever()
                    .until(() -> pool.getHikariPoolMXBean().getThreadsAwaitingConnection() == count - CONNECTIONS);
        } finally {
            exhausted.complete(true);
        }
        signUps.forEach(CompletableFuture::join);
        assertEquals(count, recorded().size());
        assertEquals(
                count,
                sql.queryForObject(
                        "SELECT count(*) FROM account JOIN quorumlog_outbox ON name = fields ->> 'to'", Integer.class));
    }

    @Test
    void onlyAPlainListenerGetsAnEventFromTheCommitsFlush() {
        commit(jpa, () -> signUp("ada"));
        commit(jpa, () -> move("ada", "London"));
        assertJobs("ada", "ada moved");
        assertEquals(List.of("ada"), seenBeforeCommit);
    }

    @Test
    void jobsAreVisibleBeforeTheCommitAndForgottenOnARollback() {
        commit(jpa, () -> signUp("ada"));
        rollBack(jpa, () -> {
            signUp("bob");
            assertJobs("ada", "bob");
        });
        assertJobs("ada");
    }

    @Test
    void aFailedCommitIsARollback() {
        commit(jpa, () -> List.of("ada", "bob").forEach(this::signUp));
        assertThrows(DataAccessException.class, () -> commit(jpa, () -> move("ada", "bob")));
        final Runnable duplicate = () -> {
            send("duplicate");
            sql.execute("UPDATE account SET address = 'same'");
        };
        assertThrows(TransactionSystemException.class, () -> commit(jdbc, duplicate));
        assertJobs("ada", "bob");
    }

    @Test
    void aCommitAfterACaughtSqlErrorIsARollback() {
        for (final PlatformTransactionManager manager : List.of(jdbc, jpa)) {
            commit(manager, () -> {
                send("lost");
                assertThrows(DataAccessException.class, () -> sql.execute("SELECT 1 / 0"));
            });
            assertJobs();
        }
    }

    @Test
    void aRollbackUndoesReplacementsAndCancellationsButNoSendOfAnotherThread() {
        commit(jpa, () -> List.of("a", "b").forEach(key -> schedule(key, key)));
        rollBack(jpa, () -> {
            schedule("a", "replacement");
            outbox.cancel("mail", "b");
            CompletableFuture.runAsync(() -> test.jobs().queue("mail").send(Map.of("to", "direct")))
                    .join();
            assertEquals(List.of("replacement", "direct"), recorded());
        });
        assertEquals(List.of("a", "b", "direct"), recorded());
    }

    @Test
    void aRollbackUndoesSubmissions() {
        test.jobs().declare("mail", QueueOptions.defaults().tracked());
        final Submission ada = Submission.of(Map.of("to", "ada")).key("a");
        assertRefused(() -> outbox.submit("mail", ada));
        commit(jpa, () -> outbox.submit("mail", ada));
        rollBack(jpa, () -> {
            outbox.cancel("mail", "a");
            outbox.submit("mail", Submission.of(Map.of("to", "bob")).key("a"));
            assertEquals(List.of("bob"), recorded());
        });
        assertJobs("ada");
    }

    @Test
    void aNewTransactionEndsIndependently() {
        rollBack(jpa, () -> {
            schedule("k", "lost");
            commit(jpa, PROPAGATION_REQUIRES_NEW, () -> schedule("k", "inner"));
            send("lost");
        });
        commit(jpa, () -> {
            send("outer");
            rollBack(jpa, PROPAGATION_REQUIRES_NEW, () -> outbox.cancel("mail", "k"));
        });
        assertJobs("inner", "outer");
    }

    @Test
    void aSavepointUndoesOnlyWhatFollowsIt() {
        commit(jdbc, () -> {
            rollBack(jdbc, PROPAGATION_NESTED, () -> send("lost"));
            send("before");
            rollBack(jdbc, PROPAGATION_NESTED, () -> commit(jdbc, PROPAGATION_NESTED, () -> send("lost")));
            commit(jdbc, PROPAGATION_NESTED, () -> send("after"));
        });
        assertJobs("before", "after");
    }

    @Test
    void anotherDatabasesTransactionDecidesNothing() {
        final DataSource source = new DriverManagerDataSource(postgres.jdbcUrl("template1", "postgres"));
        final PlatformTransactionManager other = new DataSourceTransactionManager(source);
        rollBack(jpa, () -> commit(other, () -> send("lost")));
        commit(jpa, () -> rollBack(other, () -> send("kept")));
        assertJobs("kept");
    }

    @Test
    void anOutboxOnAWrappedPoolNeverCommitsByItself() {
        for (final DataSource source :
                List.of(new LazyConnectionDataSourceProxy(pool), new TransactionAwareDataSourceProxy(pool))) {
            final PlatformTransactionManager manager = new DataSourceTransactionManager(source);
            final Runnable send = () -> new JobOutbox(test.jobs(), source).send("mail", Map.of("to", "ada"));
            rollBack(manager, send);
            assertRefused(() -> commit(manager, PROPAGATION_SUPPORTS, send));
            assertRefused(() -> commit(manager, () -> commit(manager, PROPAGATION_NOT_SUPPORTED, send)));
            commit(manager, send);
        }
        assertJobs("ada", "ada");
    }

    @Test
    void neitherDrainingNorARelayOfTheTestClientDeletesARow() throws Exception {
        commit(jpa, () -> send("ada"));
        try (OutboxRelay relay = OutboxRelay.builder(test.jobs(), pool).start()) {
            relay.await();
        }
        assertEquals(1, test.drain("mail", job -> {}));
        test.clear();
        assertEquals("1", postgres.sql("SELECT count(*) FROM quorumlog_outbox"));
    }

    private void signUp(final String name) {
        final Account account = new Account();
        account.name = name;
        account.address = name;
        entities.persist(account);
        context.publishEvent(new Changed(name));
    }

    private void move(final String name, final String address) {
        final Account account = requireNonNull(entities.find(Account.class, name));
        account.onUpdate = () -> context.publishEvent(new Changed(name + " moved"));
        account.address = address;
    }

    private void send(final String name) {
        outbox.send("mail", Map.of("to", name));
    }

    private void schedule(final String key, final String name) {
        outbox.schedule("mail", key, DAY, Map.of("to", name));
    }

    private List<String> recorded() {
        return test.recorded("mail").stream().map(job -> job.job().text("to")).toList();
    }

    private void assertJobs(final String... names) {
        assertEquals(
                List.of(names),
                sql.queryForList("SELECT fields ->> 'to' FROM quorumlog_outbox ORDER BY id", String.class),
                "rows");
        assertEquals(List.of(names), recorded(), "recorded jobs");
    }

    private static void assertRefused(final Runnable work) {
        final String error =
                assertThrows(IllegalTransactionStateException.class, work::run).toString();
        assertTrue(error.contains("plain @EventListener"), error);
    }

    private static void commit(final PlatformTransactionManager manager, final Runnable work) {
        commit(manager, PROPAGATION_REQUIRED, work);
    }

    private static void commit(final PlatformTransactionManager manager, final int propagation, final Runnable work) {
        new TransactionTemplate(manager, new DefaultTransactionDefinition(propagation))
                .executeWithoutResult(status -> work.run());
    }

    private static void rollBack(final PlatformTransactionManager manager, final Runnable work) {
        rollBack(manager, PROPAGATION_REQUIRED, work);
    }

    private static void rollBack(final PlatformTransactionManager manager, final int propagation, final Runnable work) {
        new TransactionTemplate(manager, new DefaultTransactionDefinition(propagation)).executeWithoutResult(status -> {
            work.run();
            status.setRollbackOnly();
        });
    }
}
