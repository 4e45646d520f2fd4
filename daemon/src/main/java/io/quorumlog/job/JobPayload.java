package io.quorumlog.job;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.server.ReplyWriter;
import io.quorumlog.stream.index.FieldCursor;
import io.quorumlog.stream.index.MessageFields;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** A copy of what an outcome can keep of a tracked job's message. */
final class JobPayload {
    static final UnsafeBuffer TYPE_FIELD = MessageFields.word("job-type");

    /** With it, no user's field can pose as the state or the result. */
    private static final byte[] PREFIX = "field:".getBytes(US_ASCII);

    private static final int MAX_TYPE_BYTES = 1024;
    private static final int MAX_FIELD_BYTES = 64 * 1024;

    private record Field(DirectBuffer name, DirectBuffer value) {}

    private final DirectBuffer key;
    private final List<Field> fields = new ArrayList<>();
    private @Nullable DirectBuffer type;
    private int fieldBytes;

    JobPayload(final DirectBuffer message) {
        final FieldCursor field = new FieldCursor(message).skip(2);
        key = copy(field.value());
        while (field.next()) {
            if (type == null && field.is(TYPE_FIELD) && field.value().capacity() <= MAX_TYPE_BYTES) {
                type = copy(field.value());
            } else if (!field.is(JobQueue.TIME_FIELD)) {
                keep(field.name(), field.value());
            }
        }
    }

    private void keep(final DirectBuffer name, final DirectBuffer value) {
        final int nameLength = PREFIX.length + name.capacity();
        fieldBytes += ReplyWriter.bulkLength(nameLength) + ReplyWriter.bulkLength(value.capacity());
        if (hasAllFields()) {
            final byte[] prefixed = Arrays.copyOf(PREFIX, nameLength);
            name.getBytes(0, prefixed, PREFIX.length, name.capacity());
            fields.add(new Field(new UnsafeBuffer(prefixed), copy(value)));
        }
    }

    private static DirectBuffer copy(final DirectBuffer word) {
        return new UnsafeBuffer(MessageFields.bytes(word));
    }

    DirectBuffer key() {
        return key;
    }

    @Nullable
    DirectBuffer type() {
        return type;
    }

    /** The size of the user's fields, as an outcome would encode them. */
    int fieldBytes() {
        return fieldBytes;
    }

    boolean hasAllFields() {
        return fieldBytes <= MAX_FIELD_BYTES;
    }

    void addFieldsTo(final JobMessage outcome) {
        fields.forEach(field -> outcome.add(field.name(), field.value()));
    }
}
