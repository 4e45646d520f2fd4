package io.quorumlog.jobs;

import io.quorumlog.jobs.internal.values.Fields;
import io.quorumlog.jobs.internal.values.RunState;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.UUID;
import java.util.function.Function;

/**
 * A kind of job, with a name and a payload. It is immutable. A job has the name in its field {@code job-type}, and the payload as JSON in
 * {@code data}.
 *
 * <pre>{@code
 * static final JobType<Welcome> WELCOME = JobType.of("welcome", codec).field("account", Welcome::account);
 *
 * mail.send(WELCOME.job(new Welcome("ada")));
 * jobs.worker(mail).run(new JobRouter().on(WELCOME, (welcome, job) -> greet(welcome)));
 * }</pre>
 *
 * @param <T> the payload's type
 */
public final class JobType<T> {
    private static final Set<String> RESERVED = Set.of(Fields.TYPE, Fields.DATA, Fields.TIME, Fields.KEY);

    private final String name;
    private final JobCodec<T> codec;
    private final Map<String, Function<? super T, ?>> extraFields;

    private JobType(final String name, final JobCodec<T> codec, final Map<String, Function<? super T, ?>> extraFields) {
        this.name = name;
        this.codec = codec;
        this.extraFields = extraFields;
    }

    /** Defines a type. Stored jobs have its name, so keep the name when you rename the payload's class. */
    public static <T> JobType<T> of(final String name, final JobCodec<T> codec) {
        if (name.isEmpty()) {
            throw new IllegalArgumentException("the name of a job type is empty");
        }
        return new JobType<>(name, Objects.requireNonNull(codec, "codec"), Map.of());
    }

    /** Returns a copy whose jobs have a further field, such as the one for {@link QueueOptions#orderBy}. */
    public JobType<T> field(final String field, final Function<? super T, ?> value) {
        if (RESERVED.contains(field)) {
            throw new IllegalArgumentException("the field name " + field + " is reserved");
        }
        final Map<String, Function<? super T, ?>> next = new LinkedHashMap<>(extraFields);
        next.put(field, Objects.requireNonNull(value, "value"));
        return new JobType<>(name, codec, next);
    }

    /** Returns its name. */
    public String name() {
        return name;
    }

    /** Returns the fields of a job with this payload, for any call that takes fields. Equal payloads give equal maps. */
    public Map<String, Object> job(final T payload) {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put(Fields.TYPE, name);
        fields.put(Fields.DATA, encode(payload));
        extraFields.forEach((field, source) -> {
            final Object value = source.apply(payload);
            fields.put(field, Fields.isText(value) || value instanceof UUID ? value.toString() : value);
        });
        return fields;
    }

    private String encode(final T payload) {
        try {
            return codec.encoder.apply(payload);
        } catch (Exception e) {
            throw new IllegalArgumentException("the payload for " + this + " can't be encoded: " + e, e);
        }
    }

    /**
     * Decodes a job's payload.
     *
     * @throws IllegalArgumentException if that fails, or the job has another type
     */
    public T payload(final Job job) {
        final String actual = job.type().orElse(name);
        if (!actual.equals(name)) {
            RunState.of(job).isUnhandled = true;
            throw new IllegalArgumentException(job + " has the type '" + actual + "', and not '" + name + "'");
        }
        try {
            return codec.decoder.apply(job.text(Fields.DATA));
        } catch (Exception e) {
            RunState.of(job).isUnhandled = true;
            throw new IllegalArgumentException("the payload for " + this + " can't be decoded: " + e, e);
        } catch (Error e) {
            RunState.of(job).isUnhandled = true;
            throw e;
        }
    }

    @Override
    public String toString() {
        return "the job type '" + name + "'";
    }
}
