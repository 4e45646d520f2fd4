package io.quorumlog.tracked;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Takes replies apart. */
final class Replies {
    /** The fields of a message, or the values of a job's record. */
    record Fields(Map<String, String> values) {
        String get(String name) {
            return Objects.requireNonNull(values.get(name), () -> name + " is missing in " + values);
        }

        boolean has(String name) {
            return values.containsKey(name);
        }

        /** The ID of the job that this message belongs to. */
        String job() {
            return get("job-serial") + ":" + get("job-key");
        }
    }

    private Replies() {}

    static List<?> list(Object reply) {
        if (reply instanceof List<?> list) {
            return list;
        }
        throw new AssertionError("expected an array, but got " + reply);
    }

    static Object element(Object reply, int position) {
        return list(reply).get(position);
    }

    static Fields fields(Object reply) {
        List<?> pairs = list(reply);
        Map<String, String> values = new HashMap<>();
        for (int i = 0; i < pairs.size(); i += 2) {
            values.put(pairs.get(i).toString(), String.valueOf(pairs.get(i + 1)));
        }
        return new Fields(values);
    }

    /** The first record in a reply to XJOBGET. */
    static Fields jobRecord(Object reply) {
        return fields(element(reply, 0));
    }

    /** The messages in a reply to XREADGROUP for one stream. */
    static List<?> delivered(Object reply) {
        return list(reply).isEmpty() ? List.of() : list(element(element(reply, 0), 1));
    }
}
