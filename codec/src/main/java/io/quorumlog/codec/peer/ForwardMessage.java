package io.quorumlog.codec.peer;

import io.quorumlog.codec.record.Segment;
import io.quorumlog.codec.record.SegmentWriter;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * A frame of the channel through which a member, the <em>origin</em>, forwards requests to the leader. The Raft core never
 * sees it. Its term is that of the channel.
 *
 * <pre>
 * 0        16        24       32       40     42
 * +--------+---------+--------+--------+------+----------
 * | header | channel | number | commit | type | segments
 * +--------+---------+--------+--------+------+----------
 * </pre>
 *
 * {@code channel} is the index of the entry that opened it. {@code number} counts its frames in each direction, from 1.
 * {@code commit} is the sender's commit index.
 */
@NullMarked
public final class ForwardMessage extends PeerMessage {
    /** Asks the leader to log the ID that is in the field {@code channel}. */
    public static final int OPEN = 1;
    /** From the origin. The leader answers one without segments, so that a lost frame shows. */
    public static final int REQUESTS = 2;
    /** The origin has abandoned this channel. */
    public static final int CLOSE = 3;

    public static final int REPLIES = 4;
    /** The leader does not have this channel. In reply to {@link #OPEN}, it means that the leader refuses the channel. */
    public static final int RESET = 5;

    private static final int CHANNEL_OFFSET = HEADER_LENGTH;
    private static final int NUMBER_OFFSET = CHANNEL_OFFSET + Long.BYTES;
    private static final int COMMIT_OFFSET = NUMBER_OFFSET + Long.BYTES;
    private static final int TYPE_OFFSET = COMMIT_OFFSET + Long.BYTES;
    public static final int LENGTH = TYPE_OFFSET + Short.BYTES;

    public ForwardMessage() {
        super(MessageKind.FORWARD, LENGTH);
    }

    /** Makes a frame of segments that have a prefix of {@link #LENGTH} bytes. */
    public ForwardMessage wrapAndEncode(
            final SegmentWriter segments, final int from, final long term, final long commitIndex) {
        encode(segments.buffer(), 0, from, term);
        frameLength(segments.length());
        longAt(COMMIT_OFFSET, commitIndex);
        return this;
    }

    public void set(final int type, final long channel, final long number) {
        shortAt(TYPE_OFFSET, type);
        longAt(CHANNEL_OFFSET, channel);
        longAt(NUMBER_OFFSET, number);
    }

    public int type() {
        return shortAt(TYPE_OFFSET);
    }

    public long channel() {
        return longAt(CHANNEL_OFFSET);
    }

    public long number() {
        return longAt(NUMBER_OFFSET);
    }

    public long commitIndex() {
        return longAt(COMMIT_OFFSET);
    }

    public Segment segments(final Segment view) {
        return view.wrap(buffer(), offset() + LENGTH, frameLength() - LENGTH);
    }

    @Override
    @Nullable
    String invalid(final DirectBuffer source, final int frameOffset, final int frameLength) {
        return Segment.areWellFormed(source, frameOffset + LENGTH, frameLength - LENGTH)
                ? null
                : "Forward of " + frameLength + " bytes does not end with a whole segment";
    }

    @Override
    public String toString() {
        return "Forward type=" + type() + " channel=" + channel() + " number=" + number() + " bytes=" + frameLength();
    }
}
