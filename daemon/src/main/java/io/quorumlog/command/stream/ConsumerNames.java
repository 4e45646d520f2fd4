package io.quorumlog.command.stream;

import io.quorumlog.request.Replies;
import io.quorumlog.stream.group.Groups;
import io.quorumlog.stream.group.PendingCursor;
import org.agrona.concurrent.UnsafeBuffer;

/** Writes the consumers' names for a list of one group's pending messages, in which neighbours mostly have the same one. */
final class ConsumerNames {
    private final Groups groups;
    private final UnsafeBuffer name = new UnsafeBuffer(0, 0);
    private long number;

    ConsumerNames(final Groups groups) {
        this.groups = groups;
    }

    void write(final long consumer, final Replies replies) {
        if (consumer != number) {
            number = consumer;
            name.wrap(
                    consumer == PendingCursor.RELEASED
                            ? new byte[0]
                            : groups.consumer().select(consumer).name());
        }
        replies.bulk(name, 0, name.capacity());
    }
}
