package io.quorumlog.jobs.internal.testing;

import io.quorumlog.jobs.CancelReason;
import io.quorumlog.jobs.FailedAttempt;
import io.quorumlog.jobs.Job;
import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.Overlap;
import io.quorumlog.jobs.internal.producer.Receipt;
import io.quorumlog.jobs.internal.setup.Remedies;
import io.quorumlog.jobs.internal.tracked.JobRecord;
import io.quorumlog.jobs.internal.tracked.JobStore;
import io.quorumlog.jobs.internal.tracked.States;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.JobReference;
import io.quorumlog.jobs.internal.values.NewJob;
import io.quorumlog.jobs.internal.values.RunState;
import io.quorumlog.jobs.internal.worker.Completion;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Applies the cluster's rules for tracked jobs to one queue of a {@link Recorder}. Callers of its own methods hold the recorder's lock. */
final class RecordedStore implements JobStore {
    private final Recorder recorder;
    private final String queue;

    RecordedStore(final Recorder recorder, final String queue) {
        this.recorder = recorder;
        this.queue = queue;
    }

    private RecordedStates jobs() {
        return recorder.contents(queue).states;
    }

    private JobRecord describe(final Entry job) {
        return jobs().describe(job, recorder.now(), recorder.policy(queue).attempts());
    }

    private void requireTracked() {
        recorder.ping();
        if (!recorder.isTracked(queue)) {
            throw Remedies.notTracked(queue);
        }
    }

    /** Like a transaction, it adds all jobs or none. */
    List<Receipt> submit(final List<NewJob> all) {
        try {
            requireTracked();
            all.forEach(this::checkKey);
        } catch (JobsException e) {
            throw Errors.ofSend(e, List.of(), 0);
        }
        return all.stream().map(this::submitOne).toList();
    }

    /** Submits an outbox's row, and returns the action that undoes it. A row that would be held or fail adds no job. */
    Runnable submitRow(final NewJob job) {
        final String key = Objects.requireNonNull(job.key());
        if (!recorder.isTracked(queue) || isPlainKey(key)) {
            return () -> {};
        }
        return jobs().undoable(JobReference.ofKey(key), () -> submitOne(job));
    }

    /** Does the same for a cancellation, whose key may be a job's ID. */
    Runnable cancelRow(final String key) {
        if (!JobReference.isKey(key)) {
            return () -> {};
        }
        final JobReference byKey = JobReference.ofKey(key);
        final boolean isUnusedKey = jobs().find(byKey).isEmpty() && !isPlainKey(key);
        final JobReference reference = isUnusedKey ? byKey.keyAsId().orElse(byKey) : byKey;
        return jobs().undoable(reference, () -> changeOne(Action.CANCEL, reference, Action.CANCEL.defaultStates()));
    }

    private void checkKey(final NewJob job) {
        final boolean isDuplicate =
                job.mode() != NewJob.Mode.REPLACE && holder(job).isPresent();
        if (!isDuplicate && isPlainKey(Objects.requireNonNull(job.key()))) {
            throw Errors.of("this key belongs to schedule or repeat; use another key, or cancel it first");
        }
    }

    private boolean isPlainKey(final String key) {
        final Entry scheduled = recorder.contents(queue).scheduled(key, recorder.now());
        return scheduled != null && !scheduled.isTracked();
    }

    private Optional<Entry> holder(final NewJob job) {
        return Optional.ofNullable(job.predecessor())
                .flatMap(serial -> jobs().find(JobReference.ofId(serial + ":" + job.key())))
                .filter(own -> describe(own).state == JobState.CANCELED)
                .or(() -> latestHolder(job));
    }

    private Optional<Entry> latestHolder(final NewJob job) {
        return unfinished(Objects.requireNonNull(job.key())).filter(old -> switch (describe(old).state) {
            case RUNNING -> modeAgainst(old, job) == NewJob.Mode.UNTIL_ENDED;
            case RETRYING -> modeAgainst(old, job) != NewJob.Mode.UNTIL_STARTED;
            default -> true;
        });
    }

    private static NewJob.@Nullable Mode modeAgainst(final Entry old, final NewJob job) {
        final boolean followsAnother =
                job.predecessor() != null && !job.predecessor().equals(Long.toString(old.serial));
        return followsAnother ? NewJob.Mode.UNTIL_ENDED : job.mode();
    }

