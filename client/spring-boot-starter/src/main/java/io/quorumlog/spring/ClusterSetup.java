package io.quorumlog.spring;

import io.quorumlog.jobs.JobsException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/** Runs the steps of the start that need the cluster. The application waits for them only while the cluster answers. */
final class ClusterSetup {
    private static final Log LOG = LogFactory.getLog(ClusterSetup.class);
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofSeconds(5);
    private static final String WAITING = "waiting for the cluster";

    private record Step(Runnable action, CompletableFuture<Boolean> result) {}

    private final List<Step> steps = new ArrayList<>();
    private final Thread thread = new Thread(this::run, "quorumlog-setup");
    private volatile @Nullable String problem;
    private volatile boolean isInBackground;
    private volatile boolean isClosed;

    /** Adds a step, which must be safe to repeat. */
    void add(final Runnable action) {
        steps.add(new Step(action, new CompletableFuture<>()));
    }

    /** Returns when the steps are done, or one takes too long. Until then, it throws what the cluster refuses. */
    void start(final boolean keepsJvmRunning) {
        problem = WAITING;
        add(this::onDone);
        thread.setDaemon(!keepsJvmRunning);
        thread.start();
        try {
            for (final Step step : steps) {
                step.result().get(LONGEST_SILENCE.toMillis(), TimeUnit.MILLISECONDS);
            }
        } catch (TimeoutException e) {
            isInBackground = true;
            LOG.warn("the cluster has not answered within two seconds, so queues and recurring jobs are declared"
                    + " in the background, and listeners wait for that");
        } catch (ExecutionException e) {
            ReflectionUtils.rethrowRuntimeException(Objects.requireNonNull(e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    private void onDone() {
        problem = null;
        if (isInBackground) {
            LOG.info("the queues and recurring jobs are declared");
        }
    }

    private void run() {
        try {
            for (final Step step : steps) {
                repeatUntilDone(step);
            }
        } catch (InterruptedException e) {
            // The application is closing.
        }
    }

    /** A refusal is repeated too, because the start can no longer fail, and an operator may add the missing user or right. */
    private void repeatUntilDone(final Step step) throws InterruptedException {
        while (!isClosed) {
            try {
                step.action().run();
                step.result().complete(true);
                return;
            } catch (RuntimeException e) {
                if (isOutage(e)) {
                    problem = WAITING + ": " + e.getMessage();
                    Thread.sleep(PAUSE.toMillis());
                } else {
                    onRefused(e);
                    step.result().completeExceptionally(e);
                    Thread.sleep(PAUSE_AFTER_REFUSAL.toMillis());
                }
            }
        }
    }

    private static boolean isOutage(final RuntimeException error) {
        return error instanceof JobsException failure
                && (failure.kind() == JobsException.Kind.UNAVAILABLE || failure.kind() == JobsException.Kind.FULL);
    }

    private void onRefused(final RuntimeException error) {
        if (isInBackground && !isClosed && !error.toString().equals(problem)) {
            problem = error.toString();
            LOG.error("could not set up the queues, so listeners wait; trying again every five seconds", error);
        }
    }

    /** Returns why the steps are not done. */
    Optional<String> problem() {
        return Optional.ofNullable(problem);
    }

    void close() {
        isClosed = true;
        thread.interrupt();
    }
}
