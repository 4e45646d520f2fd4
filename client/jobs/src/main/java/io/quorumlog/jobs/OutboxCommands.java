package io.quorumlog.jobs;

import static java.util.stream.Collectors.toSet;

import io.quorumlog.jobs.OutboxTables.Batch;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;

/** Chooses the commands for a batch of rows, which depend on the outbox's format and on the cluster. Not thread-safe. */
final class OutboxCommands {
    private final Jobs jobs;
    private boolean hasWarnedOfId;

    OutboxCommands(final Jobs jobs) {
        this.jobs = jobs;
    }

    List<List<Object>> of(final Batch batch) {
        final Set<String> tracked = trackedQueuesWithCancellations(batch);
        final List<List<Object>> commands = new ArrayList<>();
        for (final OutboxRow row : batch.rows()) {
            final NewJob job = row.job();
            if (!row.isCancellation()) {
                commands.add(job.command());
            } else if (tracked.contains(job.queue())) {
                commands.addAll(cancelInTrackedQueue(job.queue(), Objects.requireNonNull(job.key())));
            } else {
                commands.add(List.of("XCANCEL", job.stream(), Objects.requireNonNull(job.key())));
            }
        }
        return commands;
    }

    /** Tracking can be turned on at any time, so it asks the cluster for each batch. */
    private Set<String> trackedQueuesWithCancellations(final Batch batch) {
        if (!batch.cancelsTrackedJobs()) {
            return Set.of();
        }
        return batch.rows().stream()
                .filter(OutboxRow::isCancellation)
                .map(row -> row.job().queue())
                .distinct()
                .filter(jobs.setup::isTracked)
                .collect(toSet());
    }

    /** Does what {@link JobQueue#cancel} does. */
    private List<List<Object>> cancelInTrackedQueue(final String queue, final String key) {
        if (jobs.queue(queue).isOnlyAnId(key)) {
            return List.of(List.of("XJOBCANCEL", queue, key));
        }
        if (JobReference.isIssuedId(key) && !hasWarnedOfId) {
            hasWarnedOfId = true;
            Log.warn("the outbox cancels " + key + " as a key, although it looks like a job's ID;"
                    + " to find a job by its ID, the relay needs the right read=" + queue);
        }
        return KeyCancellations.commandsForBoth(queue, key);
    }
}
