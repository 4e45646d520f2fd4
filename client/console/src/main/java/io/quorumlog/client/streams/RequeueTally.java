package io.quorumlog.client.streams;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;

/** Sums up a requeue for the operator. */
public final class RequeueTally {
    private long count;
    private long becamePlain;
    private long expiresInMs = Long.MAX_VALUE;

    public void add(final Requeue.Returned returned) {
        count++;
        becamePlain += returned.becamePlain() ? 1 : 0;
        if (returned.expiresInMs() > 0) {
            expiresInMs = Math.min(expiresInMs, returned.expiresInMs());
        }
    }

    public long count() {
        return count;
    }

    /** What the operator must know about the requeued jobs. */
    public List<String> warnings() {
        final List<String> warnings = new ArrayList<>();
        deadline().ifPresent(warnings::add);
        if (becamePlain > 0) {
            warnings.add(
                    becamePlain + (becamePlain == 1 ? " tracked job" : " tracked jobs")
                            + " became plain by returning to another queue or to one of several groups, so a lookup gives unknown");
        }
        return warnings;
    }

    /** How long the workers have for the most urgent job, if MAXAGE limits that. */
    private Optional<String> deadline() {
        return expiresInMs == Long.MAX_VALUE
                ? Optional.empty()
                : Optional.of("MAXAGE removes the oldest requeued job in "
                        + Duration.ofSeconds(expiresInMs / 1000)
                                .toString()
                                .substring(2)
                                .toLowerCase(Locale.ROOT) + ", so a worker must finish it before then");
    }
}
