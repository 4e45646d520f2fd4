package io.quorumlog.job;

import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Steps through the messages of one of a queue's streams that may be jobs in the wanted states. */
final class JobCursor {
    private final JobQueue queue;
    private final Streams streams;
    private final JobStream stream;
    private final Set<JobState> wanted;
    private final boolean isReversed;
    private final boolean isWanted;
    private StreamId last;

    /** The last ID is 0-0 at the start, in both directions. */
    JobCursor(
            final JobQueue queue,
            final JobStream stream,
            final StreamId last,
            final Set<JobState> wanted,
            final boolean isReversed) {
        this.queue = queue;
        this.stream = stream;
        this.last = last;
        this.wanted = wanted;
        this.isReversed = isReversed;
        streams = queue.streams;
        isWanted = wanted.stream().anyMatch(state -> state.stream() == stream);
    }

    StreamId last() {
        return last;
    }

    /** The next candidate; null at the end. */
    @Nullable
    StreamId peek() {
        if (!isWanted || !queue.select(stream)) {
            return null;
        }
        if (stream == JobStream.QUEUE) {
            return isReversed ? previousInQueue() : nextInQueue();
        }
        return isReversed ? at(rankOfLast() - 1) : at(streams.tree().rankAfter(last));
    }

    /** Reads the candidate that was just found. Returns null unless it is a job in a wanted state. */
    @Nullable
    Job examine(final StreamId id) {
        final boolean mayBeWanted = stream != JobStream.QUEUE
                || wanted.contains(queue.queued(id, null).state());
        final Job job = mayBeWanted ? read(id) : Job.UNKNOWN;
        return wanted.contains(job.state()) ? job : null;
    }

    void pass(final StreamId id) {
        last = id;
    }

    private Job read(final StreamId id) {
        try {
            return queue.read(stream, id);
        } catch (ReadPending e) {
            final StreamTree tree = streams.tree();
            final long rank = tree.rankFrom(id);
            final long left = isReversed ? rank - tree.first() : tree.end() - rank - 1;
            final int direction = isReversed ? -1 : 1;
            tree.lookAhead(rank + direction, direction, left, DiskReads.LOOK_AHEAD);
            throw e;
        }
    }

    /** Merges the pending messages with the unread ones, and so skips all that are acknowledged. */
    private @Nullable StreamId nextInQueue() {
        final StreamId delivered = streams.groups().row().lastId();
        final StreamId unread =
                wanted.contains(JobState.READY) ? at(streams.tree().rankAfter(StreamId.max(last, delivered))) : null;
        final StreamId pending = pendingAfter(last);
        return pending != null && (unread == null || pending.compare(unread) < 0) ? pending : unread;
    }

    /** Pending messages can't be searched backward, so it visits all messages down to the first of them. */
    private @Nullable StreamId previousInQueue() {
        final StreamId delivered = streams.groups().row().lastId();
        final boolean skipsUnread =
                last.isZero() && !wanted.contains(JobState.READY) && pendingAfter(delivered) == null;
        final long end = skipsUnread ? streams.tree().rankAfter(delivered) : rankOfLast();
        final StreamId id = at(end - 1);
        if (id == null || id.compare(delivered) > 0) {
            return id;
        }
        final StreamId firstPending = pendingAfter(new StreamId());
        return firstPending != null && firstPending.compare(id) <= 0 ? id : null;
    }

    private long rankOfLast() {
        return last.isZero() ? streams.tree().end() : streams.tree().rankFrom(last);
    }

    private @Nullable StreamId pendingAfter(final StreamId id) {
        final PendingCursor pending = streams.groups().pending();
        final StreamId from = id.copy();
        final boolean exists =
                from.increment() && pending.seek(from, PendingCursor.ANY_CONSUMER, PendingCursor.ANY_TIME);
        return exists ? pending.id().copy() : null;
    }

    private @Nullable StreamId at(final long rank) {
        final StreamTree tree = streams.tree();
        if (rank < tree.first() || rank >= tree.end()) {
            return null;
        }
        tree.find(rank);
        return tree.id().copy();
    }
}
