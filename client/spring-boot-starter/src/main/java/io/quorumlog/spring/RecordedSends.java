package io.quorumlog.spring;

import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.IdentityHashMap;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/** Makes the test client forget what one transaction has sent through an outbox, if that is rolled back. */
final class RecordedSends implements TransactionSynchronization {
    private static final String ABORTED_TRANSACTION = "25P02";

    private record Key(ConnectionHolder connection) {}

    private final ConnectionHolder connection;
    private final Deque<Runnable> undoActions = new ArrayDeque<>();
    private final IdentityHashMap<Object, Integer> countsBySavepoint = new IdentityHashMap<>();

    private RecordedSends(final ConnectionHolder connection) {
        this.connection = connection;
    }

    /** The first call for a connection joins the innermost transaction, whichever database that belongs to. */
    static RecordedSends of(final ConnectionHolder connection) {
        final Key key = new Key(connection);
        if (TransactionSynchronizationManager.getResource(key) instanceof RecordedSends known) {
            return known;
        }
        final RecordedSends sends = new RecordedSends(connection);
        TransactionSynchronizationManager.registerSynchronization(sends);
        TransactionSynchronizationManager.bindResource(key, sends);
        return sends;
    }

    void add(final Runnable undo) {
        undoActions.push(undo);
    }

    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public void savepoint(final Object savepoint) {
        countsBySavepoint.put(savepoint, undoActions.size());
    }

    /** An unknown savepoint is older than the first send. */
    @Override
    public void savepointRollback(final Object savepoint) {
        keepFirst(countsBySavepoint.getOrDefault(savepoint, 0));
    }

    /** After an SQL error that the application has caught, PostgreSQL turns the commit into a rollback, and Spring is not told. */
    @Override
    public void beforeCompletion() {
        if (!undoActions.isEmpty() && isAborted()) {
            keepFirst(0);
        }
    }

    /** A query would disturb tests that count their statements. */
    private boolean isAborted() {
        try {
            connection.getConnection().setSavepoint();
            return false;
        } catch (SQLException e) {
            return ABORTED_TRANSACTION.equals(e.getSQLState());
        }
    }

    /** A commit that the database refuses can have the status "unknown". */
    @Override
    public void afterCompletion(final int status) {
        TransactionSynchronizationManager.unbindResourceIfPossible(new Key(connection));
        if (status != STATUS_COMMITTED) {
            keepFirst(0);
        }
    }

    private void keepFirst(final int count) {
        while (undoActions.size() > count) {
            undoActions.pop().run();
        }
    }
}
