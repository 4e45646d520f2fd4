package io.quorumlog.stream.index;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.raft.Invariant;
import org.agrona.MutableDirectBuffer;

/**
 * Finds the messages in an entry. A {@link RecordKind#PACK} has several, in the order of their IDs, and its header has the first
 * ID. Each is three {@link Varints} and its fields: the milliseconds after the header's, the sequence number, and the length.
 */
public final class MessageCursor {
    /** An upper bound on what a pack has before a message's fields. */
    public static final int MAX_PREFIX_BYTES = 3 * Varints.MAX_LENGTH;

    private final Varints input = new Varints();
    private final StreamId id = new StreamId();
    private int from;
    private int to;

    // The entry that the position is in.
    private long index;
    private long term;

    /** Writes the message into a pack whose first ID has these milliseconds, and returns the offset after it. */
    public int copyTo(final LogRecord entry, final MutableDirectBuffer pack, final int offset, final long firstMs) {
        int at = Varints.put(pack, offset, id.ms() - firstMs);
        at = Varints.put(pack, at, id.sequence());
        at = Varints.put(pack, at, length());
        pack.putBytes(at, entry.buffer(), from, length());
        return at + length();
    }

    /** Moves to the first message of an entry. */
    public void first(final LogRecord entry) {
        index = entry.index();
        term = entry.term();
        from = MessageEntry.fieldsOffset(entry);
        if (entry.kind() == RecordKind.PACK) {
            readAt(from, entry);
        } else {
            id.set(MessageEntry.ms(entry), MessageEntry.sequence(entry));
            to = entry.length();
        }
    }

    /** Moves to the next message of the same entry. Returns false if there is none. */
    public boolean next(final LogRecord entry) {
        if (to == entry.length()) {
            return false;
        }
        readAt(to, entry);
        return true;
    }

    private void readAt(final int offset, final LogRecord pack) {
        input.wrap(pack.buffer(), offset, pack.length() - offset);
        id.set(MessageEntry.ms(pack) + input.next(), input.next());
        final long length = input.next();
        from = input.position();
        Invariant.check(
                length > 0 && length <= pack.length() - from, "a pack is malformed (index, offset)", index, offset);
        to = from + (int) length;
    }

    /** Moves to the message that a pointer names. It continues from the last one if it can. */
    public void find(final LogRecord entry, final long ms, final long sequence) {
        if (entry.kind() != RecordKind.PACK
                || entry.index() != index
                || entry.term() != term
                || id.compare(ms, sequence) > 0) {
            first(entry);
        }
        while (id.compare(ms, sequence) != 0) {
            Invariant.check(next(entry), "a stream points to another message (index, ms)", index, ms);
        }
    }

    /** Callers must not modify it. */
    public StreamId id() {
        return id;
    }

    /** Where the message's fields start in the record. */
    public int from() {
        return from;
    }

    /** Where they end. */
    public int to() {
        return to;
    }

    public int length() {
        return to - from;
    }
}
