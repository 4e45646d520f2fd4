package io.quorumlog.codec.peer;

import io.quorumlog.codec.ProtocolException;
import io.quorumlog.codec.record.MembersEntry;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * The newest committed membership that the sender knows. It tells a member that is behind whom to connect to. The Raft
 * core never sees it, and its term is zero.
 *
 * <pre>
 *   0        16              24
 *  +--------+---------------+----------------
 *  | header |     index     | MembersEntry …
 *  +--------+---------------+----------------
 * </pre>
 */
@NullMarked
public final class MembersMessage extends PeerMessage {
    private static final int INDEX_OFFSET = HEADER_LENGTH;
    /** Bytes before the entry's payload. */
    public static final int LENGTH = INDEX_OFFSET + Long.BYTES;

    public MembersMessage() {
        super(MessageKind.MEMBERS, LENGTH);
    }

    /** Writes a whole frame. */
    public MembersMessage wrapAndEncode(
            final MutableDirectBuffer destination,
            final int offset,
            final int from,
            final long index,
            final byte[] payload) {
        encode(destination, offset, from, 0);
        longAt(INDEX_OFFSET, index);
        destination.putBytes(offset + LENGTH, payload);
        frameLength(LENGTH + payload.length);
        return this;
    }

    public long index() {
        return longAt(INDEX_OFFSET);
    }

    /** Decodes the entry, or throws a {@link ProtocolException}. */
    public MembersEntry entry() {
        final MembersEntry entry = MembersEntry.decode(buffer(), offset() + LENGTH, frameLength() - LENGTH);
        if (entry == null || index() < 2) {
            throw new ProtocolException("invalid membership in " + this);
        }
        return entry;
    }

    @Override
    public String toString() {
        return "Members index=" + index();
    }
}
