package io.quorumlog.jobs;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the library knows of one run of a job. A handler sees it only through its {@link Job}. Thread-safe. */
final class RunState {
    private static final int MAX_SHOWN_CHARS = 200;

    final Job job;
    final String queue;
    final String id;
    final Map<String, byte[]> stored;
    final IntSupplier attempt;
    final MiddlewareChain middleware;
    final FollowUps followUps = new FollowUps();
    final StopRequest stopRequest = new StopRequest();
    volatile @Nullable Death death;
    volatile boolean hasEnded;

    /** Whether its type has no handler, or its payload could not be decoded. */
    volatile boolean isUnhandled;

    /** The latest error of {@link Job#decode}, from which a handler may recover. */
    volatile @Nullable Throwable decodeError;

    /** This is kept here for {@link ScheduledJob}, because a further component would break record patterns. */
    volatile long skippedRuns;

    volatile Runnable onProgress = () -> {};

    /** Finds the last progress of any attempt. It is null for a job that a test has made. */
    volatile @Nullable Supplier<Optional<String>> storedProgress;

    // The dispatcher sets these.
    volatile @Nullable RetryRules retry;
    volatile @Nullable Duration timeLimit;
    volatile int queueAttempts = Integer.MAX_VALUE;
    volatile @Nullable HandlerRules chosenRules;
    volatile @Nullable Consumer<HandlerRules> onRoute;

    RunState(final String queue, final String id, final Map<String, byte[]> stored, final IntSupplier attempt) {
        this(queue, id, stored, attempt, MiddlewareChain.EMPTY);
    }

    RunState(
            final String queue,
            final String id,
            final Map<String, byte[]> stored,
            final IntSupplier attempt,
            final MiddlewareChain middleware) {
        this.queue = queue;
        this.id = id;
        this.stored = stored;
        this.attempt = attempt;
        this.middleware = middleware;
        job = PackageAccess.get().newJob(this);
    }

    static RunState of(final Job job) {
        return PackageAccess.get().stateOf(job);
    }

    RunState asDead(final Death details) {
        death = details;
        return this;
    }

    /** Only a tracked job's ID has a colon. A dead job stores no result or progress. */
    boolean isTracked() {
        return id.indexOf(':') >= 0 && death == null;
    }

    /** Returns the start of its type for a message, because a sender can choose any length. */
    Optional<String> shownType() {
        return job.type().map(type -> type.substring(0, Math.min(type.length(), MAX_SHOWN_CHARS)));
    }

    Optional<String> reserved(final String field) {
        return Optional.ofNullable(stored.get(field)).map(value -> new String(value, UTF_8));
    }
}
