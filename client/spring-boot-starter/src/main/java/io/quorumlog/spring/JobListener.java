package io.quorumlog.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * Makes a bean's method the handler of a worker, and declares its queues. The method returns {@code void}. It can take the {@code Job},
 * and one other parameter, which is read from the JSON in the field {@code data}. The values may have placeholders such as {@code
 * ${mail.concurrency}}.
 */
@Documented
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
public @interface JobListener {
    /** The queues, in the order of their priority. */
    String[] queues();

    /** How many jobs run at once. */
    String concurrency() default "1";

    /** Whether the queues take turns instead. */
    boolean rotate() default false;

    /** The time after which the method is interrupted, such as {@code 5m}. By default there is no limit. */
    String timeLimit() default "";
}
