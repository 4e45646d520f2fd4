package io.quorumlog.jobs.internal.outbox;

import static java.util.stream.Collectors.toSet;

import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.outbox.OutboxTables.Batch;
import io.quorumlog.jobs.internal.setup.KeyCancellations;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.tracked.TrackedQueue;
import io.quorumlog.jobs.internal.values.JobReference;
import io.quorumlog.jobs.internal.values.NewJob;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;

/** Chooses the commands for a batch of rows, which depend on whether their queues are tracked. */
public final class OutboxCommands {
    private final QueueSetup setup;
    private final Function<String, TrackedQueue> queues;

    public OutboxCommands(final QueueSetup setup, final Function<String, TrackedQueue> queues) {
        this.setup = setup;
        this.queues = queues;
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

    /** Only a read tells a job's ID from a key that looks like one, and canceling both could remove the wrong job. */
    boolean needsMissingRightToRead(final OutboxRow row) {
        final String key = row.job().key();
        if (!row.isCancellation() || key == null || !JobReference.isIssuedId(key)) {
            return false;
        }
        final TrackedQueue queue = queues.apply(row.job().queue());
        final List<JobReference> job = List.of(JobReference.ofKeyOrLongId(key));
        return setup.isTracked(queue.name())
                && QueueSetup.unless(JobsException.Kind.FORBIDDEN, () -> queue.find(job, false))
                        .isEmpty();
    }

    /** Tracking can be turned on at any time, so it asks the cluster for each batch. */
    private Set<String> trackedQueuesWithCancellations(final Batch batch) {
        return batch.rows().stream()
                .filter(OutboxRow::isCancellation)
                .map(row -> row.job().queue())
                .distinct()
                .filter(setup::isTracked)
                .collect(toSet());
    }

    /** Does what {@link JobQueue#cancel} does. */
    private List<List<Object>> cancelInTrackedQueue(final String queue, final String key) {
        if (queues.apply(queue).isOnlyAnId(key)) {
            return List.of(List.of("XJOBCANCEL", queue, key));
        }
        return KeyCancellations.commandsForBoth(queue, key);
    }
}
