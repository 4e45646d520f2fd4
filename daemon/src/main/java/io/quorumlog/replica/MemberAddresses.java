package io.quorumlog.replica;

/** Looks up the advertised addresses of a member, as {@code host:port}. */
public interface MemberAddresses {
    String peerAddress(int member);

    String clientAddress(int member);
}
