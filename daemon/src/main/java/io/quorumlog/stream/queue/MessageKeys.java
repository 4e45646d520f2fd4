package io.quorumlog.stream.queue;

import io.quorumlog.stream.Streams;
import io.quorumlog.stream.group.KeyQueues;
import io.quorumlog.stream.index.MessageFields;
import io.quorumlog.stream.index.StreamId;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Reads the ORDERBY field of messages, for the selected group. */
public final class MessageKeys {
    private static final int MAX_SHOWN_BYTES = 256;

    private final Streams streams;
    private final UnsafeBuffer field;
    private long bytesRead;

    public MessageKeys(final Streams streams) {
        this.streams = streams;
        field = new UnsafeBuffer(Objects.requireNonNull(streams.groups().orderField()));
    }

    /** Of the message at a log index. A message that has left the stream has index 0, and gets a queue of its own. */
    long hash(final long index, final StreamId id) {
        return index == 0 ? id.ms() * 0x9E37_79B9_7F4A_7C15L + id.sequence() : KeyQueues.hash(value(index, id));
    }

    private @Nullable DirectBuffer value(final long index, final StreamId id) {
        final DirectBuffer fields = streams.reader().fields(index, id);
        bytesRead += fields.capacity();
        return MessageFields.value(fields, field);
    }

    long bytesRead() {
        return bytesRead;
    }

    /** The start of a queue's key; null if its messages lack the field, or the first one has left the stream. */
    public byte @Nullable [] shown(final KeyQueues.Queue queue) {
        final long index = streams.tree().indexOf(queue.first());
        final DirectBuffer value = index == 0 ? null : value(index, queue.first());
        if (value == null) {
            return null;
        }
        final byte[] start = new byte[Math.min(MAX_SHOWN_BYTES, value.capacity())];
        value.getBytes(0, start);
        return start;
    }
}
