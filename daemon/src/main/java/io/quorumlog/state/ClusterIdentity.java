package io.quorumlog.state;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.agrona.BitUtil.SIZE_OF_LONG;
import static org.agrona.BitUtil.SIZE_OF_SHORT;

import io.quorumlog.codec.peer.Handshake;
import io.quorumlog.codec.record.Level;
import io.quorumlog.raft.Membership;
import java.util.HexFormat;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The payload of the {@code CLUSTER} entry that a cluster's first leader appends: a random ID, and the member IDs in
 * ascending order.
 *
 * <pre>
 *   0               8               16      18
 *  +---------------+---------------+-------+-----------+-------
 *  | clusterIdHigh | clusterIdLow  | count | ids (2 B) | level
 *  +---------------+---------------+-------+-----------+-------
 * </pre>
 *
 * All little-endian. {@code level} is that of the cluster from its first entry on. It is left out at the first level;
 * where it is there, it is also the record's version. A {@link CompactionState} may follow.
 * Allocates, because a cluster needs it only once in its life.
 *
 * @param high upper half of the id; never 0 together with {@code low}
 */
public record ClusterIdentity(long high, long low, Membership membership, int level) {
    static final int HIGH_OFFSET = 0;
    static final int LOW_OFFSET = HIGH_OFFSET + SIZE_OF_LONG;
    static final int COUNT_OFFSET = LOW_OFFSET + SIZE_OF_LONG;
    static final int IDS_OFFSET = COUNT_OFFSET + SIZE_OF_SHORT;

    /** Bytes of the longest payload. */
    public static final int MAX_LENGTH = IDS_OFFSET + (Handshake.MAX_MEMBERS + 1) * SIZE_OF_SHORT + 1;

    /** The identity of a cluster of the first level. */
    public ClusterIdentity(final long high, final long low, final Membership membership) {
        this(high, low, membership, Level.FIRST);
    }

    public ClusterIdentity {
        if ((high | low) == 0) {
            throw new IllegalArgumentException("the cluster ID must not be 0");
        }
    }

    /**
     * Writes the payload, and returns its length, which is at most {@link #MAX_LENGTH}.
     */
    public int encode(final MutableDirectBuffer target, final int offset) {
        target.putLong(offset + HIGH_OFFSET, high, LITTLE_ENDIAN);
        target.putLong(offset + LOW_OFFSET, low, LITTLE_ENDIAN);
        target.putShort(offset + COUNT_OFFSET, (short) membership.size(), LITTLE_ENDIAN);
        final int length = IDS_OFFSET + encodeMembers(membership, target, offset + IDS_OFFSET);
        if (level == Level.FIRST) {
            return length;
        }
        target.putShort(offset + length, (short) level, LITTLE_ENDIAN);
        return length + SIZE_OF_SHORT;
    }

    /** The version of a record with this payload. */
    public static byte recordVersion(final DirectBuffer payload, final int offset, final int length) {
        final int count = Short.toUnsignedInt(payload.getShort(offset + COUNT_OFFSET, LITTLE_ENDIAN));
        final int end = IDS_OFFSET + count * SIZE_OF_SHORT;
        return length == end ? 1 : FeatureLevel.recordVersion(payload, offset + end);
    }

    /** Decodes a payload. Returns null if it is invalid. */
    public static @Nullable ClusterIdentity decode(final DirectBuffer source, final int offset, final int length) {
        if (length < IDS_OFFSET) {
            return null;
        }
        final long high = source.getLong(offset + HIGH_OFFSET, LITTLE_ENDIAN);
        final long low = source.getLong(offset + LOW_OFFSET, LITTLE_ENDIAN);
        final int count = Short.toUnsignedInt(source.getShort(offset + COUNT_OFFSET, LITTLE_ENDIAN));
        final int end = IDS_OFFSET + count * SIZE_OF_SHORT;
        if ((high | low) == 0
                || (length != end && length != end + SIZE_OF_SHORT && length != end + SIZE_OF_SHORT + 1)) {
            return null;
        }
        final int level =
                length == end ? Level.FIRST : Short.toUnsignedInt(source.getShort(offset + end, LITTLE_ENDIAN));
        return (length > end && level == Level.FIRST) || (length > end + SIZE_OF_SHORT && level < Level.VERSION_0_4)
                ? null
                : new ClusterIdentity(high, low, decodeMembers(source, offset + IDS_OFFSET, count), level);
    }

    /** Writes member IDs of two bytes each, and returns the number of bytes. */
    public static int encodeMembers(final Membership members, final MutableDirectBuffer target, final int offset) {
        for (int slot = 0; slot < members.size(); slot++) {
            target.putShort(offset + slot * SIZE_OF_SHORT, (short) members.id(slot), LITTLE_ENDIAN);
        }
        return members.size() * SIZE_OF_SHORT;
    }

    /** Reads member IDs of two bytes each. */
    public static Membership decodeMembers(final DirectBuffer source, final int offset, final int count) {
        final int[] memberIds = new int[count];
        for (int i = 0; i < count; i++) {
            memberIds[i] = Short.toUnsignedInt(source.getShort(offset + i * SIZE_OF_SHORT, LITTLE_ENDIAN));
        }
        return Membership.of(memberIds);
    }

    @Override
    public String toString() {
        return "cluster " + idText(high, low) + " of members " + membership;
    }

    /** An id as 32 hexadecimal digits, which is how the node always prints it. */
    public static String idText(final long high, final long low) {
        return HexFormat.of().toHexDigits(high) + HexFormat.of().toHexDigits(low);
    }
}
