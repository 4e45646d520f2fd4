package io.quorumlog.stream;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.server.ReplyWriter;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.index.MessageCursor;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamTree;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Adds a pending message of the selected group to its dead-letter stream, and acknowledges it in the same atomic batch. */
public final class DeadLetter {
    /** Why a message stays pending. */
    public enum Obstacle {
        NOT_ACCEPTED("the log takes no entries now"),
        TOO_BIG("with the added fields, it exceeds max-entry-bytes"),
        TABLE_FULL("table-bytes is used up"),
        NO_ID("the dead-letter stream has used its last ID");

        final String text;

        Obstacle(final String text) {
            this.text = text;
        }
    }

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

    /** The log index of a message of the selected stream; 0 if it was deleted. */
    public static long indexOf(final StreamId id, final Streams streams) {
        final StreamTree tree = streams.tree();
        return tree.canFind(id) ? tree.find(tree.rankFrom(id)) : 0;
    }

    /** Whether dead letters of one stream can reach another, or it is the same. Changes the selection. */
    public static boolean leadsTo(final byte[] from, final byte[] to, final Streams streams) {
        final Set<UnsafeBuffer> seen = new HashSet<>();
        final ArrayDeque<UnsafeBuffer> unvisited = new ArrayDeque<>(List.of(new UnsafeBuffer(from)));
        while (!unvisited.isEmpty()) {
            final UnsafeBuffer name = unvisited.remove();
            for (boolean has = seen.add(name)
                            && streams.find(name)
                            && streams.groups().first();
                    has;
                    has = streams.groups().next()) {
                final byte[] next = streams.groups().deadLetterStream();
                if (next != null) {
                    unvisited.add(new UnsafeBuffer(next));
                }
            }
        }
        return seen.contains(new UnsafeBuffer(to));
    }

    /** Returns null if it is done. The stream and the group stay selected. */
    public @Nullable Obstacle move(final StreamId id, final long index, final long deliveries) {
        final Obstacle obstacle = add(id, index, addedFields(id, deliveries));
        streams.find(source);
        streams.groups().select(group);
        if (obstacle == null) {
            final GroupWriter writer = streams.groups().writer();
            writer.useReserved(GroupWriter.acknowledgeBytes(1));
            writer.acknowledge(id);
            streams.groups().row().deadLetters++;
            writer.store();
        }
        return obstacle;
    }

    private @Nullable Obstacle add(final StreamId id, final long index, final byte[] added) {
        if (!streams.hasRoom(!streams.select(target, 0, target.capacity()))) {
            return Obstacle.TABLE_FULL;
        }
        final StreamId newId = new StreamId().set(streams.nowMs(), 0);
        if (newId.compare(streams.row().lastId()) <= 0
                && !newId.set(streams.row().lastId()).increment()) {
            return Obstacle.NO_ID;
        }
        final LogRecord message = streams.reader().message(index, true);
        final MessageCursor fields = streams.reader().cursor();
        fields.find(message, id.ms(), id.sequence());
        int words = 0;
        for (int at = fields.from() + 1; message.buffer().getByte(at) != '\r'; at++) {
            words = 10 * words + message.buffer().getByte(at) - '0';
        }
        final StreamWriter writer = streams.writer();
        final int from = fields.from() + ReplyWriter.headerLength(words);
        final int to = writer.fieldsOffset() + ReplyWriter.headerLength(words + ADDED_WORDS);
        final int length = to + fields.to() - from + added.length;
        if (length > writer.maxMessageBytes()) {
            return Obstacle.TOO_BIG;
        }
        writer.chooseBuffer(length);
        writer.message().putBytes(length - added.length, added);
        writer.message().putBytes(to, message.buffer(), from, fields.to() - from);
        ReplyWriter.arrayHeader(writer.message(), writer.fieldsOffset(), words + ADDED_WORDS);
        if (!writer.reserveAdd(length, GroupWriter.acknowledgeBytes(1))) {
            return Obstacle.NOT_ACCEPTED;
        }
        writer.add(newId, length);
        writer.store();
        return null;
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
