package io.quorumlog.jobs;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Calls a client's middleware, and ensures that no mistake in it drops a job or finishes one that has not run. Thread-safe. */
final class MiddlewareChain {
    static final MiddlewareChain EMPTY = new MiddlewareChain(List.of());

    private final List<Middleware> layers;

    MiddlewareChain(final List<? extends Middleware> layers) {
        this.layers = List.copyOf(layers);
    }

    /** Applies the middleware, validates the fields, and passes them to an action, which must not return null. */
    <T> T send(final String queue, final Map<String, ?> fields, final Function<Map<String, byte[]>, T> action) {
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

    JobHandler around(final JobHandler handler) {
        return layers.isEmpty() ? handler : job -> new Run(job, handler).enter(0);
    }

    /** One attempt's way through the layers. */
    private final class Run {
        private final Job job;
        private final JobHandler handler;
        private boolean hasCalledHandler;
        private boolean hasReturnedInterrupted;

        /** The latest error that a call of {@code next} has thrown. */
        private @Nullable Throwable error;

        /** The latest outcome that was chosen, which middleware may replace, but not swallow. */
        private @Nullable JobFailure chosen;

        Run(final Job job, final JobHandler handler) {
            this.job = job;
            this.handler = handler;
        }

        void enter(final int depth) throws Exception {
            try {
                if (depth == layers.size()) {
                    callHandler();
                } else {
                    callLayer(depth);
                }
            } catch (Throwable thrown) {
                error = thrown;
                if (Reasons.isCausedBy(thrown, job.decodeError)) {
                    job.isUnhandled = true;
                }
                chosen = JobFailure.find(thrown).orElse(chosen);
                throw thrown;
            }
        }

        private void callHandler() throws Exception {
            hasCalledHandler = true;
            handler.handle(job);
            hasReturnedInterrupted = Thread.currentThread().isInterrupted();
        }

        private void callLayer(final int depth) throws Exception {
            final Middleware layer = layers.get(depth);
            try (NextGuard guard = new NextGuard(layer)) {
                layer.run(job, () -> {
                    guard.enter();
                    enter(depth + 1);
                });
                guard.verify();
            }
            if (chosen != null) {
                throw chosen;
            }
            // A job whose handler has not run, or was told to stop, is not done just because the error was caught.
            if (error != null && (!hasCalledHandler || job.isUnhandled || job.isCanceled())) {
                throw error instanceof Exception exception ? exception : new ExecutionException(error);
            }
            // The flag tells the worker that the handler has stopped early, and middleware may have cleared it.
            if (hasReturnedInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }
}
