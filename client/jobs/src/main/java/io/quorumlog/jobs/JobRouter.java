package io.quorumlog.jobs;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * A handler that passes each job to the handler of its {@link JobType}. If there is none, the attempt fails and the job is retried,
 * because a newer worker may know the type. It is thread-safe.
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

    private static final int MAX_SHOWN_CHARS = 200;

    private final Map<String, JobHandler> handlers = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable JobHandler> fallback = new AtomicReference<>();

    /** Creates a router without handlers. */
    public JobRouter() {}

    /** Adds the only handler of a type. */
    public <T> JobRouter on(final JobType<T> type, final Handler<? super T> handler) {
        Objects.requireNonNull(handler, "handler");
        return on(type.name(), job -> handler.handle(type.payload(job), job));
    }

    /** Does the same by the type's name, for jobs that have no JSON payload. */
    public JobRouter on(final String type, final JobHandler handler) {
        if (handlers.putIfAbsent(type, Objects.requireNonNull(handler, "handler")) != null) {
            throw new IllegalArgumentException("the job type '" + type + "' already has a handler");
        }
        return this;
    }

    /** Adds the handler of all other jobs, with or without a type. */
    public JobRouter otherwise(final JobHandler handler) {
        if (!fallback.compareAndSet(null, Objects.requireNonNull(handler, "handler"))) {
            throw new IllegalArgumentException("the router already has a handler for all other jobs");
        }
        return this;
    }

    @Override
    public void handle(final Job job) throws Exception {
        final JobHandler handler = job.type().map(handlers::get).orElse(fallback.get());
        if (handler == null) {
            job.isUnhandled = true;
            throw new IllegalStateException("this worker has no handler for " + describeType(job));
        }
        handler.handle(job);
    }

    private static String describeType(final Job job) {
        return job.type()
                .map(type -> type.substring(0, Math.min(type.length(), MAX_SHOWN_CHARS)))
                .map(type -> "the job type '" + type + "'")
                .orElse("jobs without a type");
    }
}
