package io.quorumlog.spring;

import io.quorumlog.jobs.OutboxAdmin;
import io.quorumlog.jobs.OutboxStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import org.jspecify.annotations.Nullable;

/** Keeps the outbox's latest status, so that no health check or scrape waits for the database. Thread-safe. */
final class OutboxMonitor {
    private record Reading(@Nullable OutboxStatus status, List<String> problems) {}

    private final OutboxAdmin admin;
    private final Duration maxAge;
    private volatile Reading latest = new Reading(null, List.of());

    OutboxMonitor(final OutboxAdmin admin, final Duration maxAge) {
        this.admin = admin;
        this.maxAge = maxAge;
    }

    void refresh() {
        try {
            final OutboxStatus status = admin.status();
            latest = new Reading(status, status.problems(maxAge));
        } catch (RuntimeException e) {
            latest = new Reading(null, List.of("the status is unknown: " + e.getMessage()));
        }
    }

    int problemCount() {
        return latest.problems().size();
    }

    /** Returns NaN while the status is unknown, because 0 would look healthy. */
    double measure(final ToDoubleFunction<OutboxStatus> metric) {
        final OutboxStatus status = latest.status();
        return status == null ? Double.NaN : metric.applyAsDouble(status);
    }

    Map<String, Object> details() {
        final Reading reading = latest;
        final OutboxStatus status = reading.status();
        final Map<String, Object> details = new LinkedHashMap<>();
        if (status != null) {
            details.put("waiting", status.waiting());
            details.put("oldestAgeMs", status.oldestAge().toMillis());
            details.put("failed", status.failed());
            details.put("held", status.held());
        }
        details.put("problems", reading.problems());
        return details;
    }
}
