package io.quorumlog.forward;

import io.quorumlog.codec.peer.ForwardMessage;
import io.quorumlog.codec.peer.FrameReader;
import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.record.SegmentWriter;
import io.quorumlog.membership.PeerTransport;
import io.quorumlog.raft.Raft;
import io.quorumlog.replica.ReplicaConfig;
import io.quorumlog.replica.ReplicaEnvironment;
import io.quorumlog.session.Sessions;
import java.util.ArrayDeque;
import java.util.Arrays;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/** Joins both ends of forwarding to the peer connections. */
@NullMarked
public final class Forwarding implements ChannelTransport {
    private static final int MAX_QUEUED_BYTES = 512 * 1024;

    public final Forwarder origin;
    public final RemoteClients leader;

    private final int self;
    private final Raft raft;
    private final PeerTransport transport;
    private final FrameReader reader;
    private final SegmentWriter segments = new SegmentWriter(ForwardMessage.LENGTH);
    private final ForwardMessage frame = new ForwardMessage();
    private final ArrayDeque<byte[]> toSelf = new ArrayDeque<>();

    public Forwarding(
            final ReplicaConfig config,
            final Raft raft,
            final Sessions sessions,
            final PeerTransport transport,
            final ReplicaEnvironment surroundings,
            final long nowNs) {
        this.raft = raft;
        this.transport = transport;
        self = config.memberId();
        reader = new FrameReader(new PeerLimits(config.maxEntryBytes()));
        origin = new Forwarder(sessions.node(), this, config.newClusterIdLow() + nowNs);
        leader = new RemoteClients(
                sessions,
                this,
                member -> member == self ? Long.MAX_VALUE : raft.matchIndex(member),
                surroundings::hasHeapForSessions);
        sessions.forwardWith(origin, surroundings.forwardMode());
    }

    public void onMessage(final int from, final ForwardMessage message) {
        if (message.type() >= ForwardMessage.REPLIES) {
            origin.onMessage(from, message);
        } else {
            leader.onMessage(from, message);
        }
    }

    public void onConnection(final int member) {
        origin.onConnection(member);
        leader.closeChannel(member);
    }

    /** Runs what has arrived. */
    public void onIteration() {
        while (!toSelf.isEmpty()) {
            final byte[] bytes = toSelf.remove();
            onMessage(self, (ForwardMessage) reader.message(new UnsafeBuffer(bytes), 0, bytes.length));
        }
        leader.run();
        origin.answerClients();
    }

    public long deadlineNs(final long nowNs) {
        return toSelf.isEmpty() ? Math.min(origin.deadlineNs(), leader.deadlineNs()) : nowNs;
    }

    @Override
    public boolean hasRoom(final int member) {
        return (member == self ? (long) toSelf.size() * SegmentWriter.FULL_BYTES : transport.queuedBytes(member))
                < MAX_QUEUED_BYTES;
    }

    @Override
    public SegmentWriter segments() {
        return segments;
    }

    @Override
    public void send(final int member, final int type, final long channel, final long number) {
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
