package io.quorumlog.stream.cleaner;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.stream.index.MessageCursor;
import io.quorumlog.stream.index.Pointers;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.Proposer;
import org.agrona.ExpandableArrayBuffer;

/** Collects messages of the selected stream that one list points to, and appends them as a {@link RecordKind#PACK}. */
final class PackWriter {
    /** Reading one message of a pack verifies all of them, so larger fields stay in an entry of their own. */
    static final int MAX_FIELDS_BYTES = 1024;

    private final Proposer proposer;
    private final StreamRow stream;
    private final ExpandableArrayBuffer payload = new ExpandableArrayBuffer();
    private int length;
    private long firstMs;

    /** A bit for each slot of the list whose message it has. */
    private int slots;

    PackWriter(final Proposer proposer, final StreamRow stream) {
        this.proposer = proposer;
        this.stream = stream;
    }

    /** The length of a record that has one message with the largest fields for a pack. */
    int maxMessageLength() {
        return LogRecord.HEADER_LENGTH + headerLength() + MAX_FIELDS_BYTES;
    }

    private int headerLength() {
        return MessageEntry.NAME_OFFSET + stream.nameLength();
    }

    /** An upper bound on what a message adds to the log. */
    int bytesFor(final MessageCursor message) {
        return (slots == 0 ? LogRecord.HEADER_LENGTH + headerLength() : 0)
                + MessageCursor.MAX_PREFIX_BYTES
                + message.length();
    }

    /** Adds the message at the cursor. Slots must rise. */
    void add(final LogRecord entry, final MessageCursor message, final int slot) {
        if (slots == 0) {
            firstMs = message.id().ms();
            MessageEntry.encodeHeader(payload, firstMs, message.id().sequence(), stream.nameLength());
            payload.putBytes(MessageEntry.NAME_OFFSET, stream.buffer, StreamRow.NAME_OFFSET, stream.nameLength());
            length = headerLength();
        }
        length = message.copyTo(entry, payload, length, firstMs);
        slots |= 1 << slot;
    }

    int messages() {
        return Integer.bitCount(slots);
    }

    int payloadLength() {
        return length;
    }

    void clear() {
        slots = 0;
    }

    /** Appends the pack to the reserved batch, unless it is empty, and points the list to it. */
    void append(final Pointers list) {
        if (slots != 0) {
            final long index = proposer.appendReferenced(RecordKind.PACK, payload, length);
            for (; slots != 0; slots &= slots - 1) {
                list.repoint(Integer.numberOfTrailingZeros(slots), index, index);
            }
        }
    }
}
