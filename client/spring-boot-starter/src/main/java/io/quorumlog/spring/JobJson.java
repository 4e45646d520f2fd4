package io.quorumlog.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobCodec;
import io.quorumlog.jobs.JobType;
import java.lang.reflect.Type;
import java.util.Map;
import org.springframework.core.ParameterizedTypeReference;
import tools.jackson.databind.json.JsonMapper;

/** Writes and reads JSON with the application's Jackson: a job's payload, which is its field {@code data}, its result and its progress. */
public final class JobJson {
    static final String FIELD = "data";

    /** Spring inspects a bean's fields and methods, so none of them may name a version of Jackson that can be absent. */
    interface Mapper {
        byte[] write(Object payload);

        <T> T read(byte[] json, Class<T> type);

        Object readGeneric(byte[] json, Type type);
    }

    private final Mapper mapper;

    /** Uses this mapper of Jackson 3. For Jackson 2, see {@link Jackson2Json}. */
    public JobJson(final JsonMapper mapper) {
        this(new Jackson3Json(mapper));
    }

    JobJson(final Mapper mapper) {
        this.mapper = mapper;
    }

    /** Defines a job type whose payload is this class. */
    public <T> JobType<T> type(final String name, final Class<T> payloadClass) {
        return JobType.of(name, codec(payloadClass));
    }

    /**
     * Returns a codec for a tracked job's result or progress.
     *
     * <pre>{@code
     * job.setResult(report, json.codec(Report.class));
     * Report report = handle.await().result(json.codec(Report.class));
     * }</pre>
     */
    public <T> JobCodec<T> codec(final Class<T> type) {
        return JobCodec.of(this::toText, text -> mapper.read(text.getBytes(UTF_8), type));
    }

    /** Does the same for a generic type, such as {@code new ParameterizedTypeReference<List<Report>>() {}}. */
    @SuppressWarnings("unchecked") // The reference holds the type T.
    public <T> JobCodec<T> codec(final ParameterizedTypeReference<T> type) {
        return JobCodec.of(this::toText, text -> (T) mapper.readGeneric(text.getBytes(UTF_8), type.getType()));
    }

    private String toText(final Object value) {
        return new String(mapper.write(value), UTF_8);
    }

    /** Returns the fields of a job with this payload and no type. You can add others. Equal payloads give equal maps. */
    public Map<String, Object> fields(final Object payload) {
        final Map<String, Object> fields = new ComparableFields();
        fields.put(FIELD, mapper.write(payload));
        return fields;
    }

    /** Returns a job's payload. */
    public <T> T read(final Job job, final Class<T> type) {
        return job.decode(json -> mapper.read(json, type));
    }

    Object readGeneric(final Job job, final Type type) {
        return job.decode(json -> mapper.readGeneric(json, type));
    }
}
