package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.sim.invariant.JobSubmission.Answer;
import io.quorumlog.sim.invariant.JobSubmission.Effect;
import io.quorumlog.sim.invariant.ObservedJob.Place;
import io.quorumlog.sim.invariant.ObservedJob.State;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/**
 * Follows each tracked job through the committed log by its unique payload, and tells the other rules for tracked jobs what happens.
 * An ID names one job, which leaves its old message in the batch of each move, and ends once, with its newest payload.
 */
public final class JobsKeepTheirIdentity extends SimulationInvariant {
    private final TableIsReplay tables;
    private final StreamsAreLinearizable streams;
    private final JobHistory history;
    private final KeysAreHeldByJobs holders;
    private final DoneMeansSuccess successes;
    private final RepeatsHaveOneEffect repeats = new RepeatsHaveOneEffect();
    private final KeysNameTheLatestJob latest;
    private final CopiesStayPlain copies;
    private final JobRepliesAreTrue replies;
    private final TrackingSparesOtherJobs tracking;
    private final CancelsReachPredecessors cancellations;
    private final ProgressIsKept progress;
    private final ReplacedJobsNeverRunAgain replaced;

    /** The submissions that have not stored a message, by their payload. */
    private final Map<String, JobSubmission> sent = new HashMap<>();

    private final Set<String> usedIds = new HashSet<>();
    private final List<ObservedJob> movedInBatch = new ArrayList<>();
    private boolean isUsed;
    private int rowCount;

    JobsKeepTheirIdentity(final TableIsReplay tables, final StreamsAreLinearizable streams) {
        this.tables = tables;
        this.streams = streams;
        history = new JobHistory(streams);
        holders = new KeysAreHeldByJobs(history);
        successes = new DoneMeansSuccess(history);
        latest = new KeysNameTheLatestJob(history);
        copies = new CopiesStayPlain(history);
        replies = new JobRepliesAreTrue(history);
        tracking = new TrackingSparesOtherJobs(history);
        cancellations = new CancelsReachPredecessors(history);
        progress = new ProgressIsKept(history);
        replaced = new ReplacedJobsNeverRunAgain(history);
    }

    public void use() {
        isUsed = true;
        streams.exempt(name -> name.startsWith(QueuesKeepTheirPromises.PREFIX));
    }

    public JobHistory history() {
        return history;
    }

    public DoneMeansSuccess successes() {
        return successes;
    }

    public JobRepliesAreTrue replies() {
        return replies;
    }

    public TrackingSparesOtherJobs tracking() {
        return tracking;
    }

    public CancelsReachPredecessors cancellations() {
        return cancellations;
    }

    public ReplacedJobsNeverRunAgain replaced() {
        return replaced;
    }

    /** Whether the table has more rows of jobs than there are jobs. */
    public boolean hasUnusedRows() {
        return rowCount > history.current().jobs().size();
    }

    public void onSent(final JobSubmission submission) {
        sent.put(submission.payload(), submission);
        repeats.onSent(submission);
    }

    /** Whether this very request, and not only one that it repeats, has stored a message. */
    public boolean isStored(final JobSubmission submission) {
        return !sent.containsKey(submission.payload());
    }

    public void onAnswer(final JobSubmission submission, final Answer answer) {
        repeats.onAnswer(submission, answer);
        if (answer.effect() == Effect.DUPLICATE) {
            holders.onDuplicate(submission, answer.serial());
        }
    }

    /** A submission is told that a plain scheduled message has its key. */
    public void onKeyRefused(final JobSubmission submission) {
        holders.onKeyRefused(submission);
    }

    /** The specific rules come first, so that a failure names the cause. */
    public void onRecord(final int since, final String reference, final ReportedJob record) {
        copies.onRecord(since, record);
        latest.onRecord(since, reference, record);
        successes.onRecord(since, reference, record);
        replies.onRecord(since, reference, record);
    }

    @Override
    void onCommitted(final ObservedEntry entry) {
        replaced.onCommitted(entry);
        if (isUsed && entry.kind() == RecordKind.MESSAGE) {
            final Message message = Message.of(entry);
            for (final Place place : Place.values()) {
                if (place.stream().equals(message.stream())) {
                    onMessage(ObservedJobMessage.of(place, message));
                }
            }
        }
        if (isUsed && !entry.hasMore() && (entry.kind() == RecordKind.TABLE || entry.kind() == RecordKind.MESSAGE)) {
            onBatch(tables.rowsAfter(entry.index(), entry.term()));
        }
    }

    private void onMessage(final ObservedJobMessage message) {
        final ObservedJob claimed = message.asJob();
        final ObservedJob old = history.current().jobs().get(claimed.id());
        if (message.isOutcome()) {
            onOutcome(message);
        } else if (sent.containsKey(message.payload())) {
            onSubmitted(sent.remove(message.payload()), claimed);
        } else if (old != null && old.payload().equals(message.payload())) {
            onMoved(old, claimed);
        } else {
            copies.onPlainMessage(message);
        }
    }

    private void onSubmitted(final JobSubmission submission, final ObservedJob job) {
        repeats.onStored(submission);
        final Answer answer = holders.onStored(submission, job);
        repeats.expect(submission, answer);
        if (answer.effect() == Effect.REPLACED) {
            movedInBatch.add(history.current().jobs().get(job.id()));
        } else if (!usedIds.add(history.current().queueNumber() + "/" + job.id())) {
            throw broken(job + " has the ID of an earlier job");
        }
        if (submission.mode().replaces()) {
            replaced.onReplacement(job);
        }
        history.add(history.current().withLatest(job));
    }

    private void onOutcome(final ObservedJobMessage outcome) {
        copies.onOutcome(outcome);
        final ObservedJob ended = outcome.asJob();
        final ObservedJob old = history.current().jobs().get(ended.id());
        if (old == null
                || !old.state().isUnfinished()
                || !(ended.payload().isEmpty() || ended.payload().equals(old.payload()))) {
            throw broken(outcome + " ends " + old);
        }
        if (ended.state() == State.DONE) {
            successes.onDone(old, outcome);
        } else if (!replaced.mayCancel(old)) {
            cancellations.onCanceled(old);
        }
        onMoved(old, old.at(ended.position(), ended.state()));
    }

    private void onMoved(final ObservedJob old, final ObservedJob moved) {
        movedInBatch.add(old);
        if (old.state() == State.DEAD) {
            holders.onRequeued(moved);
            history.add(history.current().withLatest(moved));
        } else {
            history.add(history.current().with(moved));
        }
    }

    private void onBatch(final SortedMap<byte[], byte[]> rows) {
        history.onBatch(rows);
        repeats.onBatch(rows, history.current().queueNumber());
        final List<ObservedJobRow> jobRows = ObservedJobRow.allOf(rows);
        rowCount = jobRows.size();
        for (final ObservedJob old : movedInBatch) {
            if (history.isLive(old.position())) {
                throw broken(old + " has moved or ended, but is also still there");
            }
        }
        movedInBatch.clear();
        tracking.onBatch(jobRows).ifPresent(job -> {
            copies.onTracked(job);
            usedIds.add(history.current().queueNumber() + "/" + job.id());
            history.onBatch(rows); // Only the group says whether the job has started.
        });
        progress.onBatch(jobRows);
        replaced.onBatch(rows);
    }
}
