package io.quorumlog.jobs.internal.worker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.quorumlog.jobs.Death;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/** A dead letter, split into what the cluster has added and the job's own fields. */
record DeadLetter(Death death, String group, Map<String, byte[]> fields) {
    static DeadLetter of(final Map<String, byte[]> message) {
        final Map<String, byte[]> fields = new LinkedHashMap<>(message);
        // A rejected job that could not be moved at once has the highest possible count.
        final int attempts = take(fields, "deliveries")
                .filter(count -> count.matches("\\d{1,9}"))
                .map(Integer::parseInt)
                .orElse(0);
        final String queue = take(fields, "stream").orElse("");
        final Death death = new Death(queue, take(fields, "id").orElse(""), attempts, take(fields, "reason"));
        return new DeadLetter(death, take(fields, "group").orElse(""), fields);
    }

    private static Optional<String> take(final Map<String, byte[]> fields, final String name) {
        return Optional.ofNullable(fields.remove("dead-letter-" + name)).map(value -> new String(value, UTF_8));
    }
}
