package io.quorumlog.client.streams;

import java.time.Duration;
import java.util.Locale;
import java.util.Optional;

/** Sums up a requeue for the operator. */
public final class RequeueTally {
    private long count;
    private long expiresInMs = Long.MAX_VALUE;

    public void add(final Requeue.Returned returned) {
        count++;
        if (returned.expiresInMs() > 0) {
            expiresInMs = Math.min(expiresInMs, returned.expiresInMs());
        }
    }

    public long count() {
        return count;
    }

    /** How long the workers have for the most urgent job, if MAXAGE limits that. */
    public Optional<String> deadline() {
        return expiresInMs == Long.MAX_VALUE
                ? Optional.empty()
                : Optional.of("MAXAGE removes the oldest requeued job in "
                        + Duration.ofSeconds(expiresInMs / 1000)
                                .toString()
                                .substring(2)
                                .toLowerCase(Locale.ROOT) + ", so a worker must finish it before then");
    }
}
