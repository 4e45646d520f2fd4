package io.quorumlog.spring;

import io.quorumlog.jobs.OutboxAdmin;
import io.quorumlog.jobs.OutboxStatus;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToDoubleFunction;
import java.util.stream.Stream;
import org.apache.commons.logging.Log;
import org.apache.commons.logging.LogFactory;
import org.jspecify.annotations.Nullable;

/** Keeps the outbox's latest status, so that no health check or scrape waits for the database. Thread-safe. */
final class OutboxMonitor {
    private static final Log LOG = LogFactory.getLog(OutboxMonitor.class);

    private record Reading(@Nullable OutboxStatus status, List<String> problems) {}

    private final OutboxAdmin admin;
    private final Duration maxAge;
    private volatile Reading latest = new Reading(null, List.of());
    private volatile List<String> statusWarnings = List.of();
    private volatile List<String> senderWarnings = List.of();

    OutboxMonitor(final OutboxAdmin admin, final Duration maxAge) {
        this.admin = admin;
        this.maxAge = maxAge;
    }

    void refresh() {
        try {
            final OutboxStatus status = admin.status();
            logNew(statusWarnings, status.warnings());
            statusWarnings = status.warnings();
            latest = new Reading(status, status.problems(maxAge));
        } catch (RuntimeException e) {
            latest = new Reading(null, List.of("the status is unknown: " + e.getMessage()));
        }
    }

    void setSenderWarnings(final List<String> warnings) {
        logNew(senderWarnings, warnings);
        senderWarnings = warnings;
    }

    private static void logNew(final List<String> previous, final List<String> current) {
        final List<String> known =
                previous.stream().map(OutboxMonitor::withoutCounts).toList();
        for (final String warning : current) {
            if (!known.contains(withoutCounts(warning))) {
                LOG.warn(warning);
            }
        }
    }

    /** The number of dead rows changes with every reading. */
    private static String withoutCounts(final String warning) {
        return warning.replaceAll(" \\d+ ", " ");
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
        final List<String> warnings =
                Stream.concat(senderWarnings.stream(), statusWarnings.stream()).toList();
        if (!warnings.isEmpty()) {
            details.put("warnings", warnings);
        }
        return details;
    }
}
