package io.quorumlog.client.queue;

import io.quorumlog.client.streams.JobName;
import io.quorumlog.client.streams.JobPlace;
import io.quorumlog.client.streams.JobRecord;
import io.quorumlog.client.streams.Message;
import io.quorumlog.client.streams.TrackedJobs;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Passes on the jobs that a scan finds, in their order, after asking the cluster in batches which of them are tracked. */
final class TrackedMatches {
    private static final int BATCH_BYTES = 1 << 20;

    private final QueueReader queue;
    private final JobFilter filter;
    private final Predicate<Job> isMatch;
    private final Consumer<Job> onMatch;
    private final List<Job> batch = new ArrayList<>();
    private long batchBytes;

    TrackedMatches(
            final QueueReader queue,
            final JobFilter filter,
            final Predicate<Job> isMatch,
            final Consumer<Job> onMatch) {
        this.isMatch = isMatch;
        this.queue = queue;
        this.filter = filter;
        this.onMatch = onMatch;
    }

    void add(final Job job) {
        if (batch.isEmpty() && unconfirmedName(job) == null) {
            onMatch.accept(job);
            return;
        }
        batch.add(job);
        batchBytes += new Message(job.id, job.fields).bytes();
        if (batch.size() == TrackedJobs.MAX_LOOKUPS || batchBytes >= BATCH_BYTES) {
            flush();
        }
    }

    void flush() {
        if (queue.tracked == null) {
            return;
        }
        final List<byte[]> ids = batch.stream()
                .map(this::unconfirmedName)
                .filter(Objects::nonNull)
                .map(JobName::id)
                .toList();
        final Iterator<JobRecord> records = queue.tracked.getAll(ids).iterator();
        for (final Job job : batch) {
            if (unconfirmedName(job) == null) {
                onMatch.accept(job);
            } else {
                confirm(job, records.next());
            }
        }
        batch.clear();
        batchBytes = 0;
    }

    private @Nullable JobName unconfirmedName(final Job job) {
        return queue.isTracked() && job.name == null ? JobName.of(job.fields) : null;
    }

    /** An ended message can have fields that its job has lost, because they were replaced or dropped. */
    private boolean matchesInItsOwnState(final Job ended) {
        if (filter.selectsOnlyByState()) {
            return true;
        }
        final JobName name = Objects.requireNonNull(JobName.of(ended.fields));
        final TrackedLookup lookup = new TrackedLookup(queue, _ -> {});
        return lookup.find(name.id()).filter(isMatch).isPresent();
    }

    private void confirm(final Job job, final JobRecord record) {
        if (job.state == JobState.ENDED && record.isTracked() && matchesInItsOwnState(job)) {
            return; // The job has left this message behind, and is listed in its own state.
        }
        final JobPlace place = queue.placeOf(job.stream);
        if (place != null && record.isAt(place, job.id)) {
            job.name = JobName.of(job.fields);
            job.progress = record.progress();
        }
        onMatch.accept(job);
    }
}
