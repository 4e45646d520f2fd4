package io.quorumlog.jobs;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Chooses the commands for a batch of rows, which depend on the outbox's format and on the cluster. Not thread-safe. */
final class OutboxCommands {
    private final Jobs jobs;
    private boolean hasWarnedOfId;

    OutboxCommands(final Jobs jobs) {
        this.jobs = jobs;
    }

    List<List<Object>> of(final OutboxTables.Batch batch) {
        // Tracking can be turned on at any time, so the answers last for only one batch.
        final Map<String, Boolean> trackedByQueue = new HashMap<>();
        final List<List<Object>> commands = new ArrayList<>();
        for (final OutboxRow row : batch.rows()) {
            final NewJob job = row.job();
            if (!row.isCancellation()) {
                commands.add(job.command());
            } else if (batch.cancelsTrackedJobs()
                    && trackedByQueue.computeIfAbsent(job.queue(), jobs.setup::isTracked)) {
                commands.addAll(cancelInTrackedQueue(job.queue(), Objects.requireNonNull(job.key())));
            } else {
                commands.add(List.of("XCANCEL", job.stream(), Objects.requireNonNull(job.key())));
            }
        }
        return commands;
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
        return List.of(
                List.of("XJOBCANCEL", queue, JobReference.ofKey(key).text()),
                List.of("XCANCEL", NewJob.scheduledStream(queue), key));
    }
}
