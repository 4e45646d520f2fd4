package io.quorumlog.spring;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.jdbc.datasource.ConnectionHolder;
import org.springframework.jdbc.datasource.JdbcTransactionObjectSupport;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;

/**
 * Marks a connection during the callbacks after its commit or rollback. Spring still treats that transaction as open, and lets
 * methods join it, but never commits it again.
 */
final class EndedTransactions implements BeanPostProcessor {
    private final boolean hasTestClient;

    EndedTransactions(final boolean hasTestClient) {
        this.hasTestClient = hasTestClient;
    }

    static boolean contains(final ConnectionHolder connection) {
        return TransactionSynchronizationManager.hasResource(new Mark(connection));
    }

    @Override
    public Object postProcessBeforeInitialization(final Object bean, final String name) {
        if (bean instanceof ConfigurableTransactionManager manager) {
            // The manager's own collection may be immutable.
            final List<TransactionExecutionListener> all = new ArrayList<>(manager.getTransactionExecutionListeners());
            all.add(0, new Listener());
            manager.setTransactionExecutionListeners(all);
        }
        return bean;
    }

    private record Mark(ConnectionHolder connection) implements TransactionSynchronization {
        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void afterCommit() {
            afterCompletion(STATUS_COMMITTED);
        }

        @Override
        public void afterCompletion(final int status) {
            if (!contains(connection)) {
                TransactionSynchronizationManager.bindResource(this, true);
            }
        }
    }

    /** It hears of a transaction's end after all synchronizations. */
    private final class Listener implements TransactionExecutionListener {
        @Override
        public void afterBegin(final TransactionExecution transaction, final @Nullable Throwable failure) {
            if (failure == null) {
                markOf(transaction).ifPresent(this::watch);
            }
        }

        private void watch(final Mark mark) {
            TransactionSynchronizationManager.registerSynchronization(mark);
            if (hasTestClient) {
                // At the first send, another database's transaction may be the innermost one.
                RecordedSends.of(mark.connection());
            }
        }

        @Override
        public void afterCommit(final TransactionExecution transaction, final @Nullable Throwable failure) {
            markOf(transaction).ifPresent(TransactionSynchronizationManager::unbindResourceIfPossible);
        }

        @Override
        public void afterRollback(final TransactionExecution transaction, final @Nullable Throwable failure) {
            markOf(transaction).ifPresent(TransactionSynchronizationManager::unbindResourceIfPossible);
        }

        private static Optional<Mark> markOf(final TransactionExecution transaction) {
            if (transaction instanceof DefaultTransactionStatus status
                    && status.isNewTransaction()
                    && status.isNewSynchronization()
                    && status.getTransaction() instanceof JdbcTransactionObjectSupport jdbc
                    && jdbc.hasConnectionHolder()) {
                return Optional.of(new Mark(jdbc.getConnectionHolder()));
            }
            return Optional.empty();
        }
    }
}
