package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobHandler;
import io.quorumlog.jobs.JobRouter;
import io.quorumlog.jobs.internal.values.HandlerRules;
import io.quorumlog.jobs.internal.values.RunState;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The handlers of a {@link JobRouter}, each with its options. Thread-safe. */
public final class Routes {
    record Route(JobHandler handler, HandlerRules rules) {}

    private final Map<String, Route> routes = new ConcurrentHashMap<>();
    private final AtomicReference<@Nullable Route> fallback = new AtomicReference<>();

    public void add(final String type, final JobHandler handler, final HandlerRules rules) {
        if (routes.putIfAbsent(type, newRoute(handler, rules, "the job type '" + type + "'")) != null) {
            throw new IllegalArgumentException("the job type '" + type + "' already has a handler");
        }
    }

    public void addFallback(final JobHandler handler, final HandlerRules rules) {
        if (!fallback.compareAndSet(null, newRoute(handler, rules, "the route for all other jobs"))) {
            throw new IllegalArgumentException("the router already has a handler for all other jobs");
        }
    }

    private static Route newRoute(final JobHandler handler, final HandlerRules rules, final String owner) {
        return new Route(Objects.requireNonNull(handler, "handler"), rules.ownedBy(owner));
    }

    @Nullable
    Route routeOf(final Job job) {
        return job.type().map(routes::get).orElse(fallback.get());
    }

    Stream<HandlerRules> allRules() {
        return Stream.concat(routes.values().stream(), Stream.ofNullable(fallback.get()))
                .map(Route::rules);
    }

    public void handle(final Job job) throws Exception {
        final Route route = routeOf(job);
        if (route != null) {
            final Consumer<HandlerRules> onRoute = RunState.of(job).onRoute;
            if (onRoute != null) {
                onRoute.accept(route.rules());
            }
            route.handler().handle(job);
        } else if (job.death().isEmpty()) {
            RunState.of(job).isUnhandled = true;
            throw new IllegalStateException("this worker has no handler for " + describeType(job));
        }
    }

    private static String describeType(final Job job) {
        return RunState.of(job)
                .shownType()
                .map(type -> "the job type '" + type + "'")
                .orElse("jobs without a type");
    }
}
