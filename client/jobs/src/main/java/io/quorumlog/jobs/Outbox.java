package io.quorumlog.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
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

    /** At most one part is set. */
    private record Time(@Nullable Instant instant, @Nullable Long delayMs) {
        static final Time NONE = new Time(null, null);

        static Time at(final Instant time) {
            return new Time(time.isBefore(Instant.EPOCH) ? Instant.EPOCH : time, null);
        }

        static Time after(final Duration delay) {
            return new Time(null, Fields.millis(delay));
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

    /** Cancels the scheduled job with this key, unless it is due before the relay gets to this row. */
    public void cancel(final String key) throws SQLException {
        insert(null, Time.NONE, checked(key));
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
        final int bytes = key.getBytes(UTF_8).length;
        if (bytes == 0 || bytes > MAX_KEY_BYTES) {
            throw new IllegalArgumentException("a key in the outbox must have 1 to 1,024 bytes, but has " + bytes);
        }
        return key;
    }

    private void add(final Map<String, ?> fields, final Time time, final @Nullable String key) throws SQLException {
        try {
            jobs.middleware.send(queue, fields, encoded -> {
                try {
                    final int rows = insert(OutboxJson.of(encoded), time, key);
                    record(key, new NewJob(queue, encoded, time.asField(), key));
                    return rows;
                } catch (SQLException e) {
                    throw new InsertException(e);
                }
            });
        } catch (InsertException e) {
            throw e.error;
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
