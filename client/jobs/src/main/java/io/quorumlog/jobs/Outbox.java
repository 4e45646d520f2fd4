package io.quorumlog.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.jobs.internal.outbox.OutboxDatabase;
import io.quorumlog.jobs.internal.outbox.OutboxJson;
import io.quorumlog.jobs.internal.outbox.OutboxSchema;
import io.quorumlog.jobs.internal.testing.Recorder;
import io.quorumlog.jobs.internal.values.Fields;
import io.quorumlog.jobs.internal.values.JobReference;
import io.quorumlog.jobs.internal.values.NewJob;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Sends jobs to one queue as part of a PostgreSQL transaction. Each call only inserts a row, and an {@link OutboxRelay} adds the job
 * after the commit. Fields are those of {@link JobQueue}, but must be UTF-8 without NUL. A connection with auto-commit is refused.
 */
public final class Outbox {
    private static final String INSERT = """
            INSERT INTO quorumlog_outbox (queue, fields, run_at, job_key, cancel)
            VALUES (?, ?::jsonb, coalesce(?::timestamptz, clock_timestamp() + ?::bigint * interval '1 millisecond'), ?, ?)
            """;

    private static final int MAX_KEY_BYTES = 1024;

    /** Only a submission in format 1 violates this constraint. */
    private static final String RESERVED_FIELDS = "job_at_and_job_key_are_reserved";

    private static final String NEEDS_FORMAT_2 =
            "submit needs format 2 of the outbox, so PostgreSQL has aborted this transaction; roll it back,"
                    + " and run the SQL that the command \"outbox schema --submit\" prints";

    /** Spring would report the constraint's own state as a conflict of the application's data. */
    private static final String NOT_IN_PREREQUISITE_STATE = "55000";

    /** At most one part is set. */
    private record Time(@Nullable Instant instant, @Nullable Long delayMs) {
        static final Time NONE = new Time(null, null);

        static Time at(final Instant time) {
            return new Time(time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time, null);
        }

        static Time after(final Duration delay) {
            return new Time(null, Fields.millis(delay));
        }

        static Time of(final Submission submission) {
            if (submission.at != null) {
                return at(submission.at);
            }
            return submission.delay == null || Fields.millis(submission.delay) == 0 ? NONE : after(submission.delay);
        }

        @Nullable
        String asField() {
            if (instant != null) {
                return Fields.time(instant);
            }
            return delayMs == null ? null : Fields.time(Duration.ofMillis(delayMs));
        }
    }

    /** Carries the database's error through the middleware. */
    private static final class InsertException extends RuntimeException {
        private static final long serialVersionUID = 1L;

        private final SQLException error;

        InsertException(final SQLException error) {
            super(error);
            this.error = error;
        }
    }

    private final Jobs jobs;
    private final String queue;
    private final Connection connection;
    private final String insertSql;
    private Consumer<Runnable> undoListener = undo -> {};

    Outbox(final Jobs jobs, final String queue, final Connection connection, final OutboxSchema schema) {
        this.jobs = jobs;
        this.queue = queue;
        this.connection = Objects.requireNonNull(connection, "connection");
        insertSql = schema.qualify(INSERT);
    }

    /** Adds a job. */
    public void send(final Map<String, ?> fields) throws SQLException {
        add(fields, Time.NONE, null);
    }

    /** Adds a job after a delay, which counts from this call by the database's clock. */
    public void sendIn(final Duration delay, final Map<String, ?> fields) throws SQLException {
        add(fields, Time.after(delay), null);
    }

    /** Adds a job at a time. */
    public void sendAt(final Instant time, final Map<String, ?> fields) throws SQLException {
        add(fields, Time.at(time), null);
    }

    /** Like {@link #sendAt}, but replaces the job with this key if that still waits for its time. */
    public void schedule(final String key, final Instant time, final Map<String, ?> fields) throws SQLException {
        add(fields, Time.at(time), checked(key));
    }

