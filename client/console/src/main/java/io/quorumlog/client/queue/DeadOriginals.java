package io.quorumlog.client.queue;

import io.quorumlog.client.streams.MessageId;
import java.util.TreeSet;
import java.util.function.Consumer;

/**
 * Tells which messages of a queue have a dead letter, since those look like ended jobs. It holds a limited range of their IDs, and reads the
 * dead letters again for the next range.
 */
final class DeadOriginals {
    private final int capacity;
    private final Consumer<Consumer<MessageId>> source;
    private final TreeSet<MessageId> range = new TreeSet<>();
    private boolean hasLowerIds = true;

    /** The source visits the original IDs of the dead letters, in any order. */
    DeadOriginals(final int capacity, final Consumer<Consumer<MessageId>> source) {
        this.capacity = capacity;
        this.source = source;
    }

    /** The IDs must fall from call to call. */
    boolean contains(final MessageId id) {
        if (hasLowerIds && range.floor(id) == null) {
            loadUpTo(id);
        }
        return range.contains(id);
    }

    private void loadUpTo(final MessageId highest) {
        range.clear();
        hasLowerIds = false;
        source.accept(id -> {
            if (!id.isAfter(highest)) {
                range.add(id);
            }
            if (range.size() > capacity) {
                range.pollFirst();
                hasLowerIds = true;
            }
        });
    }
}
