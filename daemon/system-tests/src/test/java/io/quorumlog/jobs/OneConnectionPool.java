package io.quorumlog.jobs;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;
import org.postgresql.ds.PGSimpleDataSource;

/** A pool that has auto-commit off and resets nothing. A test can interrupt a relay whenever that returns the connection. */
@SuppressWarnings("serial")
final class OneConnectionPool extends PGSimpleDataSource implements AutoCloseable {
    final Connection connection;
    boolean isBorrowed;

    private int statementsLeft;
    private Runnable interruption = () -> {};

    OneConnectionPool(final DataSource source) throws SQLException {
        connection = source.getConnection();
        connection.setAutoCommit(false);
    }

    void interruptAfter(final int statements, final Runnable action) {
        statementsLeft = statements;
        interruption = action;
    }

    boolean wasInterrupted() {
        return statementsLeft <= 0;
    }

    @Override
    public Connection getConnection() {
        isBorrowed = true;
        final InvocationHandler handler = (proxy, method, arguments) -> {
            if (method.getName().equals("close")) {
                onReturned();
                return null;
            }
            if (method.getName().equals("abort")) {
                throw new AssertionError("c3p0 would lose this connection's place in the pool");
            }
            try {
                return method.invoke(connection, arguments);
            } catch (InvocationTargetException e) {
                throw e.getCause();
            }
        };
        return (Connection)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {Connection.class}, handler);
    }

    private void onReturned() {
        isBorrowed = false;
        statementsLeft--;
        if (statementsLeft == 0) {
            interruption.run();
        }
    }

    @Override
    public void close() throws SQLException {
        connection.close();
    }
}
