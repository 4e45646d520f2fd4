package io.quorumlog.spring;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Compares byte arrays by their content, as Mockito's {@code verify} needs. The payload stays bytes, because callers may cast it. */
final class ComparableFields extends LinkedHashMap<String, Object> {
    private static final long serialVersionUID = 1L;

    private static Map<Object, Object> convertBytes(final Map<?, ?> fields, final Function<byte[], Object> conversion) {
        final Map<Object, Object> copy = new LinkedHashMap<>(fields);
        copy.replaceAll((name, value) -> value instanceof byte[] bytes ? conversion.apply(bytes) : value);
        return copy;
    }

    @Override
    public boolean equals(final @Nullable Object other) {
        return other instanceof Map<?, ?> fields
                && convertBytes(this, ByteBuffer::wrap).equals(convertBytes(fields, ByteBuffer::wrap));
    }

    @Override
    public int hashCode() {
        return convertBytes(this, ByteBuffer::wrap).hashCode();
    }

    @Override
    public String toString() {
        return convertBytes(this, bytes -> new String(bytes, UTF_8)).toString();
    }
}
