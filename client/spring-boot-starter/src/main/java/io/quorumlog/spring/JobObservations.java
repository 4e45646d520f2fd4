package io.quorumlog.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.micrometer.observation.Observation;
import io.micrometer.observation.ObservationRegistry;
import io.micrometer.observation.transport.ReceiverContext;
import io.micrometer.observation.transport.SenderContext;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobFailure;
import io.quorumlog.jobs.Middleware;
import io.quorumlog.jobs.Outcome;
import io.quorumlog.jobs.OutgoingJob;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.util.function.SingletonSupplier;

/** Makes each send and each run a Micrometer observation. With tracing, the job's fields carry the trace from one to the other. */
final class JobObservations implements Middleware {
    /** Each value of a tag costs meters, and a job can name any type. */
    private static final int MAX_TYPES = 500;

    private static final int MAX_TYPE_CHARS = 200;
    private static final String NO_TYPE = "none";

    /** A job that copies another one's fields also has these, and they must name the current span. */
    private static final Pattern TRACE_CONTEXT = Pattern.compile("traceparent|tracestate|b3|X-B3-\\w+");

    private final Set<String> types = ConcurrentHashMap.newKeySet();
    private final SingletonSupplier<ObservationRegistry> registry;

    /** The registry is looked up late, because it may depend on the client, as with a gauge of a queue's counts. */
    JobObservations(final ObjectProvider<ObservationRegistry> registries) {
        registry = SingletonSupplier.of(() -> registries.getIfUnique(() -> ObservationRegistry.NOOP));
    }

    @Override
    public void send(final OutgoingJob job, final Runnable next) {
        final Set<String> ownFields = Set.copyOf(job.fields().keySet());
        final SenderContext<OutgoingJob> context = new SenderContext<>((carrier, name, value) -> {
            if (!ownFields.contains(name) || TRACE_CONTEXT.matcher(name).matches()) {
                job.fields().put(name, value);
            }
        });
        context.setCarrier(job);
        final Object type = job.fields().getOrDefault("job-type", NO_TYPE);
        final String typeName = type instanceof byte[] bytes ? new String(bytes, UTF_8) : String.valueOf(type);
        observation("send", context, job.queue(), typeName).observe(next);
    }

    @Override
    public void run(final Job job, final Next next) throws Exception {
        final ReceiverContext<Job> context =
                new ReceiverContext<>((carrier, name) -> job.optionalText(name).orElse(null));
        context.setCarrier(job);
        final String operation = job.death().isPresent() ? "dead" : "run";
        final Observation observation =
                observation(operation, context, job.queue(), job.type().orElse(NO_TYPE));
        observation.highCardinalityKeyValue("id", job.id());
        final Observation.Scope scope = observation.start().openScope();
        Runnable restoreLogContext = () -> {};
        try {
            next.run();
        } catch (Throwable thrown) {
            if (!isPostponement(thrown)) {
                observation.error(thrown);
            }
            // The worker logs the failure after the scope, and that line needs the trace ID most.
            restoreLogContext = LogContext.save();
            throw thrown;
        } finally {
            scope.close();
            observation.stop();
            restoreLogContext.run();
        }
    }

    private static boolean isPostponement(final Throwable error) {
        return JobFailure.find(error)
                .filter(chosen -> chosen.outcome() == Outcome.POSTPONED)
                .isPresent();
    }

    private Observation observation(
            final String operation, final Observation.Context context, final String queue, final String type) {
        return Observation.createNotStarted("quorumlog." + operation, () -> context, registry.obtain())
                .contextualName(operation + " " + queue)
                .lowCardinalityKeyValue("queue", queue)
                .lowCardinalityKeyValue("type", tagOf(type));
    }

    private String tagOf(final String type) {
        if (types.size() < MAX_TYPES && type.length() <= MAX_TYPE_CHARS) {
            types.add(type);
        }
        return types.contains(type) ? type : "other";
    }
}