    private Receipt submitOne(final NewJob job) {
        final Optional<Entry> holder = holder(job);
        if (holder.isPresent() && job.mode() != NewJob.Mode.REPLACE) {
            return new Receipt(holder.get().id(), false);
        }
        holder.ifPresent(jobs()::remove);
        if (job.mode() == NewJob.Mode.REPLACE) {
            jobs().running.keySet().stream()
                    .filter(old -> old.isTracked() && old.key().equals(Optional.ofNullable(job.key())))
                    .forEach(jobs().superseded::add);
        }
        final long serial = holder.map(old -> old.serial).orElseGet(recorder::nextSerial);
        final Entry added = new Entry(job, recorder.nextNumber(), serial, recorder.now());
        jobs().add(added);
        return new Receipt(added.id(), holder.isEmpty());
    }

    /** Returns the key's latest job if that is unfinished. */
    private Optional<Entry> unfinished(final String key) {
        return jobs().find(JobReference.ofKey(key))
                .filter(job -> describe(job).state.isUnfinished());
    }

    @Override
    public List<JobRecord> get(final List<JobReference> references, final boolean isFull) {
        synchronized (recorder) {
            requireTracked();
            return references.stream()
                    .map(reference -> lookUp(reference, isFull))
                    .toList();
        }
    }

    /** A test waits only after the run, so it gets what a wait during the run would have seen in a cluster. */
    @Override
    public List<JobRecord> poll(final List<JobReference> references, final boolean isFull) {
        synchronized (recorder) {
            return find(references, isFull).stream()
                    .map(job -> job.state == JobState.UNKNOWN && !job.isUntracked
                            ? jobs().findTrimmed(job.reference).orElse(job)
                            : job)
                    .toList();
        }
    }

    @Override
    public boolean isPlainId(final String text) {
        return text.matches("0-\\d+") || JobReference.isPlainId(text);
    }

    private JobRecord lookUp(final JobReference reference, final boolean isFull) {
        final JobRecord unknown = new JobRecord(reference, JobState.UNKNOWN);
        final JobRecord found = jobs().find(reference).map(this::describe).orElse(unknown);
        if (found.state.isUnfinished()) {
            // The status of a timeout must lack the fields, as it does with a cluster.
            found.fields = isFull ? found.fields : null;
            return found;
        }
        unknown.isUntracked = reference.id() == null && isPlainKey(Objects.requireNonNull(reference.key()));
        return unknown.isUntracked ? unknown : found;
    }

    /** The jobs are in memory already, so one page has them all. */
    @Override
    public Page list(final String cursor, final int count, final boolean isNewestFirst, final List<JobState> states) {
        final Set<JobState> wanted =
                states.isEmpty() ? EnumSet.range(JobState.SCHEDULED, JobState.DEAD) : EnumSet.copyOf(states);
        synchronized (recorder) {
            requireTracked();
            final List<JobRecord> found = jobs().all()
                    .sorted(isNewestFirst ? RecordedQueue.BY_NUMBER.reversed() : RecordedQueue.BY_NUMBER)
                    .map(this::describe)
                    .filter(job -> wanted.contains(job.state))
                    .toList();
            return new Page(START, found);
        }
    }

    @Override
    public void change(
            final Action action,
            final List<JobReference> references,
            final List<JobState> states,
            final Consumer<Answer> listener) {
        final List<JobState> wanted = states.isEmpty() ? action.defaultStates() : states;
        synchronized (recorder) {
            requireTracked();
            references.forEach(reference -> listener.accept(changeOne(action, reference, wanted)));
        }
    }

    @Override
    public Answer cancelWithEarlier(final JobReference latest, final List<JobState> states) {
        synchronized (recorder) {
            requireTracked();
            return cancelAllOfKey(latest, states.isEmpty() ? Action.CANCEL.defaultStates() : states);
        }
    }

    /** Returns whether the key had a tracked job that was waiting. */
    boolean cancelLatest(final String key) {
        return JobReference.isKey(key)
                && cancelAllOfKey(JobReference.ofKey(key), Action.CANCEL.defaultStates())
                        .equals(Answer.CHANGED);
    }

    private Answer cancelAllOfKey(final JobReference latest, final List<JobState> states) {
        Answer answer = changeOne(Action.CANCEL, latest, states);
        // An earlier job that is unfinished has started, because it would otherwise still hold its key.
        final List<Entry> earlier = jobs().all()
                .filter(jobs()::hasStarted)
                .filter(job -> job.isTracked() && job.key().equals(Optional.ofNullable(latest.key())))
                .toList();
        for (final Entry job : earlier) {
            if (changeOne(Action.CANCEL, JobReference.ofId(job.id()), states).equals(Answer.CHANGED)) {
                answer = Answer.CHANGED;
            }
        }
        return answer;
    }

