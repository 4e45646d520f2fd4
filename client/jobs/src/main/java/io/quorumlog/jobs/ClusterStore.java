package io.quorumlog.jobs;

import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Finds and changes a queue's jobs with the XJOB commands. */
final class ClusterStore implements JobStore {
    private final Link link;
    private final QueueSetup setup;
    private final String queue;

    ClusterStore(final Link link, final QueueSetup setup, final String queue) {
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
        states.forEach(state -> command.add(state.word()));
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
        final List<Change> unanswered = new ArrayList<>();
        references.forEach(reference -> unanswered.add(new Change(action, reference, states)));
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
        private final Action action;
        private boolean hasLostReply;

        Change(final Action action, final JobReference reference, final List<JobState> states) {
            this.action = action;
            final String name = action == Action.CANCEL ? "XJOBCANCEL" : "XJOBRETRY";
            command = new ArrayList<>(List.of(name, queue, reference.text()));
            states.forEach(state -> command.add(state.word()));
        }

        Answer answerFrom(final Reply reply) {
            hasLostReply |= reply instanceof Reply.Failure failure && new JobsException(failure.text()).isUncertain();
            if (hasLostReply && action == Action.RETRY) {
                // A repeat could requeue the job twice.
                return Answer.UNCERTAIN;
            }
            final List<Reply> parts = Replies.list(reply);
            if (Replies.number(parts.get(0)) == 1) {
                return Answer.CHANGED;
            }
            final String reason = Replies.text(parts.get(1));
            final boolean isGone = reason.equals(JobState.CANCELED.word()) || reason.equals(JobState.UNKNOWN.word());
            return hasLostReply && isGone ? Answer.UNCERTAIN : Answer.declined(reason);
        }
    }
}
