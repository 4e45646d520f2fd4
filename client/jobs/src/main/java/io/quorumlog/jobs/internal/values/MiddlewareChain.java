package io.quorumlog.jobs.internal.values;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobHandler;
import io.quorumlog.jobs.Middleware;
import io.quorumlog.jobs.OutgoingJob;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Calls a client's middleware, and ensures that no mistake in it drops a job or finishes one that has not run. Thread-safe. */
public final class MiddlewareChain {
    public static final MiddlewareChain EMPTY = new MiddlewareChain(List.of());

    private final List<Middleware> layers;

    public MiddlewareChain(final List<? extends Middleware> layers) {
        this.layers = List.copyOf(layers);
    }

    /** Applies the middleware, validates the fields, and passes them to an action, which must not return null. */
    public <T> T send(final String queue, final Map<String, ?> fields, final Function<Map<String, byte[]>, T> action) {
        if (layers.isEmpty()) {
            return action.apply(Fields.encode(fields));
        }
        return send(0, new OutgoingJob(queue, new LinkedHashMap<>(fields)), action);
    }

    private <T> T send(final int depth, final OutgoingJob job, final Function<Map<String, byte[]>, T> action) {
        if (depth == layers.size()) {
            return action.apply(Fields.encode(job.fields()));
        }
        final Middleware layer = layers.get(depth);
        final AtomicReference<@Nullable T> result = new AtomicReference<>();
        final AtomicReference<@Nullable RuntimeException> error = new AtomicReference<>();
        try (NextGuard guard = new NextGuard(layer)) {
            layer.send(job, () -> {
                guard.enter();
                try {
                    result.set(send(depth + 1, job, action));
                } catch (RuntimeException e) {
                    error.set(e);
                    throw e;
                }
            });
            guard.verify();
        }
        final RuntimeException swallowed = error.get();
        if (swallowed != null) {
            throw swallowed;
        }
        return Objects.requireNonNull(result.get(), "middleware has caught an error, and the job may not be sent");
    }

    /** An early return becomes an error inside the middleware, which can then roll back. */
    public JobHandler around(final JobHandler handler) {
        return job -> run(0, job, handler);
    }

    private void run(final int depth, final Job job, final JobHandler handler) throws Exception {
        if (depth == layers.size()) {
            RunState.of(job).stopRequest.call(handler, job);
            return;
        }
        final Middleware layer = layers.get(depth);
        final AtomicReference<@Nullable Throwable> error = new AtomicReference<>();
        try (NextGuard guard = new NextGuard(layer)) {
            layer.run(job, () -> {
                guard.enter();
                try {
                    run(depth + 1, job, handler);
                } catch (Throwable thrown) {
                    // The layer may replace a decoder's error with one that does not name it as its cause.
                    if (Reasons.isCausedBy(thrown, RunState.of(job).decodeError)) {
                        RunState.of(job).isUnhandled = true;
                    }
                    error.set(thrown);
                    throw thrown;
                }
            });
            guard.verify();
        }
        switch (error.get()) {
            case null -> {}
            case Exception swallowed -> throw swallowed;
            case Error swallowed -> throw swallowed;
            case Throwable swallowed -> throw new ExecutionException(swallowed);
        }
    }
}
