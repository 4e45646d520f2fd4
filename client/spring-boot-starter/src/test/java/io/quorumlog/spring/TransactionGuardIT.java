package io.quorumlog.spring;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NESTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_NOT_SUPPORTED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRED;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_REQUIRES_NEW;
import static org.springframework.transaction.TransactionDefinition.PROPAGATION_SUPPORTS;

import io.quorumlog.jobs.JobHandle;
import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.OutboxAdmin;
import io.quorumlog.jobs.Rule;
import io.quorumlog.jobs.Submission;
import io.quorumlog.jobs.TestJobs;
import io.quorumlog.postgres.PostgresServer;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.sql.DataSource;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.springframework.beans.factory.annotation.Autowired;
import org.springframework.boot.test.util.TestPropertyValues;
import org.springframework.context.annotation.AnnotationConfigApplicationContext;
import org.springframework.context.annotation.Bean;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.jdbc.datasource.DriverManagerDataSource;
import org.springframework.test.annotation.DirtiesContext;
import org.springframework.test.context.junit.jupiter.SpringJUnitConfig;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.PlatformTransactionManager;
import org.springframework.transaction.annotation.EnableTransactionManagement;
import org.springframework.transaction.annotation.Transactional;
import org.springframework.transaction.event.TransactionPhase;
import org.springframework.transaction.event.TransactionalEventListener;
import org.springframework.transaction.support.DefaultTransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/** Only a direct call before the commit of a transaction that may write is refused. */
@Tag("slow")
final class TransactionGuardIT {
    private static final Map<String, String> FIELDS = Map.of("to", "ada");
    private static final Duration DAY = Duration.ofDays(1);

    private static PostgresServer postgres;

    private final AnnotationConfigApplicationContext context = new AnnotationConfigApplicationContext();

    record AfterEnd(Runnable work) {}

    record BeforeCommit(Runnable work) {}

    @AutoConfigureTestJobs
    @EnableTransactionManagement
    static class Shop {
        @Bean
        DataSource source() {
            return new DriverManagerDataSource(postgres.jdbcUrl("postgres", "postgres"));
        }

        @Bean
        PlatformTransactionManager transactionManager(final DataSource source) {
            return new DataSourceTransactionManager(source);
        }

        @TransactionalEventListener(phase = TransactionPhase.AFTER_COMPLETION)
        void afterEnd(final AfterEnd event) {
            event.work().run();
        }

        @TransactionalEventListener(phase = TransactionPhase.BEFORE_COMMIT)
        void beforeCommit(final BeforeCommit event) {
            event.work().run();
        }
    }

    @BeforeAll
    static void startDatabase() throws IOException {
        postgres = new PostgresServer();
        postgres.sql(OutboxAdmin.schema());
    }

    @AfterAll
    static void stopDatabase() {
        postgres.close();
    }

    @AfterEach
    void closeApplication() {
        context.close();
    }

    private void start() {
        TestPropertyValues.of("quorumlog.queues.mail.tracked=true").applyTo(context);
        context.register(Shop.class);
        context.refresh();
    }

    private JobQueue mail() {
        return context.getBean(Jobs.class).queue("mail");
    }

    private void send() {
        mail().send(FIELDS);
    }

    private TransactionTemplate transaction(final int propagation) {
        return new TransactionTemplate(
                context.getBean(PlatformTransactionManager.class), new DefaultTransactionDefinition(propagation));
    }

    private void commit(final Runnable work) {
        commit(PROPAGATION_REQUIRED, work);
    }

    private void commit(final int propagation, final Runnable work) {
        transaction(propagation).executeWithoutResult(status -> work.run());
    }

    private static void afterCommit(final Runnable work) {
        TransactionSynchronizationManager.registerSynchronization(new TransactionSynchronization() {
            @Override
            public void afterCommit() {
                work.run();
            }
        });
    }

    private void assertRecorded(final int jobs) {
        assertEquals(jobs, context.getBean(TestJobs.class).recorded("mail").size());
    }

    private void assertRefused(final Runnable work) {
        final Exception error = assertThrows(IllegalTransactionStateException.class, () -> commit(work));
        assertTrue(error.toString().matches(".*JobOutbox.*after the commit.*"), error::toString);
    }

