package io.quorumlog.spring;

import java.lang.annotation.Documented;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;

/**
 * How a {@link JobListener}'s failures are retried; see {@link io.quorumlog.jobs.RetryPolicy}. The texts may have placeholders and
 * expressions, which are resolved at the start.
 */
@Documented
@Target({})
@Retention(RetentionPolicy.RUNTIME)
public @interface JobRetry {
    /** The first delay, such as {@code 5s}, which doubles with each attempt. */
    String delay();

    /**
     * A failure of this attempt is final. The default is the queue's attempts. If the queue allows fewer, the listener's worker raises them
     * at its start, unless a property sets them.
     */
    String attempts() default "";

    /** Limits the delay before the jitter is added. */
    String maxDelay() default "";

    /** Each delay grows by a random share of up to this, by default 0.25. */
    String jitter() default "";

    /** An error of one of these classes makes the job a dead letter at once. */
    Class<? extends Throwable>[] rejectOn() default {};
}
