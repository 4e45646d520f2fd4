package io.quorumlog.jobs;

import java.util.Objects;

/**
 * Converts a payload, a result or progress to JSON text and back, with a library of your choice.
 *
 * <pre>{@code
 * JobCodec.of(mapper::writeValueAsString, text -> mapper.readValue(text, Welcome.class))
 * }</pre>
 *
 * @param <T> the payload's type
 */
public final class JobCodec<T> {
    /**
     * A function that may throw. Several threads call it at once.
     *
     * @param <A> what it takes
     * @param <B> what it returns
     */
    @FunctionalInterface
    public interface Conversion<A, B> {
        /** Converts a value. */
        B apply(A value) throws Exception;
    }

    final Conversion<T, String> encoder;
    final Conversion<String, T> decoder;

    private JobCodec(final Conversion<T, String> encoder, final Conversion<String, T> decoder) {
        this.encoder = Objects.requireNonNull(encoder, "encoder");
        this.decoder = Objects.requireNonNull(decoder, "decoder");
    }

    /** Returns a codec that uses these functions. */
    public static <T> JobCodec<T> of(final Conversion<T, String> encoder, final Conversion<String, T> decoder) {
        return new JobCodec<>(encoder, decoder);
    }

    String encode(final T value, final String subject) {
        try {
            return Objects.requireNonNull(encoder.apply(value), "the encoder has returned null");
        } catch (Exception e) {
            throw new IllegalArgumentException(subject + " can't be encoded: " + e, e);
        }
    }

    T decode(final String text, final String subject) {
        try {
            return decoder.apply(text);
        } catch (Exception e) {
            throw new IllegalArgumentException(subject + " can't be decoded: " + e, e);
        }
    }
}
