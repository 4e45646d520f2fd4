package io.quorumlog.jobs.internal.tracked;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.jobs.FailedAttempt;
import io.quorumlog.jobs.JobState;
import io.quorumlog.jobs.JobsException;
import io.quorumlog.jobs.internal.connection.Link;
import io.quorumlog.jobs.internal.setup.QueueSetup;
import io.quorumlog.jobs.internal.setup.Remedies;
import io.quorumlog.jobs.internal.values.Errors;
import io.quorumlog.jobs.internal.values.JobReference;
import io.quorumlog.jobs.internal.values.NewJob;
import io.quorumlog.jobs.internal.values.Replies;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds and changes a queue's jobs with the XJOB commands. */
public final class ClusterStore implements JobStore {
    private static final String EARLIER = "EARLIER";

    private final Link link;
    private final QueueSetup setup;
    private final String queue;

    public ClusterStore(final Link link, final QueueSetup setup, final String queue) {
        this.link = link;
        this.setup = setup;
        this.queue = queue;
    }

    @Override
    public List<JobRecord> get(final List<JobReference> references, final boolean isFull) {
        final List<Object> command = new ArrayList<>(List.of("XJOBGET", queue));
        if (isFull) {
            command.add("FULL");
        }
        references.forEach(reference -> command.add(reference.text()));
        final List<Reply> records = read(command);
        return IntStream.range(0, references.size())
                .mapToObj(i -> JobRecords.decode(records.get(i), references.get(i)))
                .toList();
    }

    @Override
    public Page list(final String cursor, final int count, final boolean isNewestFirst, final List<JobState> states) {
        final List<Object> command = new ArrayList<>(List.of("XJOBLIST", queue, cursor, count));
        if (isNewestFirst) {
            command.add("REV");
        }
        states.forEach(state -> command.add(States.word(state)));
        final List<Reply> page = link.retry(() -> read(command));
        final List<JobRecord> jobs = Replies.list(page.get(1)).stream()
                .map(job -> JobRecords.decode(job, null))
                .toList();
        return new Page(Replies.text(page.get(0)), jobs);
    }

    private List<Reply> read(final List<Object> command) {
        setup.declareIfLazy(queue);
        try {
            return Replies.list(link.call(command.toArray()));
        } catch (JobsException e) {
            throw Remedies.explain(e, queue);
        }
    }

    @Override
    public void change(
            final Action action,
            final List<JobReference> references,
            final List<JobState> states,
            final Consumer<Answer> listener) {
        send(
                references.stream()
                        .map(reference -> new Change(action, reference, null, states))
                        .toList(),
                listener);
    }

    @Override
    public Answer cancelWithEarlier(final JobReference latest, final List<JobState> states) {
        return send(new Change(Action.CANCEL, latest, EARLIER, states));
    }

    @Override
    public Optional<JobReference> scheduledPosition(final String key) {
        final Object[] command = {"XINFO", "SCHEDULED", NewJob.scheduledStream(queue), "KEY", key};
        // An operator may have given the queue a schedule with another name.
        return QueueSetup.unless(JobsException.Kind.MISSING, () -> Replies.list(link.call(command)))
                .flatMap(entries -> entries.stream().findFirst())
                .map(entry -> JobReference.ofPosition(
                        "scheduled:" + Replies.text(Replies.list(entry).get(0)), key));
    }

    @Override
    public Answer runNow(final JobReference rule) {
        return send(new Change(Action.RETRY, rule, "NOW", List.of()));
    }

    @Override
    public List<FailedAttempt> failures(final JobReference job) {
        return new History(link, setup, queue).of(job);
    }

    private Answer send(final Change change) {
        final List<Answer> answers = new ArrayList<>();
        send(List.of(change), answers::add);
        return answers.get(0);
    }

    private void send(final List<Change> changes, final Consumer<Answer> listener) {
        final List<Change> unanswered = new ArrayList<>(changes);
        link.retry(() -> {
            setup.declareIfLazy(queue);
            attempt(unanswered, listener);
            return true;
        });
    }

    /** Removes the changes that get an answer, and throws the first error of the others. */
    private void attempt(final List<Change> unanswered, final Consumer<Answer> listener) {
        final List<Reply> replies =
                link.pipeline(unanswered.stream().map(change -> change.command).toList());
        final Iterator<Change> changes = unanswered.iterator();
        final List<JobsException> errors = new ArrayList<>();
        for (final Reply reply : replies) {
            try {
                listener.accept(changes.next().answerFrom(reply));
                changes.remove();
            } catch (JobsException e) {
                errors.add(e);
            }
        }
        if (!errors.isEmpty()) {
            throw Remedies.explain(errors.get(0), queue);
        }
    }

    /** One job's cancellation or retry, through all its attempts. */
    private final class Change {
        final List<Object> command;
        private final boolean mayRepeat;
        private final boolean reachesEarlier;
        private boolean hasLostReply;

        Change(
                final Action action,
                final JobReference reference,
                final @Nullable String option,
                final List<JobState> states) {
            // A repeat could requeue the job twice, or cancel a later job with the same key.
            mayRepeat = action == Action.CANCEL && reference.id() != null;
            reachesEarlier = EARLIER.equals(option);
            final String name = action == Action.CANCEL ? "XJOBCANCEL" : "XJOBRETRY";
            command = new ArrayList<>(List.of(name, queue, reference.text()));
            if (option != null) {
                command.add(option);
            }
            states.forEach(state -> command.add(States.word(state)));
        }

        Answer answerFrom(final Reply reply) {
            hasLostReply |= reply instanceof Reply.Failure failure && Errors.isUncertain(Errors.of(failure.text()));
            if (hasLostReply && !mayRepeat) {
                return Answer.UNCERTAIN;
            }
            final List<Reply> parts = Replies.list(reply);
            if (Replies.number(parts.get(0)) == 1) {
                return Answer.CHANGED;
            }
            final String reason = Replies.text(parts.get(1));
            final boolean isGone =
                    reason.equals(States.word(JobState.CANCELED)) || reason.equals(States.word(JobState.UNKNOWN));
            final Answer answer = Answer.declined(reason);
            // The latest job's state does not show whether the lost request has canceled an earlier one.
            final boolean mayHaveChanged = isGone || (reachesEarlier && answer.effect() == Effect.NOT_FOUND);
            return hasLostReply && mayHaveChanged ? Answer.UNCERTAIN : answer;
        }
    }
}
