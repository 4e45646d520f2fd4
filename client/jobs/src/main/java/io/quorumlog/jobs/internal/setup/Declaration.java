package io.quorumlog.jobs.internal.setup;

import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.Fields;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The options with which a queue is declared.
 *
 * @param values the values that were given, under the names that the cluster reports them with
 */
public record Declaration(Map<String, String> values, boolean isLazy) {
    public static final Declaration DEFAULTS = new Declaration(Map.of(), false);

    public static final String TRACKED = "tracked";
    public static final String KEEP_RESULTS = "jobs-maxage";
    public static final String KEEP_DEAD = "keeplast";
    public static final String UPDATE = "update";

    /** The options that the option update applies to an existing queue. */
    static final Set<String> UPDATABLE = Set.of("redeliver", "backoff", "maxdeliver", KEEP_DEAD);

    private static final long DEFAULT_TIMEOUT_MS = 30_000;
    private static final long DEFAULT_BACKOFF_MS = 600_000;
    private static final int DEFAULT_ATTEMPTS = 5;

    public boolean isTracked() {
        return values.containsKey(TRACKED);
    }

    public boolean isOrdered() {
        return isStrict() || values.containsKey("orderby");
    }

    private boolean isStrict() {
        return "1".equals(values.get("maxpending")) && !values.containsKey("unordered");
    }

    /** Returns the options of a test client's queue after a later declaration. */
    public Declaration updatedBy(final Declaration later, final String queue) {
        final Map<String, String> next = new TreeMap<>(values);
        final boolean updates = later.values.containsKey(UPDATE);
        later.values.forEach((name, value) -> {
            final boolean isMissing = switch (name) {
                case "orderby", "maxpending", "rate", "rate-ms" -> !values.containsKey(name);
                case "unordered" -> !values.containsKey("maxpending");
                default -> false;
            };
            if (isMissing || (updates && UPDATABLE.contains(name))) {
                next.put(name, value);
            }
        });
        final QueueSetup.Policy policy = policy(queue, next, 0);
        if (updates && later.values.containsKey("backoff") && policy.backoffMs() < policy.timeoutMs()) {
            throw Errors.of("the queue '" + queue + "' can't have a backoff of " + policy.backoffMs()
                    + " ms, which is below its timeout of " + policy.timeoutMs() + " ms");
        }
        final Declaration merged = new Declaration(next, isLazy);
        merged.requireOrderOf(later, queue);
        return merged;
    }

    private void requireOrderOf(final Declaration declared, final String queue) {
        final String field = declared.values.get("orderby");
        if (field != null && !field.equals(values.get("orderby"))) {
            throw Errors.of("CONFLICT the queue '" + queue + "' is ordered by '" + values.get("orderby")
                    + "', but is declared with '" + field + "'");
        }
        if (values.containsKey("orderby") && values.containsKey("unordered")) {
            throw Errors.of("CONFLICT the queue '" + queue + "' would have strictOrder off, which excludes orderBy");
        }
        if (declared.isStrict() && !isStrict()) {
            throw Errors.of("CONFLICT the queue '" + queue
                    + "' has a limit without strict order, but is declared with strict order");
        }
    }

    public void validate(final String queue) {
        if (values.containsKey(KEEP_RESULTS) && !isTracked()) {
            throw new IllegalArgumentException("only tracked jobs have results, so keepResults needs tracked");
        }
        if (values.containsKey("unordered") && (!values.containsKey("maxpending") || values.containsKey("orderby"))) {
            throw Errors.of("turning strictOrder off needs maxInFlight, and excludes orderBy");
        }
        // With the option update, only the cluster knows the timeout that the backoff must reach.
        final QueueSetup.Policy policy = policy(queue, values, 0);
        if (!values.containsKey(UPDATE) && policy.backoffMs() < policy.timeoutMs()) {
            throw Errors.of(
                    "the queue '" + queue + "' can't have a backoff of " + policy.backoffMs()
                            + " ms, which is below its timeout of " + policy.timeoutMs()
                            + " ms; backoff is the longest delay,"
                            + " so declare a shorter timeout, or set the first delay in the retry policy of a worker or a route");
        }
        if (queue.endsWith(Fields.DEAD_SUFFIX)) {
            throw Errors.of("'" + queue + "' can't be declared, because its workers would delete dead letters;"
                    + " use the option onDead, Spring's @DeadJobListener, or a name that does not end in "
                    + Fields.DEAD_SUFFIX);
        }
    }

    /** Returns the policy of a new group with these values. Unless they set the attempts, it gets at least the given number. */
    public static QueueSetup.Policy policy(
            final String queue, final Map<String, String> values, final int leastAttempts) {
        final long timeoutMs = number(values.get("redeliver"), DEFAULT_TIMEOUT_MS);
        return new QueueSetup.Policy(
                queue,
                values.getOrDefault("group", "workers"),
                timeoutMs,
                number(values.get("backoff"), Math.max(DEFAULT_BACKOFF_MS, timeoutMs)),
                values.containsKey("maxpending") || values.containsKey("orderby"),
                (int) number(values.get("maxdeliver"), Math.max(DEFAULT_ATTEMPTS, leastAttempts)),
                queue + Fields.DEAD_SUFFIX);
    }

    private static long number(final @Nullable String value, final long otherwise) {
        return value == null ? otherwise : Long.parseLong(value);
    }
}
