package io.quorumlog.net.io;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.raft.Membership;
import java.net.InetAddress;
import java.util.concurrent.TimeUnit;

/**
 * A node's network settings.
 *
 * @param nodeId this member's ID, 1 to 65535
 * @param membership the configured members, including this one
 * @param bindAddress the address on which both ports listen
 * @param pinSource whether peer connections use {@code bindAddress} as their source address. True only if the operator
 *     gave that address explicitly, as an IP literal or with {@code bind}, because an address that a host name happens
 *     to resolve to may not reach the peers.
 * @param electionTimeoutNs the minimum election timeout, from which the peer link timeouts are derived
 * @param maxEntryBytes maximum payload size of an entry
 * @param fsync whether entries are flushed before they are acknowledged; reported to the other members
 * @param spin whether an idle loop polls instead of blocking
 * @param tls how the ports use TLS
 */
public record NetSettings(
        int nodeId,
        Membership membership,
        InetAddress bindAddress,
        boolean pinSource,
        long electionTimeoutNs,
        int maxEntryBytes,

        boolean fsync,
        boolean spin,
        TlsSettings tls) {
    /**
     * Maximum time without a frame before a peer is sent a keep-alive. A process that has restarted at the same address
     * responds with a TCP reset, which promptly ends the old connection.
     */
    public static final long KEEP_ALIVE_NS = TimeUnit.MILLISECONDS.toNanos(300);
    /** Minimum silence timeout, however short the election timeout is, because a JVM may pause this long. */
    private static final long SHORTEST_SILENCE_NS = TimeUnit.SECONDS.toNanos(1);
    /** Maximum amount by which the silence timeout exceeds the election timeout. */
    private static final long SILENCE_BEYOND_ELECTION_NS = TimeUnit.SECONDS.toNanos(1);

    /** @throws IllegalArgumentException for values that configuration validation should have rejected */
    public NetSettings {
        if (electionTimeoutNs <= 0) {
            throw new IllegalArgumentException("electionTimeoutNs=" + electionTimeoutNs);
        }
        if (!membership.contains(nodeId)) {
            throw new IllegalArgumentException("node " + nodeId + " is not among the members " + membership);
        }
    }

    /** Returns the IDs of the other configured members in ascending order. Allocates. */
    public int[] peerIds() {
        return membership.ids().filter(id -> id != nodeId).toArray();
    }

    public int electionTimeoutMs() {
        return (int) TimeUnit.NANOSECONDS.toMillis(electionTimeoutNs);
    }

    public PeerLimits peerLimits() {
        return new PeerLimits(maxEntryBytes);
    }

    /**
     * Returns how long a peer may be silent before its connection is considered broken. This is three election
     * timeouts, capped at one election timeout plus a second, so that with long timeouts a dead connection does not
     * block a returning peer for long. It is never less than one election timeout, because losing the connection to the
     * leader starts an election, and never less than three keep-alive intervals.
     */
    public long silenceNs() {
        final long silenceNs = Math.min(3 * electionTimeoutNs, electionTimeoutNs + SILENCE_BEYOND_ELECTION_NS);
        return Math.max(silenceNs, SHORTEST_SILENCE_NS);
    }
}