    @Override
    public Optional<JobReference> scheduledPosition(final String key) {
        synchronized (recorder) {
            return Optional.ofNullable(recorder.contents(queue).scheduled(key, recorder.now()))
                    .map(job -> describe(job).reference);
        }
    }

    @Override
    public Answer runNow(final JobReference position) {
        synchronized (recorder) {
            final Entry rule = jobs().find(position).orElse(null);
            if (rule == null) {
                return Answer.declined(States.word(JobState.UNKNOWN));
            }
            final RecordedQueue contents = recorder.contents(queue);
            final String key = rule.key().orElseThrow();
            final Entry previous = contents.lastRuns.get(key);
            final boolean waits = previous != null && contents.jobs.contains(previous);
            final boolean runs = previous != null && jobs().hasStarted(previous);
            if ((waits && !rule.hasOverlap(Overlap.ALLOW)) || (runs && rule.hasOverlap(Overlap.SKIP_IF_UNFINISHED))) {
                return Answer.declined("overlap");
            }
            final Entry run = rule.moved(recorder.nextNumber(), recorder.now());
            jobs().add(run);
            contents.lastRuns.put(key, run);
            return Answer.CHANGED;
        }
    }

    @Override
    public List<FailedAttempt> failures(final JobReference reference) {
        synchronized (recorder) {
            requireTracked();
            return jobs().find(reference)
                    .filter(job -> !lookUp(reference, false).isUntracked)
                    .map(job -> job.history.failures())
                    .orElseGet(() -> reference.isPlain()
                            ? recorder.failures(queue, null, Objects.requireNonNull(reference.id()))
                            : List.of());
        }
    }

    private Answer changeOne(final Action action, final JobReference reference, final List<JobState> states) {
        final Entry job = jobs().find(reference).orElse(null);
        if (job == null) {
            return Answer.declined(States.word(JobState.UNKNOWN));
        }
        if (job.rule().isPresent()) {
            return Answer.RECURRING;
        }
        final JobState state = describe(job).state;
        if (!states.contains(state)) {
            return Answer.declined(States.word(state));
        }
        return action == Action.CANCEL ? cancel(job, state) : retry(job, state);
    }

    private Answer cancel(final Entry job, final JobState state) {
        final Job run = jobs().running.get(job);
        if (run != null) {
            if (recorder.isOrdered(queue)) {
                return Answer.declined("ordered");
            }
            RunState.of(run).stopRequest.make(CancelReason.LOST, /* thread= */ null);
        }
        if (state.isUnfinished()) {
            end(job, JobState.CANCELED);
        } else {
            jobs().remove(job);
        }
        return Answer.CHANGED;
    }

    private Answer retry(final Entry job, final JobState state) {
        if (state == JobState.RETRYING) {
            return Answer.CHANGED; // Its worker retries it at once in any case.
        }
        if (state == JobState.DEAD
                && job.isTracked()
                && job.key().flatMap(this::unfinished).isPresent()) {
            return Answer.declined("taken");
        }
        jobs().remove(job);
        final Entry moved = job.moved(recorder.nextNumber(), recorder.now());
        jobs().add(moved);
        final Map<String, RecordedHistory> histories = recorder.contents(queue).plainHistories;
        if (histories.values().remove(job.history)) {
            histories.put(moved.id(), moved.history);
        }
        return Answer.CHANGED;
    }

    /** Does nothing if the queue does not track jobs, or the job was canceled during its run. */
    void endRun(final Entry job, final @Nullable String error) {
        final Job run = jobs().running.get(job);
        if (run == null) {
            return;
        }
        final JobRecord outcome = end(job, error == null ? JobState.DONE : JobState.DEAD);
        if (error == null) {
            outcome.result = run.result().orElse(null);
            outcome.isResultDropped = new Completion(run).isDropped();
        } else {
            outcome.error = error;
        }
    }

    boolean cancelIfSuperseded(final Entry job) {
        final boolean isSuperseded = jobs().superseded.contains(job);
        if (isSuperseded) {
            end(job, JobState.CANCELED);
        }
        return isSuperseded;
    }

    private JobRecord end(final Entry job, final JobState state) {
        return jobs().end(job, state, recorder.nextNumber(), recorder.now());
    }
}
