package io.quorumlog.jobs;

import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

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

    record Route(JobHandler handler, HandlerRules rules) {}

    private final Map<String, Route> routes = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable Route> fallback = new AtomicReference<>();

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
        if (routes.putIfAbsent(type, newRoute(handler, options, "the job type '" + type + "'")) != null) {
            throw new IllegalArgumentException("the job type '" + type + "' already has a handler");
        }
        return this;
    }

    /** Adds the handler of all other jobs, with or without a type. */
    public JobRouter otherwise(final JobHandler handler) {
        return otherwise(HandlerOptions.defaults(), handler);
    }

    /** Does the same with options. */
    public JobRouter otherwise(final HandlerOptions options, final JobHandler handler) {
        if (!fallback.compareAndSet(null, newRoute(handler, options, "the route for all other jobs"))) {
            throw new IllegalArgumentException("the router already has a handler for all other jobs");
        }
        return this;
    }

    private static Route newRoute(final JobHandler handler, final HandlerOptions options, final String owner) {
        return new Route(Objects.requireNonNull(handler, "handler"), ((HandlerRules) options).ownedBy(owner));
    }

    @Nullable
    Route routeOf(final Job job) {
        return job.type().map(routes::get).orElse(fallback.get());
    }

    Stream<HandlerRules> allRules() {
        return Stream.concat(routes.values().stream(), Stream.ofNullable(fallback.get()))
                .map(Route::rules);
    }

    @Override
    public void handle(final Job job) throws Exception {
        final Route route = routeOf(job);
        if (route != null) {
            final Consumer<HandlerRules> onRoute = job.onRoute;
            if (onRoute != null) {
                onRoute.accept(route.rules());
            }
            route.handler().handle(job);
        } else if (job.death().isEmpty()) {
            job.isUnhandled = true;
            throw new IllegalStateException("this worker has no handler for " + describeType(job));
        }
    }

    private static String describeType(final Job job) {
        return job.shownType().map(type -> "the job type '" + type + "'").orElse("jobs without a type");
    }
}