    static List<Consumer<JobQueue>> sends() {
        return List.of(
                queue -> queue.send(FIELDS),
                queue -> queue.sendAll(List.of(FIELDS, FIELDS)),
                queue -> queue.sendOnce("id", FIELDS),
                queue -> queue.sendIn(DAY, FIELDS),
                queue -> queue.sendAt(Instant.EPOCH, FIELDS),
                queue -> queue.schedule("key", DAY, FIELDS),
                queue -> queue.repeat("key", Rule.every(DAY), FIELDS),
                queue -> queue.submit(FIELDS),
                queue -> queue.submitAll(List.of(Submission.of(FIELDS))));
    }

    @ParameterizedTest
    @MethodSource("sends")
    void eachKindOfSendIsRefused(final Consumer<JobQueue> call) {
        start();
        assertRefused(() -> call.accept(mail()));
        assertRecorded(0);
    }

    static List<Consumer<JobQueue>> changes() {
        return List.of(
                queue -> queue.cancel("reminder"),
                queue -> queue.cancelAll(JobState.SCHEDULED),
                queue -> queue.retryAll(JobState.SCHEDULED),
                queue -> queue.job("reminder").cancel(),
                queue -> queue.job("reminder").retry());
    }

    @ParameterizedTest
    @MethodSource("changes")
    void aCancellationOrRetryIsRefusedUntilAfterTheCommit(final Consumer<JobQueue> call) {
        start();
        final JobHandle reminder =
                mail().submit(Submission.of(FIELDS).key("reminder").delay(DAY));
        assertRefused(() -> call.accept(mail()));
        commit(() -> assertEquals(JobState.SCHEDULED, reminder.status().state()));
        commit(() -> afterCommit(() -> call.accept(mail())));
        assertNotEquals(JobState.SCHEDULED, reminder.status().state());
    }

    static List<Consumer<TransactionGuardIT>> earlySends() {
        return List.of(
                test -> test.context.publishEvent(new BeforeCommit(test::send)),
                test -> test.commit(PROPAGATION_NESTED, test::send),
                test -> afterCommit(() -> test.commit(PROPAGATION_REQUIRES_NEW, test::send)),
                test -> {
                    test.commit(PROPAGATION_REQUIRES_NEW, () -> {});
                    test.send();
                });
    }

    @ParameterizedTest
    @MethodSource("earlySends")
    void anyOpenTransactionCounts(final Consumer<TransactionGuardIT> work) {
        start();
        assertRefused(() -> work.accept(this));
        assertRecorded(0);
    }

    @Test
    void aSendAfterTheEndIsAllowedEvenInAMethodThatJoins() {
        start();
        for (final Runnable work : List.<Runnable>of(this::send, () -> commit(this::send))) {
            commit(() -> afterCommit(work));
            commit(() -> context.publishEvent(new AfterEnd(work)));
            transaction(PROPAGATION_REQUIRED).executeWithoutResult(status -> {
                context.publishEvent(new AfterEnd(work));
                status.setRollbackOnly();
            });
        }
        assertRecorded(6);
    }

    @Test
    void withoutATransactionThatMayWriteASendIsAllowed() {
        start();
        send();
        commit(PROPAGATION_SUPPORTS, this::send);
        commit(() -> commit(PROPAGATION_NOT_SUPPORTED, this::send));
        final TransactionTemplate reading = transaction(PROPAGATION_REQUIRED);
        reading.setReadOnly(true);
        reading.executeWithoutResult(status -> send());
        assertRecorded(4);
    }

    @Test
    void theOutboxFollowUpsAndEmptyListsAreAllowed() throws Exception {
        start();
        commit(() -> context.getBean(JobOutbox.class).send("mail", FIELDS));
        commit(() -> context.getBean(JobOutbox.class).cancel("mail", "reminder"));
        commit(() -> mail().sendAll(List.of()));
        context.getBean(Jobs.class).queue("orders").send(FIELDS);
        context.getBean(TestJobs.class).drain("orders", job -> commit(() -> job.followUp("mail", FIELDS)));
        assertRecorded(2);
    }

    @Nested
    @SpringJUnitConfig(Shop.class)
    @DirtiesContext
    class TransactionalTest {
        @Test
        @Transactional
        void itsOwnTransactionIsAllowed(@Autowired final Jobs jobs, @Autowired final TestJobs test) {
            assertTrue(TransactionSynchronizationManager.isActualTransactionActive());
            jobs.queue("mail").send(FIELDS);
            assertEquals(1, test.recorded("mail").size());
        }
    }
}
