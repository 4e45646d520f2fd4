package io.quorumlog.client.queue;

import static io.quorumlog.client.streams.StreamNames.quoted;
import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.streams.GroupName;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.PendingJob;
import io.quorumlog.client.streams.Pipelines;
import io.quorumlog.client.streams.Requeue;
import io.quorumlog.client.streams.StreamActions;
import io.quorumlog.client.streams.StreamException;
import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Applies an action to those jobs of a batch that are still in the state in which they were seen. */
final class JobChanges {
    /** The arguments of IFSTATE. */
    private record Condition(String state, long deliveries) {
        static Condition of(final PendingJob job) {
            return new Condition(job.state(), job.pending().deliveries());
        }

        List<?> guard() {
            return List.of("IFSTATE", state, deliveries);
        }
    }

    private static final Condition UNREAD = new Condition("unread", 0);

    // Results of XACKDEL.
    private static final Reply DELETED = new Reply.Number(1);
    private static final Reply STILL_NEEDED = new Reply.Number(2);

    private final QueueReader queue;
    private final JobAction action;
    private final DeadLetterReasons reasons;
    private final TrackedChanges tracked;

    JobChanges(final QueueReader queue, final JobAction action) {
        if (action == JobAction.DELETE && GroupName.isOnDead(queue.group)) {
            throw new StreamException("nothing was changed: deleting the jobs of " + quoted(queue.group)
                    + " would delete the dead letters; purge this group to skip its calls,"
                    + " or delete the dead jobs of its queue");
        }
        this.queue = queue;
        this.action = action;
        reasons = new DeadLetterReasons(queue);
        tracked = new TrackedChanges(queue, action);
    }

    void apply(final JobSelection.Batch batch, final ActionResult result) {
        if (Arrays.equals(batch.stream(), queue.stream)) {
            changeInGroup(batch, result);
        } else {
            changeOutsideGroup(batch, result);
        }
    }

    void finish(final ActionResult result) {
        tracked.finish(result);
    }

    /** A scheduled job, a dead letter or an outcome keeps its state for as long as its message exists. */
    private void changeOutsideGroup(final JobSelection.Batch batch, final ActionResult result) {
        switch (action) {
            case REQUEUE -> requeue(queue.client, batch, result);
            case DELETE -> deleteMessages(batch, result);
            default -> throw new StreamException(quoted(batch.stream()) + " is not the queue's stream");
        }
    }

    private void deleteMessages(final JobSelection.Batch batch, final ActionResult result) {
        if (batch.state() == JobState.SCHEDULED && queue.allGroups().size() > 1) {
            result.refused += batch.jobs().size();
            result.refusal = "other groups get scheduled jobs too; to cancel one for all groups, use queue cancel";
            return;
        }
        final List<MessageId> plain = tracked.apply(batch, batch.ids(), List.of(), result);
        if (!plain.isEmpty()) {
            result.changed += number(send(List.of("XDEL", batch.stream()), plain));
        }
    }

    static void requeue(final QuorumLogClient client, final JobSelection.Batch batch, final ActionResult result) {
        final Consumer<Requeue.Returned> count = returned -> {
            result.requeued.add(returned);
            result.changed++;
        };
        final Requeue requeue = new Requeue(client, batch.stream(), Requeue.Options.NONE);
        result.refused += requeue.some(batch.ids(), result.isBulk, count, reason -> result.refusal = reason);
    }

    private void changeInGroup(final JobSelection.Batch batch, final ActionResult result) {
        unchanged(batch).forEach((condition, all) -> {
            final List<MessageId> ids = tracked.apply(batch, all, condition.guard(), result);
            if (ids.isEmpty()) {
                return;
            }
            switch (action) {
                case RETRY, REQUEUE -> result.changed += makeDue(condition, ids);
                case DEAD_LETTER -> deadLetter(condition, ids, result);
                case DELETE -> delete(condition, ids, result);
            }
        });
    }

    /** The server's states are finer than a job's, and change without an attempt, as when a delay ends. So they are read again. */
    private Map<Condition, List<MessageId>> unchanged(final JobSelection.Batch batch) {
        final MessageId delivered = queue.lastDeliveredId();
        final List<Reply> replies = Pipelines.ask(
                queue.client, batch.ids(), id -> words("XINFO", "PENDING", queue.stream, queue.group, id, 1));
        final Map<Condition, List<MessageId>> found = new LinkedHashMap<>();
        for (int i = 0; i < replies.size(); i++) {
            final JobSelection.Seen seen = batch.jobs().get(i);
            final PendingJob job = pending(seen.id(), replies.get(i));
            final JobState byPosition = seen.id().isAfter(delivered) ? JobState.READY : JobState.ENDED;
            final JobState state = job == null ? byPosition : JobState.of(job);
            final Condition condition = job == null ? UNREAD : Condition.of(job);
            if (state == batch.state() && condition.deliveries() == seen.deliveries()) {
                found.computeIfAbsent(condition, _ -> new ArrayList<>()).add(seen.id());
            }
        }
        return found;
    }

    private static @Nullable PendingJob pending(final MessageId id, final Reply reply) {
        return PendingJob.listOf(reply).stream()
                .filter(job -> job.pending().id().equals(id))
                .findFirst()
                .orElse(null);
    }

    private long makeDue(final Condition condition, final List<MessageId> ids) {
        if (queue.policy.redeliverMs() == 0) {
            throw new StreamException("the group's policy has no REDELIVER, so nothing would deliver a job again");
        }
        final long deliveries = action == JobAction.RETRY ? condition.deliveries() : 0;
        return release("FAIL", ids, List.of("RETRYCOUNT", deliveries), condition);
    }

    /** Counts the moved jobs after each command, because a later one may fail. */
    private void deadLetter(final Condition condition, final List<MessageId> ids, final ActionResult result) {
        if (queue.policy.deadLetters() == null) {
            throw new StreamException("the group's policy has no dead-letter stream");
        }
        for (final DeadLetterReasons.Batch batch : reasons.of(ids)) {
            final List<?> reason = batch.reason() == null ? List.of() : List.of("REASON", batch.reason());
            result.changed += release("FATAL", batch.ids(), reason, condition);
        }
    }

    private long release(
            final String mode, final List<MessageId> ids, final List<?> options, final Condition condition) {
        final List<?> command = List.of("XNACK", queue.stream, queue.group, mode, "IDS", ids.size());
        return number(send(command, ids, options, condition.guard()));
    }

    private void delete(final Condition condition, final List<MessageId> ids, final ActionResult result) {
        final boolean isUnread = condition.equals(UNREAD);
        if (isUnread && queue.allGroups().size() > 1) {
            leaveShared(ids.size(), result);
            return;
        }
        final List<?> command = List.of("XACKDEL", queue.stream, queue.group, "ACKED");
        for (final Reply outcome : array(send(command, condition.guard(), List.of("IDS", ids.size()), ids), 0)) {
            if (isUnread && outcome.equals(STILL_NEEDED)) {
                leaveShared(1, result);
            } else if (outcome.equals(DELETED) || outcome.equals(STILL_NEEDED)) {
                result.changed++;
            }
        }
    }

    private static void leaveShared(final int count, final ActionResult result) {
        result.refused += count;
        result.refusal =
                "other groups share the messages of unread jobs, so only a purge can drop them from this group";
    }

    private Reply send(final List<?>... parts) {
        return new StreamActions(queue.client)
                .change(Arrays.stream(parts).flatMap(List::stream).toArray());
    }
}
