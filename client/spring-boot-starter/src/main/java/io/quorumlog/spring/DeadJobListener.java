package io.quorumlog.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Calls a bean's method at least once for each job that dies, also by a crash. The dead letter stays. After ten failed calls, the worker
 * logs the job and gives it up.
 *
 * <p>The method has the form of a {@link JobListener}, and can also take the {@link io.quorumlog.jobs.Death}. A dead job without a
 * listener is skipped, so all instances of the application need the same ones.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface DeadJobListener {
    /** All queues of one or more {@link JobListener}s. */
    String[] queues();

    /** The name of the job type that it handles. By default, it gets every dead job that no other listener takes. */
    String type() default "";

    /** The time after which the method is interrupted, by default five minutes. */
    String timeLimit() default "";
}
