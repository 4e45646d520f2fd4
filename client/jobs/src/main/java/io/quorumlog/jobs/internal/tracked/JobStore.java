package io.quorumlog.jobs.internal.tracked;

import io.quorumlog.jobs.FailedAttempt;
import io.quorumlog.jobs.JobQueue;
import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.internal.setup.Remedies;
import io.quorumlog.jobs.internal.values.JobReference;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** Finds and changes the jobs of one tracked queue, in the cluster or in the test client. No states mean the default ones. Thread-safe. */
public interface JobStore {
    /** The most jobs that one request can read. */
    int MAX_RECORDS = 100;

    /** The first and the last cursor of a listing. */
    String START = "0";

    record Page(String cursor, List<JobRecord> jobs) {}

    enum Action {
        CANCEL,
        RETRY;

        public List<JobState> checked(final JobState... states) {
            final List<JobState> selected = States.selection(states);
            if (this == RETRY && !defaultStates().containsAll(selected)) {
                throw new IllegalArgumentException(
                        "a retry takes the states " + defaultStates() + ", but got " + selected);
            }
            return selected;
        }

        public List<JobState> defaultStates() {
            return List.of(JobState.SCHEDULED, JobState.RETRYING, this == CANCEL ? JobState.READY : JobState.DEAD);
        }
    }

    enum Effect {
        CHANGED,
        /** The job is in none of the given states. */
        NOT_FOUND,
        REFUSED,
        /** A reply was lost. */
        UNCERTAIN
    }

    record Answer(Effect effect, String reason) {
        public static final Answer CHANGED = new Answer(Effect.CHANGED, "");
        static final Answer UNCERTAIN = new Answer(Effect.UNCERTAIN, "");

        public static final Answer UNTRACKED = declined(JobRecord.UNTRACKED);
        public static final Answer RECURRING = declined("recurring");

        public static Answer declined(final String reason) {
            return new Answer(Remedies.REFUSALS.containsKey(reason) ? Effect.REFUSED : Effect.NOT_FOUND, reason);
        }
    }

    /** Returns a record for each reference. It makes only one attempt, so that a wait can keep its own deadline. */
    List<JobRecord> get(List<JobReference> references, boolean isFull);

    /** Like {@link #find}, for a wait. */
    default List<JobRecord> poll(final List<JobReference> references, final boolean isFull) {
        return find(references, isFull);
    }

    /** Returns whether the text has the form of an ID that {@link JobQueue#send} returns. */
    default boolean isPlainId(final String text) {
        return JobReference.isPlainId(text);
    }

    /** Like {@link #get}, but a key that names nothing is tried as a job's ID. */
    default List<JobRecord> find(final List<JobReference> references, final boolean isFull) {
        final List<JobRecord> jobs = get(references, isFull);
        final List<JobReference> ids =
                jobs.stream().flatMap(job -> job.idToTry().stream()).toList();
        if (ids.isEmpty()) {
            return jobs;
        }
        final Iterator<JobRecord> byId = get(ids, isFull).iterator();
        final List<JobRecord> found = new ArrayList<>();
        for (final JobRecord job : jobs) {
            final JobRecord other = job.idToTry().isPresent() ? byId.next() : job;
            found.add(other.state == JobState.UNKNOWN ? job : other);
        }
        return found;
    }

    /** Returns about this many full records. Even a page before the last can be empty. */
    Page list(String cursor, int count, boolean isNewestFirst, List<JobState> states);

    /** Cancels or retries jobs. The listener gets each job's answer, even if an error for another job is then thrown. */
    void change(Action action, List<JobReference> references, List<JobState> states, Consumer<Answer> listener);

    /** Cancels a key's latest job, and its earlier ones that are unfinished. The reference is a key only if that has no latest job. */
    Answer cancelWithEarlier(JobReference latest, List<JobState> states);

    /** Returns the position of the scheduled job with this key. It makes only one attempt. */
    Optional<JobReference> scheduledPosition(String key);

    /** Adds one run of the rule at this position. */
    Answer runNow(JobReference rule);

    /** Returns the failed attempts of a job, oldest first. */
    List<FailedAttempt> failures(JobReference job);
}
