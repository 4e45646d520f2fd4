package io.quorumlog.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobCodec;
import io.quorumlog.jobs.JobType;
import java.lang.reflect.Type;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** Writes and reads a job's JSON payload, which is its field {@code data}, with the application's Jackson. */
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
        final JobCodec<T> codec = JobCodec.of(
                payload -> new String(mapper.write(payload), UTF_8),
                text -> mapper.read(text.getBytes(UTF_8), payloadClass));
        return JobType.of(name, codec);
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
