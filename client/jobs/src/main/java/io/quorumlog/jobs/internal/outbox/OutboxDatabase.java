package io.quorumlog.jobs.internal.outbox;

import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.values.Errors;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;

/** Runs statements that commit at once, so that a frozen relay holds no lock. Not thread-safe. */
public final class OutboxDatabase implements AutoCloseable {
    private static final int STATEMENT_TIMEOUT_SECONDS = 30;

    /** This ends the wait for a server that can't even cancel the statement. */
    private static final int NETWORK_TIMEOUT_MS = 40_000;

    private static final String UNDEFINED_TABLE = "42P01";
    private static final String READ_ONLY_TRANSACTION = "25006";

    /**
     * Serializable reads would abort the application's transactions. The driver sends this together with the statement, in one implicit
     * transaction, at whose end the setting expires. BEGIN would stay open after an error, and SET TRANSACTION would log a warning.
     */
    private static final String READ_COMMITTED = "SET transaction_isolation = 'read committed';";

    /** Drivers and pools quote their URL, and nothing marks where a password in it ends. */
    private static final Pattern SECRET = Pattern.compile("(?is)(jdbc:|postgres(ql)?://|(password|pwd)\\s*=).*");

    @FunctionalInterface
    public interface SqlFunction<A, R> {
        R apply(A argument) throws SQLException;
    }

    private final DataSource source;
    private final OutboxSchema schema;
    private @Nullable Connection connection;

    public OutboxDatabase(final DataSource source, final OutboxSchema schema) {
        this.source = source;
        this.schema = schema;
    }

    public static void requirePostgres(final Connection connection) throws SQLException {
        final String product = connection.getMetaData().getDatabaseProductName();
        if (!product.equals("PostgreSQL")) {
            throw new IllegalArgumentException("the outbox needs PostgreSQL, but the database is " + product
                    + "; with other databases, send jobs after the commit");
        }
    }

    /** Reads an array of pairs. */
    public static Map<String, String> pairs(final ResultSet result, final String column) throws SQLException {
        final Map<String, String> pairs = new LinkedHashMap<>();
        for (final Object element : (Object[]) result.getArray(column).getArray()) {
            final String[] pair = (String[]) element;
            pairs.put(pair[0], pair[1]);
        }
        return pairs;
    }

    public <T> T query(final String sql, final SqlFunction<ResultSet, T> reader, final @Nullable Object... parameters) {
        return run(sql, statement -> reader.apply(statement.getResultSet()), parameters);
    }

    public int update(final String sql, final @Nullable Object... parameters) {
        return run(sql, PreparedStatement::getUpdateCount, parameters);
    }

    private <T> T run(
            final String sql, final SqlFunction<PreparedStatement, T> action, final @Nullable Object[] parameters) {
        boolean keepsConnection = false;
        try {
            final Connection current = connect();
            final T result = execute(current, schema.qualify(sql), action, parameters);
            // A pool gets its connection back, because the relay may next wait for the cluster.
            keepsConnection = current.getClass().getName().equals("org.postgresql.jdbc.PgConnection");
            return result;
        } catch (SQLException e) {
            if (READ_ONLY_TRANSACTION.equals(e.getSQLState())) {
                discard();
            }
            throw withoutSecrets(e);
        } finally {
            if (!keepsConnection) {
                close();
            }
        }
    }

    /** After a failover, a pool would keep handing out its connection to the former primary, which passes validation. */
    private void discard() {
        try {
            if (connection != null) {
                // c3p0 never takes back a connection whose wrapper was aborted.
                connection.unwrap(Connection.class).abort(Runnable::run);
                // This fails, and so tells the pool before the application gets the connection.
                connection.getAutoCommit();
            }
        } catch (SQLException e) {
            // The statement's error is the one to report.
        }
    }

    private Connection connect() throws SQLException {
        if (connection == null) {
            try {
                connection = source.getConnection();
            } catch (RuntimeException e) {
                throw new SQLException(e);
            }
            requirePostgres(connection);
        }
        return connection;
    }

    private static <T> T execute(
            final Connection connection,
            final String sql,
            final SqlFunction<PreparedStatement, T> action,
            final @Nullable Object[] parameters)
            throws SQLException {
        final boolean hadAutoCommit = connection.getAutoCommit();
        final int oldTimeoutMs = connection.getNetworkTimeout();
        connection.setNetworkTimeout(Runnable::run, NETWORK_TIMEOUT_MS);
        connection.setAutoCommit(true);
        try (PreparedStatement statement = connection.prepareStatement(READ_COMMITTED + sql)) {
            disableServerPreparation(statement);
            statement.setQueryTimeout(STATEMENT_TIMEOUT_SECONDS);
            for (int i = 0; i < parameters.length; i++) {
                statement.setObject(i + 1, parameters[i]);
            }
            statement.execute();
            // The first result is that of the SET.
            statement.getMoreResults();
            return action.apply(statement);
        } finally {
            // Not every pool resets a connection before the application gets it.
            if (!connection.isClosed()) {
                connection.setAutoCommit(hadAutoCommit);
                connection.setNetworkTimeout(Runnable::run, oldTimeoutMs);
            }
        }
    }

    /** A cached plan for the empty table would read all of a backlog for each batch. The driver is no dependency, hence the reflection. */
    private static void disableServerPreparation(final PreparedStatement statement) throws SQLException {
        try {
            final Class<?> type = Class.forName("org.postgresql.PGStatement");
            if (statement.isWrapperFor(type)) {
                type.getMethod("setPrepareThreshold", int.class).invoke(statement.unwrap(type), 0);
            }
        } catch (ReflectiveOperationException e) {
            // Another driver is in use, which can only cost speed.
        }
    }

    /** The result has no cause, because a logger would print that too. */
    private static JobsException withoutSecrets(final SQLException error) {
        final String message = String.valueOf(error.getMessage());
        final String firstLine = message.lines().findFirst().orElse("");
        final String text = "the database reports: " + SECRET.matcher(firstLine).replaceFirst("***");
        if (UNDEFINED_TABLE.equals(error.getSQLState())) {
            return Errors.of(JobsException.Kind.MISSING, text + "; create the tables with the SQL from: outbox schema");
        }
        return Errors.of(JobsException.Kind.UNAVAILABLE, text);
    }

    @Override
    public void close() {
        try {
            if (connection != null) {
                connection.close();
            }
        } catch (SQLException e) {
            // The connection is broken, and has no open transaction.
        } finally {
            connection = null;
        }
    }
}