    /** Does the same with a delay. */
    public void schedule(final String key, final Duration delay, final Map<String, ?> fields) throws SQLException {
        add(fields, Time.after(delay), checked(key));
    }

    /**
     * Adds a tracked job like {@link JobQueue#submit}, unless another one holds its key when the relay gets to this row. The submission
     * needs a key, by which {@link JobQueue#job} finds the job later.
     */
    public void submit(final Submission submission) throws SQLException {
        if (submission.key == null) {
            throw new IllegalArgumentException(
                    "a submission in the outbox needs a key, because it returns no handle; find the job with job(key)");
        }
        addJob(submission.fields, Time.of(submission), encoded -> submission.toJob(queue, encoded));
    }

    /** Cancels like {@link JobQueue#cancel}, but only once the relay gets to this row. */
    public void cancel(final String key) throws SQLException {
        jobs.queue(queue).tracked.refusePlainId(checked(key));
        insert(null, Time.NONE, key);
        record(key, null);
    }

    /**
     * Lets a transaction manager tell {@link TestJobs} of a rollback. For each later call that a test client records, the listener gets
     * an action that undoes the recording. A real client never calls the listener.
     */
    public void onRecorded(final Consumer<Runnable> listener) {
        undoListener = Objects.requireNonNull(listener, "listener");
    }

    private void record(final @Nullable String key, final @Nullable NewJob job) {
        if (jobs.backend instanceof Recorder recorder) {
            undoListener.accept(recorder.recordRow(queue, key, job));
        }
    }

    private static String checked(final String key) {
        final int bytes = JobReference.checkedText("key", key).getBytes(UTF_8).length;
        if (bytes == 0 || bytes > MAX_KEY_BYTES) {
            throw new IllegalArgumentException("a key in the outbox must have 1 to 1,024 bytes, but has " + bytes);
        }
        return key;
    }

    private void add(final Map<String, ?> fields, final Time time, final @Nullable String key) throws SQLException {
        addJob(fields, time, encoded -> new NewJob(queue, encoded, time.asField(), key));
    }

    private void addJob(final Map<String, ?> fields, final Time time, final Function<Map<String, byte[]>, NewJob> toJob)
            throws SQLException {
        try {
            jobs.middleware.send(queue, fields, encoded -> {
                try {
                    final NewJob job = toJob.apply(encoded);
                    final int rows = insertJob(job, time);
                    record(job.key(), job);
                    return rows;
                } catch (SQLException e) {
                    throw new InsertException(e);
                }
            });
        } catch (InsertException e) {
            throw e.error;
        }
    }

    private int insertJob(final NewJob job, final Time time) throws SQLException {
        final String json = OutboxJson.of(job.fields());
        if (job.mode() == null) {
            return insert(json, time, job.key());
        }
        try {
            return insert(OutboxJson.withMode(json, job.mode()), time, job.key());
        } catch (SQLException e) {
            final boolean hasFormat1 = String.valueOf(e.getMessage()).contains(RESERVED_FIELDS);
            throw hasFormat1 ? new SQLException(NEEDS_FORMAT_2, NOT_IN_PREREQUISITE_STATE, e) : e;
        }
    }

    /** A row without fields is a cancellation. */
    private int insert(final @Nullable String json, final Time time, final @Nullable String key) throws SQLException {
        OutboxDatabase.requirePostgres(connection);
        if (connection.getAutoCommit()) {
            throw new IllegalStateException("the outbox needs a transaction, but the connection commits automatically;"
                    + " call setAutoCommit(false) first");
        }
        try (PreparedStatement statement = connection.prepareStatement(insertSql)) {
            statement.setString(1, queue);
            statement.setString(2, json);
            statement.setString(
                    3, time.instant() == null ? null : time.instant().toString());
            statement.setObject(4, time.delayMs(), Types.BIGINT);
            statement.setString(5, key);
            statement.setBoolean(6, json == null);
            return statement.executeUpdate();
        }
    }
}
