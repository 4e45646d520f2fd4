package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.number;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import java.util.List;
import java.util.stream.Stream;

/** What an operator does to the jobs of one group. Each method throws a {@link StreamException} if it is refused. */
public final class QueueActions {
    private static final int PAGE = 1000;

    private final QuorumLogClient client;
    private final StreamActions actions;
    private final GroupReader reader;
    private final byte[] stream;
    private final byte[] group;

    public QueueActions(final QuorumLogClient client, final byte[] stream, final byte[] group) {
        this.client = client;
        this.stream = stream;
        this.group = group;
        actions = new StreamActions(client);
        reader = new GroupReader(client, stream);
    }

    /** Returns false if the group was in that state already. */
    public boolean setPaused(final boolean isPaused) {
        return number(actions.change("XGROUP", isPaused ? "PAUSE" : "RESUME", stream, group)) == 1;
    }

    /**
     * Drops the jobs that wait for an attempt. It removes no message, which another group may need. The group is paused meanwhile, or
     * a worker could receive a job just before it is dropped, and its key would be free too early.
     *
     * @return whether the group is still paused, because it was paused before
     */
    public boolean purge() {
        final boolean wasActive = setPaused(true);
        try {
            dropWaiting();
            if (wasActive) {
                setPaused(false);
            }
        } catch (StreamException | QuorumLogException e) {
            throw new StreamException(
                    e.getMessage() + "; the purge is incomplete, and the group is paused until you resume it");
        }
        return !wasActive;
    }

    private void dropWaiting() {
        final GroupReader.Policy policy = reader.policy(group);
        final StreamInfo info = new StreamReader(client, stream).info();
        if (info == null) {
            return;
        }
        // With ENTRIESREAD, the skipped jobs are not reported as lost once they are trimmed.
        actions.change("XGROUP", "SETID", stream, group, "$", "ENTRIESREAD", info.added());
        List<PendingJob> page = reader.pendingAfter(group, MessageId.ZERO, PAGE);
        while (!page.isEmpty()) {
            final List<MessageId> ids = page.stream()
                    .filter(job -> !job.isInFlight())
                    .map(PendingJob::pending)
                    .filter(job -> !policy.isExhausted(job))
                    .map(GroupReader.Pending::id)
                    .toList();
            if (!ids.isEmpty()) {
                actions.change(Stream.concat(Stream.of("XACK", stream, group), ids.stream())
                        .toArray());
            }
            page = page.size() < PAGE
                    ? List.of()
                    : reader.pendingAfter(group, page.get(PAGE - 1).pending().id(), PAGE);
        }
    }
}
