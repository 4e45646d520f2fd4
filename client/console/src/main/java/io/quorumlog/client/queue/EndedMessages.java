package io.quorumlog.client.queue;

import io.quorumlog.client.streams.JobName;
import io.quorumlog.client.streams.MessageId;
import io.quorumlog.client.streams.StreamActions;
import io.quorumlog.client.streams.StreamReader;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.UUID;

/**
 * Deletes the messages that deleted tracked jobs have left in the queue's stream. A job leaves one whenever it finishes or dies, and that
 * keeps its payload until a trim reaches it.
 */
final class EndedMessages {

    private static final int BATCH_IDS = 100;

    private final QueueReader queue;

    /** Digests of their IDs, because keys can be long. */
    private final Set<UUID> jobs = new HashSet<>();

    private final List<MessageId> batch = new ArrayList<>();

    EndedMessages(final QueueReader queue) {
        this.queue = queue;
    }

    void add(final JobName name) {
        jobs.add(UUID.nameUUIDFromBytes(name.id()));
    }

    void delete(final ActionResult result) {
        if (jobs.isEmpty()) {
            return;
        }
        final String last = queue.lastDeliveredId().toString();
        new StreamReader(queue.client, queue.stream).forward("-", last, Long.MAX_VALUE, message -> {
            final JobName name = JobName.of(message.fields());
            if (name != null && jobs.contains(UUID.nameUUIDFromBytes(name.id()))) {
                batch.add(message.id());
            }
            if (batch.size() == BATCH_IDS) {
                deleteBatch(result);
            }
        });
        deleteBatch(result);
    }

    private void deleteBatch(final ActionResult result) {
        if (queue.allGroups().size() > 1) {
            // Another group may need even an acknowledged message, to requeue its dead letter.
            result.sharedMessages += batch.size();
        } else if (!batch.isEmpty()) {
            // ACKED spares a pending copy, which is a plain job of its own.
            final List<Object> command = new ArrayList<>(List.of("XDELEX", queue.stream, "ACKED", "IDS", batch.size()));
            command.addAll(batch);
            new StreamActions(queue.client).change(command.toArray());
        }
        batch.clear();
    }
}
