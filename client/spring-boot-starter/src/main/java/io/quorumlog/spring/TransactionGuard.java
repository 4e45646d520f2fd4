package io.quorumlog.spring;

import io.quorumlog.jobs.Jobs;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.IllegalTransactionStateException;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Refuses to send, cancel or retry a job directly inside a transaction that may write, because a rollback would not undo that. It follows
 * each transaction from its start, because Spring still calls one active during the callbacks after its commit.
 */
final class TransactionGuard implements BeanPostProcessor {
    private static final String TEST_TRANSACTION = "org.springframework.test.context.transaction.TestTransaction";

    @Override
    public Object postProcessBeforeInitialization(final Object bean, final String name) {
        if (bean instanceof Jobs jobs && !JobWorkers.isMock(jobs)) {
            jobs.onDirectSend(TransactionGuard::check);
        } else if (bean instanceof ConfigurableTransactionManager manager) {
            // The manager's own collection may be immutable.
            final List<TransactionExecutionListener> all = new ArrayList<>(manager.getTransactionExecutionListeners());
            all.add(0, new Listener());
            manager.setTransactionExecutionListeners(all);
        }
        return bean;
    }

    private static void check() {
        if (isBeforeCommit() && !isInTransactionalTest()) {
            throw new IllegalTransactionStateException(
                    "a job can't be sent, canceled or retried directly inside the transaction"
                            + nameOfTransaction()
                            + ", because a rollback would not undo that; use the outbox (the bean JobOutbox), or make the"
                            + " call after the commit, as after TransactionTemplate.execute or in afterCommit");
        }
    }

    private static String nameOfTransaction() {
        final String name = TransactionSynchronizationManager.getCurrentTransactionName();
        return name == null ? "" : " of " + name;
    }

    private static boolean isBeforeCommit() {
        return TransactionSynchronizationManager.isSynchronizationActive()
                && TransactionSynchronizationManager.getSynchronizations().stream()
                        .anyMatch(each -> each instanceof CommitState state && !state.isCommitted);
    }

    /** A test's own transaction also surrounds the code that runs outside any transaction in production. */
    private static boolean isInTransactionalTest() {
        if (!Libraries.has(TEST_TRANSACTION)) {
            return false;
        }
        final Class<?> type = ClassUtils.resolveClassName(TEST_TRANSACTION, Libraries.class.getClassLoader());
        final Method isActive = ClassUtils.getMethod(type, "isActive");
        return Objects.equals(ReflectionUtils.invokeMethod(isActive, null), true);
    }

    /** Spring hides it while its transaction is suspended, and removes it before the callbacks after a rollback. */
    private static final class CommitState implements TransactionSynchronization {
        private boolean isCommitted;

        @Override
        public int getOrder() {
            return HIGHEST_PRECEDENCE;
        }

        @Override
        public void afterCommit() {
            isCommitted = true;
        }
    }

    private static final class Listener implements TransactionExecutionListener {
        @Override
        public void afterBegin(final TransactionExecution transaction, final @Nullable Throwable failure) {
            if (failure == null
                    && transaction instanceof DefaultTransactionStatus status
                    && status.isNewSynchronization()
                    && !status.isReadOnly()) {
                TransactionSynchronizationManager.registerSynchronization(new CommitState());
            }
        }
    }
}
