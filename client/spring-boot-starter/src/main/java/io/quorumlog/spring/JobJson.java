package io.quorumlog.spring;

import io.quorumlog.jobs.Job;
import java.lang.reflect.Type;
import java.util.LinkedHashMap;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** Writes and reads a job's JSON payload, which is its field {@code data}, with the application's Jackson. */
public final class JobJson {
    private static final String FIELD = "data";

    private final JsonMapper mapper;

    /** Uses this mapper. */
    public JobJson(final JsonMapper mapper) {
        this.mapper = mapper;
    }

    /** Returns the fields of a job with this payload. You can add others, such as the one by which the queue is ordered. */
    public Map<String, Object> fields(final Object payload) {
        return new LinkedHashMap<>(Map.of(FIELD, mapper.writeValueAsBytes(payload)));
    }

    /** Returns a job's payload. */
    public <T> T read(final Job job, final Class<T> type) {
        return mapper.readValue(job.bytes(FIELD), type);
    }

    Object readGeneric(final Job job, final Type type) {
        return mapper.readValue(job.bytes(FIELD), mapper.constructType(type));
    }
}
