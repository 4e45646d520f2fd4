package io.quorumlog.jobs;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A job that is about to be sent.
 *
 * @param time null unless it is scheduled
 */
record NewJob(
        String queue,
        Map<String, byte[]> fields,
        @Nullable String time,
        @Nullable String key) {
    /** What the framing adds to a field, and to the rest of the command. */
    private static final int FIELD_BYTES = 32;

    private static final int COMMAND_BYTES = 512;

    static String scheduledStream(final String queue) {
        return queue + ":scheduled";
    }

    String stream() {
        return time == null ? queue : scheduledStream(queue);
    }

    boolean has(final String field) {
        return switch (field) {
            case Fields.KEY -> key != null;
            case Fields.TIME -> time != null;
            default -> fields.containsKey(field);
        };
    }

    long bytes() {
        return COMMAND_BYTES
                + fields.entrySet().stream()
                        .mapToLong(field -> FIELD_BYTES + 3L * field.getKey().length() + field.getValue().length)
                        .sum();
    }

    List<Object> command(final Object... options) {
        final List<Object> words = new ArrayList<>(List.of("XADD", stream(), "NOMKSTREAM"));
        words.addAll(List.of(options));
        words.addAll(time != null && key == null ? List.of("NOKEY", "*") : List.of("*"));
        fields.forEach((name, value) -> words.addAll(List.of(name, value)));
        // A message needs at least one field.
        if (time != null || fields.isEmpty()) {
            words.addAll(List.of(Fields.TIME, Objects.requireNonNullElse(time, "0")));
        }
        if (key != null) {
            words.addAll(List.of(Fields.KEY, key));
        }
        return words;
    }
}
