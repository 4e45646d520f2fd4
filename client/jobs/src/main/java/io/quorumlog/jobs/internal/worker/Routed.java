package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobHandler;
import org.jspecify.annotations.Nullable;

/**
 * A router as a worker's handler. The worker reads the routes, but calls the router, so that a test's spy sees the calls.
 *
 * @param routes null if the router is a mock
 */
public record Routed(JobHandler router, @Nullable Routes routes) implements JobHandler {
    @Override
    public void handle(final Job job) throws Exception {
        router.handle(job);
    }
}
