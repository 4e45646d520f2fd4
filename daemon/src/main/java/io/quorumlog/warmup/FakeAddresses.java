package io.quorumlog.warmup;

import io.quorumlog.replica.MemberAddresses;

/** Addresses for replicas that have no sockets. */
public final class FakeAddresses implements MemberAddresses {
    @Override
    public String peerAddress(final int member) {
        return "peer:" + member;
    }

    @Override
    public String clientAddress(final int member) {
        return "client:" + member;
    }
}
