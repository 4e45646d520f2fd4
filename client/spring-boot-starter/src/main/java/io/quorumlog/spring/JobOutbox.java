package io.quorumlog.spring;

import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.Outbox;
import io.quorumlog.jobs.Submission;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.springframework.jdbc.core.ConnectionCallback;
import org.springframework.jdbc.core.JdbcTemplate;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.DataSourceTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.transaction.support.TransactionTemplate;

/**
 * Sends jobs as part of the current JDBC or JPA transaction, through an {@link Outbox}. It is thread-safe. Outside a transaction of its
 * database, a call throws an {@link IllegalTransactionStateException}.
 *
 * <p>To send a job for an application event, use a plain {@code @EventListener}, which runs inside the publisher's transaction.
 */
public final class JobOutbox {
    @FunctionalInterface
    private interface Call {
        void run(Outbox outbox) throws SQLException;
    }

    final DataSource source;
    final @Nullable String schema;

    private final Jobs jobs;
    private final JdbcTemplate jdbc;
    private final TransactionTemplate mandatory;

    /** The starter provides one for the primary {@code DataSource}. */
    public JobOutbox(final Jobs jobs, final DataSource source) {
        this(jobs, source, null);
    }

    /** Uses the outbox in the schema with exactly this name. With null, the connection's search path decides. */
    public JobOutbox(final Jobs jobs, final DataSource source, final @Nullable String schema) {
        final DataSourceTransactionManager manager = new DataSourceTransactionManager(source);
        this.jobs = jobs;
        this.schema = schema;
        // The manager has removed any TransactionAwareDataSourceProxy.
        this.source = Objects.requireNonNull(manager.getDataSource());
        jdbc = new JdbcTemplate(this.source);
        mandatory = new TransactionTemplate(manager);
        mandatory.setPropagationBehavior(TransactionDefinition.PROPAGATION_MANDATORY);
    }

    /** Adds a job. */
    public void send(final String queue, final Map<String, ?> fields) {
        run(queue, outbox -> outbox.send(fields));
    }

    /** Adds a job after a delay, which counts from this call by the database's clock. */
    public void sendIn(final String queue, final Duration delay, final Map<String, ?> fields) {
        run(queue, outbox -> outbox.sendIn(delay, fields));
    }

    /** Adds a job at a time. */
    public void sendAt(final String queue, final Instant time, final Map<String, ?> fields) {
        run(queue, outbox -> outbox.sendAt(time, fields));
    }

    /** Like {@link #sendAt}, but replaces the job with this key if that still waits for its time. */
    public void schedule(final String queue, final String key, final Instant time, final Map<String, ?> fields) {
        run(queue, outbox -> outbox.schedule(key, time, fields));
    }

    /** Does the same with a delay. */
    public void schedule(final String queue, final String key, final Duration delay, final Map<String, ?> fields) {
        run(queue, outbox -> outbox.schedule(key, delay, fields));
    }

    /** Adds a tracked job, unless another one holds its key. See {@link Outbox#submit}. */
    public void submit(final String queue, final Submission submission) {
        run(queue, outbox -> outbox.submit(submission));
    }

    /** Cancels the job with this key, unless it is too late when the relay gets to this row. See {@link Outbox#cancel}. */
    public void cancel(final String queue, final String key) {
        run(queue, outbox -> outbox.cancel(key));
    }

    private void run(final String queue, final Call call) {
        if (!(TransactionSynchronizationManager.getResource(source) instanceof ConnectionHolder holder)
                || !isInTransaction(holder)) {
            throw new IllegalTransactionStateException(
                    "the outbox needs an open transaction on its DataSource;"
                            + " call it from a @Transactional method, or from a plain @EventListener for an event that such a"
                            + " method publishes; by default, a @TransactionalEventListener runs after the commit, which is too late");
        }
        jdbc.execute((ConnectionCallback<Boolean>) connection -> {
            final JobQueue target = jobs.queue(queue);
            final Outbox outbox = schema == null ? target.outbox(connection) : target.outbox(connection, schema);
            outbox.onRecorded(undo -> RecordedSends.of(holder).add(undo));
            call.run(outbox);
            return true;
        });
    }

    /** Spring also keeps connections that it will never commit: after a commit, and during another database's transaction. */
    private boolean isInTransaction(final ConnectionHolder holder) {
        if (!TransactionSynchronizationManager.isSynchronizationActive() || EndedTransactions.contains(holder)) {
            return false;
        }
        final boolean belongsToJpa = !holder.isSynchronizedWithTransaction();
        return belongsToJpa || isInJdbcTransaction();
    }

    private boolean isInJdbcTransaction() {
        try {
            mandatory.executeWithoutResult(status -> {});
            return true;
        } catch (IllegalTransactionStateException e) {
            return false;
        }
    }
}
