package io.quorumlog.stream.queue;

import io.quorumlog.log.format.ReadPending;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.GroupRow;
import io.quorumlog.stream.group.PendingCursor;
import io.quorumlog.stream.index.IdList;
import io.quorumlog.stream.index.StreamId;

/**
 * Drops the oldest pending IDs of an on-dead group if their letters are deleted. A read drops them too, but only when they are due and
 * a worker runs. Until then, their age would raise an alert.
 */
final class DeletedLetters {
    private static final int IDS_PER_STEP = 256;

    private final Streams streams;
    private final StreamId start = new StreamId();

    DeletedLetters(final Streams streams) {
        this.streams = streams;
    }

    /** Takes a step in the selected group, and returns whether it has changed that. The caller ends the batch. */
    boolean drop() {
        final GroupRow group = streams.groups().row();
        final PendingCursor pending = streams.groups().pending();
        // Under MAXPENDING, a deleted message that a worker has keeps its place until XACK or its timeout.
        final long owner = group.policy().isLimited() ? PendingCursor.RELEASED : PendingCursor.ANY_CONSUMER;
        if (!pending.seek(start, owner, PendingCursor.ANY_TIME) || !isDeleted(pending.id())) {
            return false;
        }
        final IdList deleted = new IdList();
        try {
            do {
                deleted.add(pending.id());
            } while (deleted.size() < IDS_PER_STEP
                    && streams.work().mayRead()
                    && pending.next()
                    && isDeleted(pending.id()));
        } catch (ReadPending ignored) {
            // Starting over might never end with a small cache, so the next step takes the rest.
        }
        return streams.operations().dropRemoved(deleted.cursor()) > 0;
    }

    private boolean isDeleted(final StreamId id) {
        return !streams.tree().contains(id);
    }
}
