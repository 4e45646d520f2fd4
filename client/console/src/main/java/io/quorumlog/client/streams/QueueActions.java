package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.number;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.QuorumLogException;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** What an operator does to the jobs of one group. Each method throws a {@link StreamException} if it is refused. */
public final class QueueActions {
    private static final int PAGE = 1000;

    private final QuorumLogClient client;
    private final StreamActions actions;
    private final GroupReader reader;
    private final byte[] stream;
    private final byte[] group;

    /**
     * What a purge has done.
     *
     * @param isExact false if jobs were added meanwhile, some of which it may have dropped uncounted
     * @param isPaused whether the group is still paused, because it was paused before
     */
    public record Purged(long jobs, boolean isExact, boolean isPaused) {
        public String text() {
            return "dropped " + (isExact ? "" : "at least ") + jobs + (jobs == 1 ? " job" : " jobs");
        }
    }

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
     */
    public Purged purge() {
        final boolean wasActive = setPaused(true);
        final AtomicLong dropped = new AtomicLong();
        try {
            final boolean isExact = dropWaiting(dropped);
            if (wasActive) {
                setPaused(false);
            }
            return new Purged(dropped.get(), isExact, !wasActive);
        } catch (StreamException | QuorumLogException e) {
            throw new StreamException(e.getMessage() + "; the purge is incomplete: it has "
                    + new Purged(dropped.get(), false, true).text() + ", and the group is paused until you resume it");
        }
    }

    /** Returns whether the count is exact. */
    private boolean dropWaiting(final AtomicLong dropped) {
        final GroupReader.Policy policy = reader.policy(group);
        final StreamReader messages = new StreamReader(client, stream);
        final StreamInfo info = messages.info();
        if (info == null) {
            return true;
        }
        final long ready = reader.counts(group).ready();
        // With ENTRIESREAD, the skipped jobs are not reported as lost once they are trimmed.
        actions.change("XGROUP", "SETID", stream, group, "$", "ENTRIESREAD", info.added());
        dropped.set(ready);
        final StreamInfo after = messages.info();
        dropPending(policy, dropped);
        return after != null && after.added() == info.added();
    }

    /** It counts only the retrying jobs, because the ready ones were counted before. */
    private void dropPending(final GroupReader.Policy policy, final AtomicLong dropped) {
        List<PendingJob> page = reader.pendingAfter(group, MessageId.ZERO, PAGE);
        while (!page.isEmpty()) {
            final List<PendingJob> waiting = page.stream()
                    .filter(job -> !job.isInFlight() && !policy.isExhausted(job.pending()))
                    .toList();
            if (!waiting.isEmpty()) {
                final Stream<MessageId> ids =
                        waiting.stream().map(job -> job.pending().id());
                actions.change(
                        Stream.concat(Stream.of("XACK", stream, group), ids).toArray());
                dropped.addAndGet(waiting.stream().filter(job -> !job.isReady()).count());
            }
            page = page.size() < PAGE
                    ? List.of()
                    : reader.pendingAfter(group, page.get(PAGE - 1).pending().id(), PAGE);
        }
    }
}
