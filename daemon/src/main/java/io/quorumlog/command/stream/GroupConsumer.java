package io.quorumlog.command.stream;

import io.quorumlog.stream.group.Groups;
import org.agrona.concurrent.UnsafeBuffer;

/** The consumer that an XREADGROUP names, in whichever group is selected. */
final class GroupConsumer {
    /** A consumer that gets no messages is recorded as seen only this often, so that polls do not fill the log. */
    private static final long SEEN_INTERVAL_MS = 10_000;

    final UnsafeBuffer name = new UnsafeBuffer(0, 0);
    private final Groups groups;
    private boolean isCreationOptional;

    GroupConsumer(final Groups groups) {
        this.groups = groups;
    }

    /** Returns whether it exists. */
    boolean select() {
        return groups.consumer().select(name, 0, name.capacity());
    }

    /** Selects it, and returns whether it is due to be recorded as seen. */
    boolean selectForRead() {
        return !select() || groups.idleMs(groups.consumer().seenMs()) >= SEEN_INTERVAL_MS;
    }

    /**
     * For a read that must not wait for the log. If it has messages, a change of the leader could discard its reply. If it has BLOCK, it
     * would miss its timeout, and could take a message after its client has left.
     */
    void makeCreationOptional() {
        isCreationOptional = true;
    }

    /** Whether the read must wait for the log, only to create this consumer. */
    boolean awaitsCreation() {
        return !isCreationOptional && !select();
    }

    /** The number of its pending messages, up to a limit if that is positive. */
    long pending(final long limit) {
        return select() ? Math.min(groups.consumer().pending(), limit > 0 ? limit : Long.MAX_VALUE) : 0;
    }
}
