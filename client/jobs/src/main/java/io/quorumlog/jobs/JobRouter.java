package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.values.HandlerRules;
import io.quorumlog.jobs.internal.worker.Routed;
import io.quorumlog.jobs.internal.worker.Routes;
import java.util.Objects;

/**
 * A handler that passes each job to the handler of its {@link JobType}. If there is none, the attempt fails and the job is retried,
 * because a newer worker may know the type. A dead job without a handler is skipped. It is thread-safe.
 */
public final class JobRouter implements JobHandler {
    /**
     * Does the work of one type of job.
     *
     * @param <T> the payload's type
     */
    @FunctionalInterface
    public interface Handler<T> {
        /** Finishes or fails the job as {@link JobHandler#handle} does. */
        void handle(T payload, Job job) throws Exception;
    }

    private final Routes routes = new Routes();

    /** Creates a router without handlers. */
    public JobRouter() {}

    /** Adds the only handler of a type. */
    public <T> JobRouter on(final JobType<T> type, final Handler<? super T> handler) {
        return on(type, HandlerOptions.defaults(), handler);
    }

    /** Does the same with options, which replace the worker's. */
    public <T> JobRouter on(final JobType<T> type, final HandlerOptions options, final Handler<? super T> handler) {
        Objects.requireNonNull(handler, "handler");
        return on(type.name(), options, job -> handler.handle(type.payload(job), job));
    }

    /** Adds a handler by the type's name, for jobs that have no JSON payload. */
    public JobRouter on(final String type, final JobHandler handler) {
        return on(type, HandlerOptions.defaults(), handler);
    }

    /** Does the same with options. */
    public JobRouter on(final String type, final HandlerOptions options, final JobHandler handler) {
        routes.add(type, handler, (HandlerRules) options);
        return this;
    }

    /** Adds the handler of all other jobs, with or without a type. */
    public JobRouter otherwise(final JobHandler handler) {
        return otherwise(HandlerOptions.defaults(), handler);
    }

    /** Does the same with options. */
    public JobRouter otherwise(final HandlerOptions options, final JobHandler handler) {
        routes.addFallback(handler, (HandlerRules) options);
        return this;
    }

    @Override
    public void handle(final Job job) throws Exception {
        routes.handle(job);
    }

    /** A worker needs a router's routes, because it chooses a job's options before it calls the middleware. */
    static JobHandler withRoutes(final JobHandler handler) {
        return handler instanceof JobRouter router ? new Routed(router, router.routes) : handler;
    }
}
