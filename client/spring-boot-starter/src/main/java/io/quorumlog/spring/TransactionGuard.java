package io.quorumlog.spring;

import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.Jobs;
import java.lang.reflect.Method;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.transaction.ConfigurableTransactionManager;
import org.springframework.transaction.TransactionExecution;
import org.springframework.transaction.TransactionExecutionListener;
import org.springframework.transaction.support.DefaultTransactionStatus;
import org.springframework.transaction.support.TransactionSynchronization;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Warns once of a job that is sent directly inside a transaction that may write. It follows each transaction from its start, because
 * Spring still calls one active during the callbacks after its commit.
 */
final class TransactionGuard implements BeanPostProcessor {
    private static final String TEST_TRANSACTION = "org.springframework.test.context.transaction.TestTransaction";

    private final AtomicBoolean hasWarned = new AtomicBoolean();

    @Override
    public Object postProcessBeforeInitialization(final Object bean, final String name) {
        if (bean instanceof Jobs jobs && !JobWorkers.isMock(jobs)) {
            jobs.onDirectSend(this::check);
        } else if (bean instanceof ConfigurableTransactionManager manager) {
            // The manager's own collection may be immutable.
            final List<TransactionExecutionListener> all = new ArrayList<>(manager.getTransactionExecutionListeners());
            all.add(0, new Listener());
            manager.setTransactionExecutionListeners(all);
        }
        return bean;
    }

    private void check() {
        if (!hasWarned.get() && isBeforeCommit() && !isInTransactionalTest() && !hasWarned.getAndSet(true)) {
            LogFactory.getLog(TransactionGuard.class)
                    .warn(sender() + " sends a job directly inside a transaction, so the job can run before the commit,"
                            + " or after a rollback; send it through the outbox (the bean JobOutbox), or after the"
                            + " commit; to turn this warning off, set quorumlog.transaction-warning-enabled=false");
        }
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

    /** Returns the caller of the queue's method. Middleware lies between that method's frames, so the outermost one counts. */
    private static String sender() {
        final List<StackTraceElement> frames = List.of(new Throwable().getStackTrace());
        final int call =
                frames.stream().map(StackTraceElement::getClassName).toList().lastIndexOf(JobQueue.class.getName());
        return frames.get(Math.min(call + 1, frames.size() - 1)).toString();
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
