package io.quorumlog.codec.peer;

import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Tells another member which users are in effect here, so that both can report a difference. The Raft core never sees it, and its
 * term is zero. A member without users sends none.
 *
 * <pre>
 * 0        16       24
 * +--------+--------+
 * | header | digest |
 * +--------+--------+
 * </pre>
 */
@NullMarked
public final class UsersDigest extends PeerMessage {
    public static final int LENGTH = HEADER_LENGTH + Long.BYTES;

    public UsersDigest() {
        super(MessageKind.USERS_DIGEST, LENGTH);
    }

    public void wrapAndEncode(
            final MutableDirectBuffer destination, final int offset, final int from, final long digest) {
        encode(destination, offset, from, 0);
        longAt(HEADER_LENGTH, digest);
    }

    public long digest() {
        return longAt(HEADER_LENGTH);
    }

    @Override
    public String toString() {
        return "UsersDigest from=" + from();
    }
}
