package io.quorumlog.jobs.internal.values;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.Overlap;
import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts a job's fields and times to what the cluster stores. */
public final class Fields {
    public static final String TIME = "job-at";
    public static final String KEY = "job-key";
    public static final String TYPE = "job-type";
    public static final String DATA = "data";
    public static final String REASON = "dead-letter-reason";
    public static final String DEAD_SUFFIX = ":dead";

    private static final String SERIAL = "job-serial";
    private static final Pattern SERIAL_VALUE = Pattern.compile("\\d+");

    /** The cluster takes a lower number for another unit. */
    private static final Instant FIRST_TIME = Instant.ofEpochMilli(1_000_000_000_000L);

    private static final long ALMOST_ONE_MS_IN_NS = 999_999;

    private Fields() {}

    public static Map<String, byte[]> encode(final Map<String, ?> fields) {
        final Map<String, byte[]> encoded = new LinkedHashMap<>();
        fields.forEach((name, value) -> {
            if (name.equals(TIME) || name.equals(KEY)) {
                throw new IllegalArgumentException("the field name " + name + " is reserved");
            }
            if (value instanceof byte[] bytes) {
                encoded.put(name, bytes.clone());
            } else if (isText(value)) {
                encoded.put(name, value.toString().getBytes(UTF_8));
            } else {
                throw new IllegalArgumentException("the field '" + name
                        + "' must be text, bytes, a number or a boolean, but is "
                        + (value == null ? "null" : "a " + value.getClass().getName()));
            }
        });
        return encoded;
    }

    public static boolean isText(final @Nullable Object value) {
        return value instanceof CharSequence || value instanceof Number || value instanceof Boolean;
    }

    /** Omits a tracked job's serial. In any other place, a field with that name is the user's. */
    public static Map<String, byte[]> decode(final Reply message) {
        final List<Reply> words = Replies.list(message);
        final Map<String, byte[]> fields = new LinkedHashMap<>();
        for (int i = looksTracked(words) ? 2 : 0; i + 1 < words.size(); i += 2) {
            fields.put(Replies.text(words.get(i)), ((Reply.Bulk) words.get(i + 1)).bytes());
        }
        return fields;
    }

    /** Returns SERIAL:KEY for a message that looks tracked, and otherwise its own ID. */
    public static String jobId(final String messageId, final Reply message) {
        final List<Reply> words = Replies.list(message);
        return looksTracked(words) ? Replies.text(words.get(1)) + ":" + Replies.text(words.get(3)) : messageId;
    }

    private static boolean looksTracked(final List<Reply> words) {
        return words.size() >= 4
                && Replies.text(words.get(0)).equals(SERIAL)
                && SERIAL_VALUE.matcher(Replies.text(words.get(1))).matches()
                && Replies.text(words.get(2)).equals(KEY);
    }

    /** Rounded up, so that nothing is early. */
    public static long millis(final Duration delay) {
        return delay.isNegative() ? 0 : delay.plusNanos(ALMOST_ONE_MS_IN_NS).toMillis();
    }

    /** Each number may have only nine digits. */
    public static String withUnits(final Duration duration) {
        final long ms = millis(duration);
        return ms / 1000 + "s" + (ms % 1000 == 0 ? "" : ms % 1000 + "ms");
    }

    public static String time(final Duration delay) {
        return "+" + withUnits(delay);
    }

    public static String time(final Instant time) {
        return time.isBefore(FIRST_TIME) ? "0" : time.toString();
    }

    /** Returns whether a value of {@link #TIME} makes a job recur. */
    public static boolean isRule(final String time) {
        return time.matches("(?is)\\s*(cron|every).*");
    }

    /** Adds to the text of a rule what it does if its runs overlap. */
    public static String withOverlap(final String rule, final Overlap overlap) {
        return switch (overlap) {
            case ALLOW -> rule;
            case SKIP_IF_WAITING -> rule + " skip-if-waiting";
            case SKIP_IF_UNFINISHED -> rule + " skip-if-unfinished";
        };
    }

    public static String withoutOverlap(final String rule) {
        return rule.replaceFirst(" skip-if-\\w+$", "");
    }

    public static byte[] bytesOf(final Object word) {
        return word instanceof byte[] bytes ? bytes : word.toString().getBytes(UTF_8);
    }
}
