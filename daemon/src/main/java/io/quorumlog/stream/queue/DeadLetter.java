package io.quorumlog.stream.queue;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.server.ReplyWriter;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.index.StreamId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Adds a pending message of the selected group to its dead-letter stream, and acknowledges it in the same atomic batch. */
public final class DeadLetter {

    private final Streams streams;
    private final UnsafeBuffer source;
    private final UnsafeBuffer group;
    private final UnsafeBuffer target;
    private final byte @Nullable [] reason;

    public DeadLetter(final Streams streams, final byte @Nullable [] reason) {
        this.reason = reason;
        this.streams = streams;
        source = new UnsafeBuffer(streams.row().name());
        group = new UnsafeBuffer(streams.groups().row().name());
        target = new UnsafeBuffer(Objects.requireNonNull(streams.groups().deadLetterStream()));
    }

    /** Returns null if it is done. The stream and the group stay selected. */
    public MessageCopy.@Nullable Obstacle move(final StreamId id, final long index, final long deliveries) {
        final int bytes = streams.groups().writer().acknowledgeBytes(1);
        final List<Object> added = addedWords(id, deliveries);
        final MessageCopy.Obstacle obstacle = new MessageCopy(streams, target)
                .with(encoded(added), added.size())
                .add(id, index, bytes);
        streams.find(source);
        streams.groups().select(group);
        if (obstacle == null) {
            final GroupWriter writer = streams.groups().writer();
            writer.useReserved(bytes);
            writer.finish(id);
            streams.groups().row().deadLetters++;
            writer.store();
        }
        return obstacle;
    }

    /** The reason comes first, because the requeue of version 0.5 looks for the last four fields. */
    private List<Object> addedWords(final StreamId id, final long deliveries) {
        final List<Object> words = new ArrayList<>();
        if (reason != null) {
            words.addAll(List.of("dead-letter-reason", new UnsafeBuffer(reason)));
        }
        words.addAll(List.of(
                "dead-letter-stream",
                source,
                "dead-letter-id",
                id,
                "dead-letter-group",
                group,
                "dead-letter-deliveries",
                deliveries));
        return words;
    }

    private static byte[] encoded(final List<Object> words) {
        final ExpandableArrayBuffer fields = new ExpandableArrayBuffer();
        int length = 0;
        for (final Object word : words) {
            final UnsafeBuffer bytes = word instanceof UnsafeBuffer name
                    ? name
                    : new UnsafeBuffer(word.toString().getBytes(US_ASCII));
            length += ReplyWriter.bulk(fields, length, bytes, 0, bytes.capacity());
        }
        return Arrays.copyOf(fields.byteArray(), length);
    }
}
