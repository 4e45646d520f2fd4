package io.quorumlog.jobs.internal.testing;

import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.internal.tracked.JobRecord;
import io.quorumlog.jobs.internal.tracked.JobRecords;
import io.quorumlog.jobs.internal.values.Fields;
import io.quorumlog.jobs.internal.values.FollowUps;
import io.quorumlog.jobs.internal.values.JobReference;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The states of a {@link RecordedQueue}'s jobs. As in the cluster, a job is unknown once its message is gone. */
final class RecordedStates {
    record Retry(int attempts, @Nullable String error, Instant nextRun) {}

    static final long SERIALS_PER_MS = 1000;

    private static final int MAX_KEPT_FIELD_BYTES = 64 * 1024;

    final Map<Entry, Job> running = new HashMap<>();
    final Map<Entry, Retry> retrying = new HashMap<>();

    /** The running jobs that a replacement has passed over. */
    final Set<Entry> superseded = new HashSet<>();

    private final Map<Entry, JobRecord> ended = new LinkedHashMap<>();
    private final Map<String, JobRecord> trimmedById = new HashMap<>();
    private final Map<String, Entry> byId = new HashMap<>();
    private final Map<String, String> latestIdByKey = new HashMap<>();
    private final RecordedQueue waiting;

    RecordedStates(final RecordedQueue waiting) {
        this.waiting = waiting;
    }

    /** Adds a waiting job. A tracked one becomes its key's latest. */
    void add(final Entry job) {
        waiting.add(job);
        if (job.isTracked()) {
            byId.put(job.id(), job);
            latestIdByKey.put(job.key().orElseThrow(), job.id());
        }
    }

    void remove(final Entry job) {
        waiting.remove(job);
        running.remove(job);
        retrying.remove(job);
        superseded.remove(job);
        ended.remove(job);
        byId.remove(job.id());
    }

    /** Adds, replaces or cancels a tracked job. Returns an action that undoes that, unless the job has changed again by then. */
    Runnable undoable(final JobReference reference, final Runnable change) {
        final Optional<Entry> before = find(reference);
        final Optional<Entry> wasWaiting =
                before.filter(job -> waiting.jobs.contains(job) || retrying.containsKey(job));
        final Set<Entry> wereSuperseded = Set.copyOf(superseded);
        change.run();
        final Optional<Entry> after = find(reference);
        return () -> {
            if (!after.equals(before) && find(reference).equals(after)) {
                after.ifPresent(this::remove);
                wasWaiting.ifPresent(this::add);
                superseded.removeIf(
                        job -> !wereSuperseded.contains(job) && job.key().equals(Optional.ofNullable(reference.key())));
                before.ifPresent(job -> latestIdByKey.put(job.key().orElseThrow(), job.id()));
            }
        };
    }

    /** Replaces a job with its outcome or dead letter under a new number, and returns the record for the caller to complete. */
    JobRecord end(final Entry job, final JobState state, final long number, final Instant now) {
        final Entry moved = job.moved(number, now);
        final JobRecord outcome = newRecord(moved, state);
        outcome.attempts = describeUnfinished(job, now).attempts;
        outcome.endedAt = now;
        if (state != JobState.DEAD) {
            outcome.areFieldsDropped = keptBytes(job) > MAX_KEPT_FIELD_BYTES;
            Objects.requireNonNull(outcome.fields).remove(Fields.TIME);
        }
        remove(job);
        job.history.describe(outcome, 0);
        if (job.isTracked() || state == JobState.DEAD) {
            ended.put(moved, outcome);
            byId.put(moved.id(), moved);
        }
        return outcome;
    }

    private static long keptBytes(final Entry job) {
        final List<Object> words = new ArrayList<>();
        job.job().fields().forEach((name, value) -> words.addAll(List.of(JobRecords.FIELD_PREFIX + name, value)));
        return FollowUps.encodedSize(words);
    }

    long deadCount() {
        return ended.values().stream().filter(job -> job.state == JobState.DEAD).count();
    }

    /** Deletes the dead jobs beyond this number, oldest first. */
    void trimDead(final long kept) {
        final List<Entry> oldest = ended.entrySet().stream()
                .filter(job -> job.getValue().state == JobState.DEAD)
                .limit(Math.max(0, deadCount() - kept))
                .map(Map.Entry::getKey)
                .toList();
        oldest.forEach(job -> trimmedById.put(job.id(), ended.get(job)));
        oldest.forEach(this::remove);
    }

    /** Returns the record of a dead job that {@link #trimDead} has deleted. */
    Optional<JobRecord> findTrimmed(final JobReference reference) {
        final String id =
                reference.id() == null ? latestIdByKey.getOrDefault(reference.key(), reference.key()) : reference.id();
        return Optional.ofNullable(trimmedById.get(id));
    }

    Stream<Entry> all() {
        return Stream.of(waiting.jobs, running.keySet(), retrying.keySet(), ended.keySet())
                .flatMap(Set::stream);
    }

    /** Returns whether the job is running or retrying. */
    boolean hasStarted(final Entry job) {
        return running.containsKey(job) || retrying.containsKey(job);
    }

    Optional<Entry> find(final JobReference reference) {
        if (reference.isPlain()) {
            return all().filter(job -> job.id().equals(reference.id())).findFirst();
        }
        final String id = reference.id() == null ? latestIdByKey.get(reference.key()) : reference.id();
        // An outbox can remove a scheduled job, and restore it at a rollback.
        return Optional.ofNullable(byId.get(id))
                .filter(job -> waiting.jobs.contains(job) || hasStarted(job) || ended.containsKey(job));
    }

    JobRecord describe(final Entry job, final Instant now, final int queueAttempts) {
        final JobRecord outcome = ended.get(job);
        if (outcome != null) {
            return outcome;
        }
        final JobRecord found = describeUnfinished(job, now);
        job.history.describe(found, queueAttempts);
        return found;
    }

    private JobRecord describeUnfinished(final Entry job, final Instant now) {
        final Retry retry = retrying.get(job);
        if (retry != null) {
            final JobRecord found = newRecord(job, JobState.RETRYING);
            found.attempts = retry.attempts();
            found.error = retry.error();
            found.nextRun = retry.nextRun();
            return found;
        }
        final Job run = running.get(job);
        if (run == null) {
            return newRecord(job, job.isScheduledAfter(now) ? JobState.SCHEDULED : JobState.READY);
        }
        final JobRecord found = newRecord(job, JobState.RUNNING);
        found.attempts = run.attempt();
        found.progress = job.isTracked() ? run.progress().orElse(null) : null;
        return found;
    }

    private static JobRecord newRecord(final Entry job, final JobState state) {
        final String position = "queue:0-" + job.number;
        final JobReference reference = job.isTracked()
                ? JobReference.ofId(job.id())
                : JobReference.ofPosition(position, job.key().orElse(null));
        final JobRecord found = new JobRecord(reference, state);
        found.position = position;
        found.isRule = job.rule().isPresent();
        found.fields = job.storedFields();
        found.submittedAt = job.isTracked() ? Instant.ofEpochMilli(job.serial / SERIALS_PER_MS) : null;
        found.nextRun = state == JobState.SCHEDULED ? job.dueAt().orElse(null) : null;
        return found;
    }
}
