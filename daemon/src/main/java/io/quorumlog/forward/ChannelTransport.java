package io.quorumlog.forward;

import io.quorumlog.codec.record.SegmentWriter;

/** Sends {@link ForwardMessage}s to a member, which may be this one. A frame can be lost, which ends its channel. */
public interface ChannelTransport {
    /** Whether so little is queued for the member that another frame will not delay Raft's messages. */
    boolean hasRoom(int member);

    /** The content of the next frame. */
    SegmentWriter segments();

    /** Sends and clears {@link #segments}. */
    void send(int member, int type, long channel, long number);
}
