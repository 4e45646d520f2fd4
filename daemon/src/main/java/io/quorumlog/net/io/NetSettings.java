package io.quorumlog.net.io;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.raft.Membership;
import java.net.InetAddress;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * What the sockets of a node need to know.
 *
 * @param nodeId this member's id, 1 to 65535
 * @param membership all members, including this one
 * @param addresses looks up another member by ID
 * @param bindAddress where both ports listen
 * @param pinSource whether connections to peers leave from {@code bindAddress}. Only if the operator named that
 *     address, in digits or as {@code bind}: an address that a name happens to resolve to may not reach the peers.
 * @param electionTimeoutNs the minimum election timeout; the links' own times follow from it
 * @param maxEntryBytes largest payload of an entry
 * @param fsync whether entries are flushed before they are acknowledged; other members are told
 * @param spin whether an idle loop polls instead of waiting
 * @param tls how the ports speak TLS
 */
public record NetSettings(
        int nodeId,
        Membership membership,
        IntFunction<Peer> addresses,
        InetAddress bindAddress,
        boolean pinSource,
        long electionTimeoutNs,
        int maxEntryBytes,

        boolean fsync,
        boolean spin,
        TlsSettings tls) {
    /**
     * A peer gets a keep-alive after at most this long without another frame. A process that has restarted under the
     * same address answers it by a reset, which soon ends the old connection.
     */
    public static final long KEEP_ALIVE_NS = TimeUnit.MILLISECONDS.toNanos(300);
    /** Silence from a peer below this proves nothing, however short the election timeout: a JVM may pause that long. */
    private static final long SHORTEST_SILENCE_NS = TimeUnit.SECONDS.toNanos(1);
    /** How much longer than an election timeout a peer may be silent, however long that one is. */
    private static final long SILENCE_BEYOND_ELECTION_NS = TimeUnit.SECONDS.toNanos(1);

    /**
     * Another member, and where it is dialed.
     *
     * @param host a name, or an address in digits without brackets
     */
    public record Peer(int id, String host, int port) {}

    /** @throws IllegalArgumentException for what no configuration should have let through */
    public NetSettings {
        if (electionTimeoutNs <= 0) {
            throw new IllegalArgumentException("electionTimeoutNs=" + electionTimeoutNs);
        }
        if (!membership.contains(nodeId)) {
            throw new IllegalArgumentException("node " + nodeId + " is not among the members " + membership);
        }
    }

    /** Returns the other members in ascending order of IDs. Allocates. */
    public List<Peer> peers() {
        return membership.ids().filter(id -> id != nodeId).mapToObj(addresses).toList();
    }

    public int electionTimeoutMs() {
        return (int) TimeUnit.NANOSECONDS.toMillis(electionTimeoutNs);
    }

    public PeerLimits peerLimits() {
        return new PeerLimits(maxEntryBytes);
    }

    /**
     * A connection counts as broken after this long without a byte from the peer. That is three election timeouts, but
     * at most one election timeout and a second, so that with long timeouts a dead connection is not long in the way of
     * a peer that is back. It is never less than an election timeout, because a broken connection to the leader begins
     * an election, nor less than three keep-alives.
     */
    public long silenceNs() {
        final long silenceNs = Math.min(3 * electionTimeoutNs, electionTimeoutNs + SILENCE_BEYOND_ELECTION_NS);
        return Math.max(silenceNs, SHORTEST_SILENCE_NS);
    }
}
