package io.quorumlog.codec.peer;

import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * A follower's request for the leader's commit index, or the reply (thesis 6.4). The Raft core never sees it, and its
 * term is zero.
 *
 * <pre>
 *   0        16              24              32
 *  +--------+---------------+---------------+
 *  | header |      id       |     index     |
 *  +--------+---------------+---------------+
 * </pre>
 *
 * The reply repeats the request's {@code id}. {@code index} is zero in a request.
 */
@NullMarked
public final class ReadIndexMessage extends PeerMessage {
    private static final int ID_OFFSET = HEADER_LENGTH;
    private static final int INDEX_OFFSET = ID_OFFSET + Long.BYTES;
    public static final int LENGTH = INDEX_OFFSET + Long.BYTES;

    public ReadIndexMessage() {
        super(MessageKind.READ_INDEX, LENGTH);
    }

    /** Writes a whole frame. */
    public ReadIndexMessage wrapAndEncode(
            final MutableDirectBuffer destination, final int offset, final int from, final long id, final long index) {
        encode(destination, offset, from, 0);
        longAt(ID_OFFSET, id);
        longAt(INDEX_OFFSET, index);
        return this;
    }

    public long id() {
        return longAt(ID_OFFSET);
    }

    public long index() {
        return longAt(INDEX_OFFSET);
    }

    public boolean isRequest() {
        return index() == 0;
    }

    @Override
    public String toString() {
        return "ReadIndex id=" + id() + (isRequest() ? "" : " index=" + index());
    }
}
