package io.quorumlog.jobs.internal.worker;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobHandler;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.values.HandlerRules;
import io.quorumlog.jobs.internal.values.Log;
import io.quorumlog.jobs.internal.values.MiddlewareChain;
import io.quorumlog.jobs.internal.values.RetryRules;
import io.quorumlog.jobs.internal.values.RunState;
import io.quorumlog.jobs.internal.values.RunningJob;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Chooses an attempt's retry policy and time limit, and then calls the middleware and the handler. Thread-safe. */
public final class Dispatcher {
    private final @Nullable Routes router;
    private final HandlerRules defaults;
    private final JobHandler wrapped;
    private final Set<List<String>> warnings = ConcurrentHashMap.newKeySet();

    /** The defaults are the worker's. */
    public Dispatcher(final JobHandler handler, final HandlerRules defaults, final MiddlewareChain middleware) {
        this.defaults = defaults;
        router = handler instanceof Routed routed ? routed.routes() : null;
        wrapped = middleware.around(Objects.requireNonNull(handler, "handler"));
    }

    private Stream<HandlerRules> allRules() {
        return Stream.concat(Stream.of(defaults), router == null ? Stream.empty() : router.allRules());
    }

    public boolean hasTimeLimit() {
        return allRules().anyMatch(rules -> rules.timeLimit().isSet());
    }

    public boolean hasHandlerFor(final Job job) {
        return router == null || router.routeOf(job) != null;
    }

    /** Returns the most attempts that a constant policy asks for, or 0. */
    public int mostAttempts() {
        return allRules()
                .flatMap(rules -> Stream.ofNullable(rules.retry().constant()))
                .mapToInt(RetryRules::attempts)
                .reduce(0, Math::max);
    }

    /** Warns of the constant policies with more attempts than the queue allows. */
    public void checkAttempts(final QueueSetup.Policy policy) {
        allRules()
                .forEach(rules ->
                        checkCeiling(policy, rules.owner(), rules.retry().constant()));
    }

    private void checkCeiling(final QueueSetup.Policy policy, final String owner, final @Nullable RetryRules retry) {
        if (retry == null || retry.attempts() <= policy.attempts() || !warnings.add(List.of(owner, policy.queue()))) {
            return;
        }
        final String command =
                "queue create " + policy.queue() + " --group " + policy.group() + " --attempts " + retry.attempts();
        final String limit = policy.deadLetters() == null
                ? "onDead is called at most " + policy.attempts() + " times"
                : "the queue '" + policy.queue() + "' allows only " + policy.attempts() + "; declare it with attempts "
                        + retry.attempts() + " and the option update, or run: " + command;
        Log.warn("the retry policy of " + owner + " has " + retry.attempts() + " attempts, but " + limit);
    }

    public void call(final Job job, final QueueSetup.Policy policy) throws Exception {
        final Routes.Route route = router == null ? null : router.routeOf(job);
        RunState.of(job).queueAttempts = policy.attempts();
        // A router inside another handler shows its route only when the job reaches it.
        RunState.of(job).onRoute = rules -> {
            if (!rules.equals(RunState.of(job).chosenRules)) {
                choose(job, policy, List.of(rules));
            }
        };
        choose(job, policy, route == null ? List.of(defaults) : List.of(route.rules(), defaults));
        RunningJob.callHandler(wrapped, job);
    }

    /** Takes each option from the first source that has it. */
    private void choose(final Job job, final QueueSetup.Policy policy, final List<HandlerRules> sources) {
        RunState.of(job).chosenRules = sources.get(0);
        RetryRules retry = null;
        Duration timeLimit = null;
        for (final HandlerRules source : sources) {
            try {
                if (timeLimit == null) {
                    timeLimit = source.timeLimit().of(job);
                }
                if (retry == null) {
                    retry = source.retry().of(job);
                    checkCeiling(policy, source.owner(), retry);
                }
            } catch (Throwable thrown) {
                RunState.of(job).isUnhandled = true;
                throw new IllegalStateException(
                        "could not get the retry policy or the time limit of " + source.owner(), thrown);
            }
        }
        if (retry != null) {
            RunState.of(job).retry = retry;
        }
        if (timeLimit != null) {
            RunState.of(job).timeLimit = timeLimit;
        }
    }
}
