package io.quorumlog.spring;

import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.Middleware;
import io.quorumlog.jobs.TestJobs;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Primary;

/** The beans of {@link AutoConfigureTestJobs}. It is no component, so that no scan can install it in production. */
final class TestJobsConfiguration {
    @Bean
    TestJobs quorumlogTestJobs(final ObjectProvider<Middleware> middleware) {
        return new TestJobs(middleware.orderedStream().toList());
    }

    /** It also takes precedence over a client that the application defines. */
    @Bean
    @Primary
    Jobs quorumlogRecordingJobs(final TestJobs test, final QuorumLogProperties properties) {
        properties.declareQueuesLazily(test.jobs());
        return test.jobs();
    }
}
