package io.quorumlog.spring;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.lang.reflect.Type;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.util.function.ThrowingSupplier;

/** Creates a {@link JobJson} for Jackson 2, which Spring Boot 3.5 uses. */
public final class Jackson2Json {
    private Jackson2Json() {}

    /** Uses this mapper. */
    public static JobJson of(final ObjectMapper mapper) {
        return new JobJson(new Adapter(mapper));
    }

    static JobJson fromBeans(final BeanFactory beans) {
        return of(beans.getBeanProvider(ObjectMapper.class)
                .getIfAvailable(() -> new ObjectMapper().findAndRegisterModules()));
    }

    private record Adapter(ObjectMapper mapper) implements JobJson.Mapper {
        @Override
        public byte[] write(final Object payload) {
            return unchecked(() -> mapper.writeValueAsBytes(payload));
        }

        @Override
        public <T> T read(final byte[] json, final Class<T> type) {
            return unchecked(() -> mapper.readValue(json, type));
        }

        @Override
        public Object readGeneric(final byte[] json, final Type type) {
            return unchecked(() -> mapper.readValue(json, mapper.constructType(type)));
        }

        private static <T> T unchecked(final ThrowingSupplier<T> conversion) {
            return conversion.get(IllegalArgumentException::new);
        }
    }
}
