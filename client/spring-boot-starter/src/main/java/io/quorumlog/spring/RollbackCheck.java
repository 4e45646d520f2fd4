package io.quorumlog.spring;

import java.lang.reflect.Method;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.core.KotlinDetector;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.interceptor.TransactionAttributeSource;
import org.springframework.util.Assert;

/**
 * By default, Spring commits a transaction after a checked exception, and a shutdown stops a listener with one. Its class is unknown,
 * because channels, drivers and other libraries turn an interrupt into their own exceptions.
 */
final class RollbackCheck {
    private static final Set<Integer> STARTS_TRANSACTION = Set.of(
            TransactionDefinition.PROPAGATION_REQUIRED,
            TransactionDefinition.PROPAGATION_REQUIRES_NEW,
            TransactionDefinition.PROPAGATION_NESTED);

    private RollbackCheck() {}

    /** Asks Spring for the rules, which may come from the class, from Jakarta's annotation or from a global default. */
    static void requireRollbackOnInterrupt(final BeanFactory beans, final Method method, final Class<?> type) {
        final boolean commits = beans.getBeanProvider(TransactionAttributeSource.class).stream()
                .anyMatch(source -> commitsOnInterrupt(source.getTransactionAttribute(method, type)));
        final boolean canThrow = KotlinDetector.isKotlinType(type)
                || Stream.of(method.getExceptionTypes()).anyMatch(RollbackCheck::isChecked);
        Assert.isTrue(
                !commits || !canThrow,
                "its transaction would commit half of its work if a shutdown interrupts it, and its job would run again;"
                        + " use @Transactional(rollbackFor = Exception.class), or rollbackOn with Jakarta's annotation");
    }

    private static boolean isChecked(final Class<?> thrown) {
        return !RuntimeException.class.isAssignableFrom(thrown) && !Error.class.isAssignableFrom(thrown);
    }

    private static boolean commitsOnInterrupt(final @Nullable TransactionAttribute rules) {
        return rules != null
                && !rules.isReadOnly()
                && STARTS_TRANSACTION.contains(rules.getPropagationBehavior())
                && !(rules.rollbackOn(new Exception()) && rules.rollbackOn(new InterruptedException()));
    }
}
