package io.quorumlog.jobs.internal.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.jobs.Death;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.ScheduledJob;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** What the library knows of one run of a job. A handler sees it only through its {@link Job}. Thread-safe. */
public final class RunState {
    private static final int MAX_SHOWN_CHARS = 200;

    public final Job job;
    public final String queue;
    public final String id;
    public final Map<String, byte[]> stored;
    public final IntSupplier attempt;
    public final MiddlewareChain middleware;
    public final FollowUps followUps = new FollowUps();
    public final StopRequest stopRequest = new StopRequest();
    public volatile @Nullable Death death;
    public volatile boolean hasEnded;

    /** Whether its type has no handler, or its payload could not be decoded. */
    public volatile boolean isUnhandled;

    /** The latest error of {@link Job#decode}, from which a handler may recover. */
    public volatile @Nullable Throwable decodeError;

    /** This is kept here for {@link ScheduledJob}, because a further component would break record patterns. */
    public volatile long skippedRuns;

    public volatile Runnable onProgress = () -> {};

    /** Finds the last progress of any attempt. It is null for a job that a test has made. */
    public volatile @Nullable Supplier<Optional<String>> storedProgress;

    // The dispatcher sets these.
    public volatile @Nullable RetryRules retry;
    public volatile @Nullable Duration timeLimit;
    public volatile int queueAttempts = Integer.MAX_VALUE;
    public volatile @Nullable HandlerRules chosenRules;
    public volatile @Nullable Consumer<HandlerRules> onRoute;

    public RunState(final String queue, final String id, final Map<String, byte[]> stored, final IntSupplier attempt) {
        this(queue, id, stored, attempt, MiddlewareChain.EMPTY);
    }

    public RunState(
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

    public static RunState of(final Job job) {
        return PackageAccess.get().stateOf(job);
    }

    public RunState asDead(final Death details) {
        death = details;
        return this;
    }

    /** Only a tracked job's ID has a colon. A dead job stores no result or progress. */
    public boolean isTracked() {
        return id.indexOf(':') >= 0 && death == null;
    }

    /** Returns the start of its type for a message, because a sender can choose any length. */
    public Optional<String> shownType() {
        return job.type().map(type -> type.substring(0, Math.min(type.length(), MAX_SHOWN_CHARS)));
    }

    public Optional<String> reserved(final String field) {
        return Optional.ofNullable(stored.get(field)).map(value -> new String(value, UTF_8));
    }
}
