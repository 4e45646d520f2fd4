package io.quorumlog.jobs.internal.values;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A job that is about to be sent.
 *
 * @param time null unless it is scheduled
 * @param mode null unless it is tracked
 * @param predecessor the serial of the job whose handler submits its own key. The mode is then only for the outbox, which has no serials
 */
public record NewJob(
        String queue,
        Map<String, byte[]> fields,
        @Nullable String time,
        @Nullable String key,
        @Nullable Mode mode,
        @Nullable String predecessor) {
    /** What a submission does if its key has a job. */
    public enum Mode {
        UNTIL_ENDED("ended"),
        UNTIL_STARTED("started"),
        REPLACE("replace");

        /** The value of the outbox's column submit. */
        public final String inOutbox;

        Mode(final String inOutbox) {
            this.inOutbox = inOutbox;
        }

        public static Mode ofOutbox(final String value) {
            return Stream.of(values())
                    .filter(mode -> mode.inOutbox.equals(value))
                    .findFirst()
                    .orElseThrow();
        }
    }

    /** What the framing adds to a field, and to the rest of the command. */
    private static final int FIELD_BYTES = 32;

    private static final int COMMAND_BYTES = 512;

    public NewJob(
            final String queue,
            final Map<String, byte[]> fields,
            final @Nullable String time,
            final @Nullable String key) {
        this(queue, fields, time, key, null);
    }

    public NewJob(
            final String queue,
            final Map<String, byte[]> fields,
            final @Nullable String time,
            final @Nullable String key,
            final @Nullable Mode mode) {
        this(queue, fields, time, key, mode, null);
    }

    public static String scheduledStream(final String queue) {
        return queue + ":scheduled";
    }

    public boolean isTracked() {
        return mode != null;
    }

    /** Even a delayed submission is sent to the queue, and uses its idempotent IDs. */
    public boolean isSentToSchedule() {
        return time != null && !isTracked();
    }

    public String stream() {
        return isSentToSchedule() ? scheduledStream(queue) : queue;
    }

    public boolean has(final String field) {
        return switch (field) {
            case Fields.KEY -> key != null;
            case Fields.TIME -> time != null;
            default -> fields.containsKey(field);
        };
    }

    public long bytes() {
        return COMMAND_BYTES
                + (key == null ? 0 : 3L * key.length())
                + fields.entrySet().stream()
                        .mapToLong(field -> FIELD_BYTES + 3L * field.getKey().length() + field.getValue().length)
                        .sum();
    }

    public List<Object> command(final Object... options) {
        return isTracked() ? xjobadd(options) : xadd(options);
    }

    private List<Object> xadd(final Object... options) {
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

    private List<Object> xjobadd(final Object... options) {
        final List<Object> words = new ArrayList<>(List.of("XJOBADD", queue, Objects.requireNonNull(key)));
        if (predecessor != null) {
            words.addAll(List.of("AFTER", predecessor));
        } else if (mode == Mode.REPLACE) {
            words.addAll(List.of("REPLACE", "RETRYING"));
        } else if (mode == Mode.UNTIL_STARTED) {
            words.addAll(List.of("UNTIL", "STARTED"));
        }
        if (time != null) {
            words.addAll(List.of("AT", time));
        }
        words.addAll(List.of(options));
        words.add("FIELDS");
        fields.forEach((name, value) -> words.addAll(List.of(name, value)));
        return words;
    }
}
