package io.quorumlog.forward;

import io.quorumlog.codec.peer.ForwardMessage;
import io.quorumlog.codec.record.SegmentWriter;
import io.quorumlog.membership.PeerTransport;
import io.quorumlog.raft.Raft;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.agrona.MutableDirectBuffer;

/** Sends {@link ForwardMessage}s to a member, which may be this one. A frame can be lost, which ends its channel. */
final class PeerChannels {
    private static final int MAX_QUEUED_BYTES = 512 * 1024;

    final ArrayDeque<byte[]> toSelf = new ArrayDeque<>();
    private final int self;
    private final Raft raft;
    private final PeerTransport transport;
    private final SegmentWriter segments = new SegmentWriter(ForwardMessage.LENGTH);
    private final ForwardMessage frame = new ForwardMessage();

    PeerChannels(final int self, final Raft raft, final PeerTransport transport) {
        this.self = self;
        this.raft = raft;
        this.transport = transport;
    }

    /** Whether so little is queued for the member that another frame will not delay Raft's messages. */
    boolean hasRoom(final int member) {
        return (member == self ? (long) toSelf.size() * SegmentWriter.FULL_BYTES : transport.queuedBytes(member))
                < MAX_QUEUED_BYTES;
    }

    /** The content of the next frame. */
    SegmentWriter segments() {
        return segments;
    }

    /** Sends and clears {@link #segments}. */
    void send(final int member, final int type, final long channel, final long number) {
        frame.wrapAndEncode(segments, self, raft.term(), raft.commitIndex()).set(type, channel, number);
        final int length = segments.length();
        segments.clear();
        if (member == self) {
            toSelf.add(Arrays.copyOf(segments.buffer().byteArray(), length));
            return;
        }
        final MutableDirectBuffer target = transport.claim(member, length);
        if (target != null) {
            target.putBytes(transport.claimedOffset(), segments.buffer(), 0, length);
            transport.commit(length);
        }
    }
}
