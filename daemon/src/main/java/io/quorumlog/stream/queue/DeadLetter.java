package io.quorumlog.stream.queue;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.server.ReplyWriter;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.index.StreamId;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Adds a pending message of the selected group to its dead-letter stream, and acknowledges it in the same atomic batch. */
public final class DeadLetter {
    private static final int ADDED_WORDS = 8;

    private final Streams streams;
    private final UnsafeBuffer source;
    private final UnsafeBuffer group;
    private final UnsafeBuffer target;

    public DeadLetter(final Streams streams) {
        this.streams = streams;
        source = new UnsafeBuffer(streams.row().name());
        group = new UnsafeBuffer(streams.groups().row().name());
        target = new UnsafeBuffer(Objects.requireNonNull(streams.groups().deadLetterStream()));
    }

    /** Returns null if it is done. The stream and the group stay selected. */
    public MessageCopy.@Nullable Obstacle move(final StreamId id, final long index, final long deliveries) {
        final int bytes = streams.groups().writer().acknowledgeBytes(1);
        final MessageCopy.Obstacle obstacle = new MessageCopy(streams, target)
                .with(addedFields(id, deliveries), ADDED_WORDS)
                .add(id, index, bytes);
        streams.find(source);
        streams.groups().select(group);
        if (obstacle == null) {
            final GroupWriter writer = streams.groups().writer();
            writer.useReserved(bytes);
            writer.acknowledge(id);
            streams.groups().row().deadLetters++;
            writer.store();
        }
        return obstacle;
    }

    private byte[] addedFields(final StreamId id, final long deliveries) {
        final ExpandableArrayBuffer fields = new ExpandableArrayBuffer();
        int length = 0;
        for (final Object word : List.of(
                "dead-letter-stream",
                source,
                "dead-letter-id",
                id,
                "dead-letter-group",
                group,
                "dead-letter-deliveries",
                deliveries)) {
            final UnsafeBuffer bytes = word instanceof UnsafeBuffer name
                    ? name
                    : new UnsafeBuffer(word.toString().getBytes(US_ASCII));
            length += ReplyWriter.bulk(fields, length, bytes, 0, bytes.capacity());
        }
        return Arrays.copyOf(fields.byteArray(), length);
    }
}
