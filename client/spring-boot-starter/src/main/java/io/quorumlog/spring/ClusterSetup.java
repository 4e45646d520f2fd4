package io.quorumlog.spring;

import io.quorumlog.jobs.Jobs;
import io.quorumlog.jobs.JobsException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;
import org.springframework.util.ReflectionUtils;

/**
 * Runs the steps of the start that need the cluster. Each round tries every remaining step once, so a step that fails blocks no other. The
 * application waits for them only while the cluster answers.
 */
final class ClusterSetup {
    private static final Log LOG = LogFactory.getLog(ClusterSetup.class);
    private static final Duration LONGEST_SILENCE = Duration.ofSeconds(2);
    private static final Duration PAUSE = Duration.ofMillis(250);
    private static final Duration PAUSE_AFTER_REFUSAL = Duration.ofSeconds(5);
    private static final int MAX_SHOWN_PROBLEMS = 10;
    private static final String WAITING = "waiting for the cluster";

    private static final class Step {
        final String goal;
        final Runnable action;

        /** Completes when the start need no longer wait for this step, and fails if the start must fail. */
        final CompletableFuture<Boolean> answer = new CompletableFuture<>();

        final Set<String> loggedReasons = new HashSet<>();
        volatile @Nullable String problem;

        Step(final String goal, final Runnable action) {
            this.goal = goal;
            this.action = action;
        }
    }

    private final Jobs jobs;

    /** Begins each round, so that an outage is one problem, and a slow handshake does not shorten the time for the first queue. */
    private final Step connection;

    private final List<Step> remaining = new CopyOnWriteArrayList<>();
    private final Thread thread = new Thread(this::run, "quorumlog-setup");
    private Duration pause = PAUSE;
    private volatile boolean isInBackground;
    private volatile boolean isClosed;

    ClusterSetup(final Jobs jobs) {
        this.jobs = jobs;
        connection = new Step("connect to the cluster", jobs::ping);
    }

    /** Adds a step, which must be safe to repeat. In messages, its goal follows "could not". */
    void add(final String goal, final Runnable action) {
        remaining.add(new Step(goal, action));
    }

    /** Returns when each step is done or lacks space, or when one takes too long. Until then, it throws what the cluster refuses. */
    void start(final boolean keepsJvmRunning) {
        final List<Step> steps = new ArrayList<>(remaining);
        steps.add(0, connection);
        thread.setDaemon(!keepsJvmRunning);
        thread.start();
        for (final Step step : steps) {
            if (!awaitAnswer(step)) {
                break;
            }
        }
        isInBackground = !remaining.isEmpty();
    }

    private static boolean awaitAnswer(final Step step) {
        try {
            return step.answer.get(LONGEST_SILENCE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (TimeoutException e) {
            final String silence = "could not " + step.goal + " within two seconds";
            LOG.warn("the setup continues in the background, and each listener waits for its own queues: "
                    + Objects.requireNonNullElse(step.problem, silence));
        } catch (ExecutionException e) {
            ReflectionUtils.rethrowRuntimeException(Objects.requireNonNull(e.getCause()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    private void run() {
        try {
            while (!isClosed && !runRound()) {
                Thread.sleep(pause.toMillis());
            }
        } catch (InterruptedException e) {
            // The application is closing.
        }
    }

    /** Returns whether all steps are done. A refusal is repeated too, because an operator may add the missing user or right. */
    private boolean runRound() {
        pause = PAUSE_AFTER_REFUSAL;
        if (attempt(connection)) {
            remaining.forEach(this::attempt);
        }
        if (remaining.isEmpty() && isInBackground) {
            LOG.info("the queues and recurring jobs are declared");
        }
        return remaining.isEmpty();
    }

    private boolean attempt(final Step step) {
        if (isClosed) {
            return false;
        }
        try {
            jobs.withoutRetries(step.action);
        } catch (RuntimeException e) {
            onFailure(step, e);
            return false;
        }
        step.problem = null;
        remaining.remove(step);
        step.answer.complete(true);
        return true;
    }

    private void onFailure(final Step step, final RuntimeException error) {
        final JobsException.Kind kind =
                error instanceof JobsException failure ? failure.kind() : JobsException.Kind.OTHER;
        final String problem =
                "could not " + step.goal + ": " + (error instanceof JobsException ? error.getMessage() : error);
        step.problem = problem;
        switch (kind) {
            case UNAVAILABLE -> {
                pause = PAUSE;
                if (isInBackground && shouldLog(step, problem)) {
                    LOG.warn(problem + "; trying again");
                }
            }
            case FULL -> {
                // The start must continue, because perhaps only the listeners can free the space.
                if (shouldLog(step, problem)) {
                    LOG.warn(problem + "; trying again every five seconds");
                }
                step.answer.complete(true);
            }
            default -> {
                if (isInBackground && shouldLog(step, problem)) {
                    LOG.error(problem + "; trying again every five seconds", error);
                }
                step.answer.completeExceptionally(error);
            }
        }
    }

    /** Each reason is logged once. Its numbers are ignored, because one such as the free space keeps changing. */
    private boolean shouldLog(final Step step, final String problem) {
        return !isClosed && step.loggedReasons.add(problem.replaceAll("\\d+", ""));
    }

    /** Returns why the steps are not done. */
    Optional<String> problem() {
        if (remaining.isEmpty()) {
            return Optional.empty();
        }
        final String outage = connection.problem;
        if (outage != null) {
            return Optional.of(WAITING + ": " + outage);
        }
        return remaining.stream()
                .flatMap(step -> Optional.ofNullable(step.problem).stream())
                .limit(MAX_SHOWN_PROBLEMS)
                .reduce((first, second) -> first + "; " + second)
                .or(() -> Optional.of(WAITING));
    }

    void close() {
        isClosed = true;
        thread.interrupt();
    }
}
