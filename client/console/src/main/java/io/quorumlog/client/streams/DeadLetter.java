package io.quorumlog.client.streams;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * What a dead letter says of its origin. Any producer can imitate these fields.
 *
 * @param fields those of the original message
 * @param reason from XNACK REASON, or null
 */
@SuppressWarnings("ArrayRecordComponent") // Names are binary, and records are never compared.
public record DeadLetter(byte[] stream, MessageId id, byte[] group, List<byte[]> fields, byte @Nullable [] reason) {
    static final String REASON = "dead-letter-reason";

    private static final List<String> ADDED_FIELDS =
            List.of("dead-letter-stream", "dead-letter-id", "dead-letter-group", "dead-letter-deliveries");

    /** Null if the message is no dead letter. */
    public static @Nullable DeadLetter of(final Message message) {
        final List<byte[]> all = message.fields();
        final int at = all.size() - 2 * ADDED_FIELDS.size();
        final boolean hasFields = at > 0
                && IntStream.range(0, ADDED_FIELDS.size())
                        .allMatch(i -> Arrays.equals(all.get(at + 2 * i), StreamNames.word(ADDED_FIELDS.get(i))));
        final MessageId id = hasFields ? MessageId.parse(new String(all.get(at + 3), StandardCharsets.UTF_8)) : null;
        if (id == null) {
            return null;
        }
        final boolean hasReason = at > 2 && Arrays.equals(all.get(at - 2), StreamNames.word(REASON));
        return new DeadLetter(
                all.get(at + 1),
                id,
                all.get(at + 5),
                all.subList(0, hasReason ? at - 2 : at),
                hasReason ? all.get(at - 1) : null);
    }

    /** Whether a message is its original. What looks like the reason may be the original's own field, from an earlier requeue. */
    boolean isCopyOf(final Message original) {
        final List<byte[]> withReason = new ArrayList<>(fields);
        if (reason != null) {
            withReason.addAll(List.of(StreamNames.word(REASON), reason));
        }
        final Object[] stored = original.fields().toArray();
        return Arrays.deepEquals(stored, fields.toArray()) || Arrays.deepEquals(stored, withReason.toArray());
    }
}
