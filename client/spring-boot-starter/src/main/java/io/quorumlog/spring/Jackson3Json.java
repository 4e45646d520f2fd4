package io.quorumlog.spring;

import java.lang.reflect.Type;
import org.springframework.beans.factory.BeanFactory;
import tools.jackson.databind.json.JsonMapper;

/** Converts payloads with Jackson 3, which Spring Boot 4 uses. */
record Jackson3Json(JsonMapper mapper) implements JobJson.Mapper {
    static JobJson fromBeans(final BeanFactory beans) {
        return new JobJson(beans.getBeanProvider(JsonMapper.class).getIfAvailable(JsonMapper::shared));
    }

    @Override
    public byte[] write(final Object payload) {
        return mapper.writeValueAsBytes(payload);
    }

    @Override
    public <T> T read(final byte[] json, final Class<T> type) {
        return mapper.readValue(json, type);
    }

    @Override
    public Object readGeneric(final byte[] json, final Type type) {
        return mapper.readValue(json, mapper.constructType(type));
    }
}
