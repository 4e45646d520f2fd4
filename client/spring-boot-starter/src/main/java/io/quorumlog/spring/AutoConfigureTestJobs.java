package io.quorumlog.spring;

import io.quorumlog.jobs.TestJobs;
import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.springframework.boot.autoconfigure.ImportAutoConfiguration;
import org.springframework.context.annotation.Import;

/**
 * On a test class, replaces the application's {@code Jobs} with a client that only records. Inject {@link TestJobs} to see the jobs, and
 * {@link JobListeners} to run them. It also works in a slice such as {@code @WebMvcTest}.
 *
 * <p>{@link JobOutbox} inserts real rows, but no relay runs. Its jobs are recorded at once, and forgotten on a rollback.
 */
@Documented
@Inherited
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Import(TestJobsConfiguration.class)
@ImportAutoConfiguration({QuorumLogAutoConfiguration.class, OutboxAutoConfiguration.class})
public @interface AutoConfigureTestJobs {}
