package io.quorumlog.client.streams;

import static io.quorumlog.client.streams.StreamReplies.array;
import static io.quorumlog.client.streams.StreamReplies.number;
import static io.quorumlog.client.streams.StreamReplies.value;

import io.quorumlog.codec.resp.Reply;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The replies to XINFO WAITING. */
public final class Waiting {
    private Waiting() {}

    /** A stream's scheduled messages. The time of the next one is -1 if the leader has not read any. */
    public record Schedule(long messages, long nextMs, long overdueMs, long errors) {
        public static final Schedule NONE = new Schedule(0, -1, 0, 0);

        public static Schedule of(final Reply reply) {
            final List<Reply> map = array(reply, 0);
            return new Schedule(
                    number(value(map, "scheduled")),
                    value(map, "next-time") instanceof Reply.Number time ? time.value() : -1,
                    number(value(map, "overdue-ms")),
                    number(value(map, "errors")));
        }

        /** Whether its next message is later than the leader usually moves one. */
        public boolean isOverdue() {
            return overdueMs >= 1000;
        }
    }

    /**
     * A group's messages that wait for their ORDERBY key, and the keys with the most.
     *
     * @param inFlight the messages that count towards MAXPENDING
     * @param undelivered the pending messages that also count as lag
     * @param isBacklogFull whether table-bytes keeps the group from looking at further messages
     */
    public record Group(
            long inFlight, long maxPending, long messages, List<Key> keys, long undelivered, boolean isBacklogFull) {
        public static final Group NONE = new Group(0, 0, 0, List.of(), 0, false);

        /** Reads the reply with FULL. */
        public static Group of(final Reply reply) {
            final List<Reply> map = array(reply, 0);
            return new Group(
                    number(value(map, "in-flight")),
                    number(value(map, "maxpending")),
                    number(value(map, "waiting")),
                    array(value(map, "keys"), 0).stream().map(Key::of).toList(),
                    number(value(map, "undelivered")),
                    number(value(map, "backlog-full")) > 0);
        }

        public boolean isFull() {
            return maxPending > 0 && inFlight >= maxPending;
        }
    }

    /** A key, which is null if it is unknown or the messages lack the field, and the message that the others wait for. */
    @SuppressWarnings("ArrayRecordComponent") // Keys are binary, and records are never compared.
    public record Key(
            byte @Nullable [] key,
            long messages,
            MessageId id,
            byte[] consumer,
            long deliveries,
            byte @Nullable [] missingField) {
        static Key of(final Reply reply) {
            final List<Reply> map = array(reply, 0);
            return new Key(
                    value(map, "key") instanceof Reply.Bulk key ? key.bytes() : null,
                    number(value(map, "waiting")),
                    StreamReplies.id(value(map, "id")),
                    StreamReplies.bytes(value(map, "consumer")),
                    number(value(map, "deliveries")),
                    StreamReplies.optional(map, "missing-field") instanceof Reply.Bulk field ? field.bytes() : null);
        }
    }
}
