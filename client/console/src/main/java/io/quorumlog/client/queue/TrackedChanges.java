package io.quorumlog.client.queue;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.words;

import io.quorumlog.client.streams.JobName;
import io.quorumlog.client.streams.JobPlace;
import io.quorumlog.client.streams.JobRecord;
import io.quorumlog.client.streams.JobVerdict;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.codec.resp.Reply;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;

/** Retries or deletes the tracked jobs of a batch, with the commands that keep their identity. */
final class TrackedChanges {
    private final QueueReader queue;
    private final JobAction action;
    private final EndedMessages leftovers;

    TrackedChanges(final QueueReader queue, final JobAction action) {
        this.queue = queue;
        this.action = action;
        leftovers = new EndedMessages(queue);
    }

    /** Changes the tracked ones among these jobs of the batch, and returns the others. */
    List<MessageId> apply(
            final JobSelection.Batch batch, final List<MessageId> ids, final List<?> guard, final ActionResult result) {
        final JobPlace place = queue.placeOf(batch.stream());
        if (place == null || (action != JobAction.DELETE && action != JobAction.RETRY)) {
            return ids;
        }
        final List<MessageId> plain = new ArrayList<>();
        final List<JobName> names = new ArrayList<>();
        final List<MessageId> tracked = new ArrayList<>();
        for (final MessageId id : ids) {
            // A reply with all messages of a batch could be too large.
            final JobRecord record = Objects.requireNonNull(queue.tracked).getFull(place.at(id));
            if (record.isTracked()) {
                names.add(Objects.requireNonNull(JobName.of(record.message().fields())));
                tracked.add(id);
            } else {
                plain.add(id);
            }
        }
        if (!tracked.isEmpty()) {
            final List<byte[][]> commands = place == JobPlace.QUEUE && batch.state() == JobState.DEAD
                    ? deleteExhausted(tracked, guard)
                    : tracked.stream()
                            .map(id -> command(place, id, batch.state()))
                            .toList();
            final Iterator<Reply> replies = array(queue.client.transaction(commands), commands.size())
                    .listIterator(commands.size() - names.size());
            names.forEach(name -> count(name, JobVerdict.of(replies.next()), result));
        }
        return plain;
    }

    /** Call it after the last batch. */
    void finish(final ActionResult result) {
        leftovers.delete(result);
    }

    /** XJOBCANCEL can't tell an exhausted job from a running one, so the first command releases those that are still exhausted. */
    private List<byte[][]> deleteExhausted(final List<MessageId> ids, final List<?> guard) {
        final List<Object> release =
                new ArrayList<>(List.of("XNACK", queue.stream, queue.group, "FAIL", "IDS", ids.size()));
        release.addAll(ids);
        release.addAll(List.of("RETRYCOUNT", 0));
        release.addAll(guard);
        final List<byte[][]> commands = new ArrayList<>();
        commands.add(words(release.toArray()));
        ids.forEach(id -> commands.add(words("XJOBCANCEL", queue.stream, JobPlace.QUEUE.at(id), "NOFIELDS")));
        return commands;
    }

    private byte[][] command(final JobPlace place, final MessageId id, final JobState state) {
        return action == JobAction.DELETE
                ? words("XJOBCANCEL", queue.stream, place.at(id), "NOFIELDS", state.text())
                : words("XJOBRETRY", queue.stream, place.at(id), state.text());
    }

    private void count(final JobName name, final JobVerdict verdict, final ActionResult result) {
        if (verdict.isChanged()) {
            result.changed++;
            if (action == JobAction.DELETE) {
                leftovers.add(name);
            }
        } else if (verdict.isRefused()) {
            result.refused++;
            result.refusal = verdict.reason();
        }
    }
}
