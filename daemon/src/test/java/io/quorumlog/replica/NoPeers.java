package io.quorumlog.replica;

import io.quorumlog.membership.PeerTransport;
import org.agrona.MutableDirectBuffer;

/** The transport of a cluster with one member. */
final class NoPeers implements PeerTransport {
    @Override
    public MutableDirectBuffer claim(final int member, final int maxLength) {
        return null;
    }

    @Override
    public int claimedOffset() {
        throw new AssertionError("nothing was claimed");
    }

    @Override
    public void commit(final int length) {
        throw new AssertionError("nothing was claimed");
    }
}
