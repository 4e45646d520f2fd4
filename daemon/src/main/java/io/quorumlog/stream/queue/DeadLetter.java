package io.quorumlog.stream.queue;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.server.ReplyWriter;
import io.quorumlog.stream.JobPlace;
import io.quorumlog.stream.JobSettings;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.failure.NewFailures;
import io.quorumlog.stream.group.GroupWriter;
import io.quorumlog.stream.index.FieldCursor;
import io.quorumlog.stream.index.MessageFields;
import io.quorumlog.stream.index.StreamId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Adds a pending message of the selected group to its dead-letter stream, and acknowledges it in the same atomic batch. */
public final class DeadLetter {

    public static final UnsafeBuffer REASON_FIELD = MessageFields.word("dead-letter-reason");
    private static final UnsafeBuffer STREAM_FIELD = MessageFields.word("dead-letter-stream");
    private static final UnsafeBuffer ID_FIELD = MessageFields.word("dead-letter-id");
    private static final UnsafeBuffer GROUP_FIELD = MessageFields.word("dead-letter-group");
    private static final UnsafeBuffer DELIVERIES_FIELD = MessageFields.word("dead-letter-deliveries");

    /** Every letter ends with those fields, of which only the reason is optional. */
    private static final int ORIGIN_FIELDS = 4;

    private final Streams streams;
    private final UnsafeBuffer source;
    private final UnsafeBuffer group;
    private final UnsafeBuffer target;
    private final byte @Nullable [] reason;
    private final @Nullable NewFailures failures;

    /** If the last attempt is given, the move records it, and its reason also goes into the letter. */
    public DeadLetter(final Streams streams, final @Nullable NewFailures failures) {
        this.failures = failures;
        reason = failures == null ? null : failures.reason();
        this.streams = streams;
        source = new UnsafeBuffer(streams.row().name());
        group = new UnsafeBuffer(streams.groups().row().name());
        target = new UnsafeBuffer(Objects.requireNonNull(streams.groups().deadLetterStream()));
    }

    /** Returns null if it is done. */
    public MessageCopy.@Nullable Obstacle move(final StreamId id, final long index, final long deliveries) {
        final int bytes = streams.groups().writer().acknowledgeBytes(1);
        final int recordBytes = failures == null ? 0 : failures.bytes(1);
        final List<Object> added = addedWords(id, deliveries);
        final MessageCopy.Obstacle obstacle = new MessageCopy(streams, target)
                .movingJobTo(tracksJobs() ? JobPlace.DEAD : null)
                .with(encoded(added), added.size())
                .add(id, index, bytes + recordBytes);
        if (obstacle == null) {
            final GroupWriter writer = streams.groups().writer();
            writer.useReserved(bytes);
            writer.finish(id);
            streams.groups().row().deadLetters++;
            writer.store();
            if (failures != null) {
                failures.write(recordBytes);
            }
        }
        return obstacle;
    }

    /** Only the group in JOBS decides a tracked job's state. */
    private boolean tracksJobs() {
        final JobSettings jobs = streams.jobSettings().get();
        return jobs != null && jobs.group().equals(group);
    }

    /** Whether a message is a dead letter of this stream and group. */
    public static boolean isFrom(final DirectBuffer stream, final DirectBuffer group, final DirectBuffer fields) {
        final int before = MessageFields.words(fields) / 2 - ORIGIN_FIELDS;
        final FieldCursor field = new FieldCursor(fields).skip(before);
        return before > 0
                && field.nextIs(STREAM_FIELD)
                && field.value().compareTo(stream) == 0
                && field.nextIs(ID_FIELD)
                && field.nextIs(GROUP_FIELD)
                && field.value().compareTo(group) == 0
                && field.nextIs(DELIVERIES_FIELD);
    }

    /** The value of a letter's field for its original's ID; null if it has none. */
    public static @Nullable DirectBuffer originalId(final DirectBuffer fields) {
        return originValue(fields, ID_FIELD);
    }

    /** The same for its delivery count. */
    public static @Nullable DirectBuffer deliveries(final DirectBuffer fields) {
        return originValue(fields, DELIVERIES_FIELD);
    }

    /** The original may have a field with the same name. */
    private static @Nullable DirectBuffer originValue(final DirectBuffer fields, final DirectBuffer name) {
        final FieldCursor field = new FieldCursor(fields).skip(MessageFields.words(fields) / 2 - ORIGIN_FIELDS);
        while (field.next()) {
            if (field.is(name)) {
                return field.value();
            }
        }
        return null;
    }

    /** How many fields at the end of a dead letter its original did not have. */
    public static int addedFields(final DirectBuffer fields) {
        final int before = MessageFields.words(fields) / 2 - ORIGIN_FIELDS;
        final boolean hasReason =
                before > 1 && new FieldCursor(fields).skip(before).is(REASON_FIELD);
        return before <= 0 ? 0 : ORIGIN_FIELDS + (hasReason ? 1 : 0);
    }

    /** The reason comes first, because the requeue of version 0.5 looks for the last four fields. */
    private List<Object> addedWords(final StreamId id, final long deliveries) {
        final List<Object> words = new ArrayList<>();
        if (reason != null) {
            words.addAll(List.of(REASON_FIELD, new UnsafeBuffer(reason)));
        }
        words.addAll(List.of(STREAM_FIELD, source, ID_FIELD, id, GROUP_FIELD, group, DELIVERIES_FIELD, deliveries));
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
