package io.quorumlog.jobs.internal.producer;

import io.quorumlog.jobs.internal.values.NewJob;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedDeque;

/** Lends IDMP producer names. A name serves one request at a time, so the stream remembers all IDs that may be repeated. Thread-safe. */
final class ProducerNames {
    static final class Name {
        private final String text = UUID.randomUUID().toString();
        private long lastId;

        List<Object> command(final NewJob job) {
            lastId++;
            return job.command("IDMP", text, lastId);
        }
    }

    private final Deque<Name> free = new ConcurrentLinkedDeque<>();

    Name take() {
        return Objects.requireNonNullElseGet(free.poll(), Name::new);
    }

    /** Must not follow a lost reply. A silent node may run that request later, and the stream must then still know its IDs. */
    void put(final Name name) {
        free.push(name);
    }
}
