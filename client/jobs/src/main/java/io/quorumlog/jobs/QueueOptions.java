package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.setup.Declaration;
import java.time.Duration;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/**
 * How {@link Jobs#declare} creates a queue. It is immutable, and the defaults are those of the CLI's {@code queue create}. The guarantees
 * {@link #orderBy}, {@link #maxInFlight} and {@link #rate} are also added to an existing queue that lacks them.
 */
public final class QueueOptions {
    private final Map<String, String> values;
    private final boolean isLazy;

    private QueueOptions(final Map<String, String> values, final boolean isLazy) {
        this.values = values;
        this.isLazy = isLazy;
    }

    /** Returns the defaults. */
    public static QueueOptions defaults() {
        return new QueueOptions(Map.of(), false);
    }

    /** Names the consumer group. The default is the stream's only group, or {@code workers} if it has none. */
    public QueueOptions group(final String name) {
        return with("group", name);
    }

    /**
     * Sets how soon a job is retried if its worker dies, or if it fails without a {@link RetryPolicy}, by default after 30 seconds. A job
     * may run for longer.
     */
    public QueueOptions timeout(final Duration timeout) {
        return positive("redeliver", "timeout", timeout.toMillis());
    }

    /** Sets the longest wait between attempts, by default 10 minutes. The timeout doubles with each attempt, up to this. */
    public QueueOptions backoff(final Duration longest) {
        return positive("backoff", "backoff", longest.toMillis());
    }

    /**
     * Sets after how many attempts a job becomes a dead letter, whatever its {@link RetryPolicy} says. The default is 5, which a worker's
     * policy can raise.
     */
    public QueueOptions attempts(final int attempts) {
        return positive("maxdeliver", "attempts", attempts);
    }

    /**
     * Limits the jobs that all workers together run at once. A limit of 1 means strict order, so a failed or postponed job stops the
     * queue until its next run, unless {@link #strictOrder} is false.
     */
    public QueueOptions maxInFlight(final int jobs) {
        return positive("maxpending", "maxInFlight", jobs);
    }

    /** If false, later jobs overtake a failed or postponed one under a {@link #maxInFlight} of 1. */
    public QueueOptions strictOrder(final boolean isStrict) {
        final QueueOptions next = with("unordered", "1");
        if (isStrict) {
            next.values.remove("unordered");
        }
        return next;
    }

    /**
     * Runs the jobs with the same value in this field one at a time, and in order. The declaration fails if the queue is ordered by another
     * field.
     */
    public QueueOptions orderBy(final String field) {
        return with("orderby", field);
    }

    /** Limits the jobs that all workers together receive in any span of this length, which is from 100 ms to 31 days. */
    public QueueOptions rate(final int jobs, final Duration span) {
        return positive("rate", "rate", jobs).positive("rate-ms", "the rate's span", span.toMillis());
    }

    /** Keeps this many of the newest jobs even if they have ended, so that an operator can find them. The default is 0. */
    public QueueOptions keepEnded(final int jobs) {
        if (jobs < 0) {
            throw new IllegalArgumentException("keepEnded must not be negative, but is " + jobs);
        }
        return with("trimacked", Integer.toString(jobs));
    }

    /**
     * Keeps only this many of the newest dead jobs, and those that {@link Worker.Builder#onDead} has not finished. By default, all are kept.
     * For an existing queue, that needs {@link #update}.
     */
    public QueueOptions keepDead(final int jobs) {
        if (jobs < 0) {
            throw new IllegalArgumentException("keepDead must not be negative, but is " + jobs);
        }
        return with(Declaration.KEEP_DEAD, Integer.toString(jobs));
    }

    /**
     * Applies the given {@link #timeout}, {@link #backoff}, {@link #attempts} and {@link #keepDead} to a queue that exists, and logs each
     * change. That needs the right {@code manage}.
     */
    public QueueOptions update() {
        return with(Declaration.UPDATE, "1");
    }

    /**
     * Enables {@link JobQueue#submit} and the calls that find jobs, also for a queue that exists.
     */
    public QueueOptions tracked() {
        return with(Declaration.TRACKED, "1");
    }

    /** Sets for how long, at most, a done or canceled job and its result are kept, by default for a day. It needs {@link #tracked}. */
    public QueueOptions keepResults(final Duration longest) {
        return positive(Declaration.KEEP_RESULTS, "keepResults", longest.toMillis());
    }

    /**
     * Makes {@link Jobs#declare} return at once, so that an application can start during an outage. The client then declares the queue
     * at the first use of its name, which may also be a worker's start or a follow-up.
     */
    public QueueOptions lazy() {
        return new QueueOptions(values, true);
    }

    Declaration declaration() {
        return new Declaration(values, isLazy);
    }

    private QueueOptions positive(final String name, final String label, final long value) {
        if (value < 1) {
            throw new IllegalArgumentException(label + " must be positive, but is " + value);
        }
        return with(name, Long.toString(value));
    }

    private QueueOptions with(final String name, final String value) {
        final Map<String, String> next = new TreeMap<>(values);
        next.put(name, Objects.requireNonNull(value, name));
        return new QueueOptions(next, isLazy);
    }
}
