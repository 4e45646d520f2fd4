package io.quorumlog.replica;

import io.quorumlog.auth.AccessPolicy;
import io.quorumlog.auth.UsersState;
import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.status.PendingText;
import org.jspecify.annotations.NullMarked;

/** What a replica asks the node that runs it, and what it has that node do. No call blocks. */
@NullMarked
public interface ReplicaHost {
    // Connections.

    /** Whether the peer connection to the member is established. */
    boolean isConnected(int member);

    /** Whether the peer connection to the member is encrypted. */
    boolean isEncrypted(int member);

    /** Whether a connected member has {@code durability=page-cache}. */
    boolean isOnPageCache(int member);

    /** The number of connected clients. */
    long clientConnections();

    /** The access policy of the client port. Returns the same object until the policy changes. */
    AccessPolicy accessPolicy();

    UsersState usersState();

    // Memory.

    /** The number of peer connections for which there is memory. */
    int maxPeers();

    /** Whether this many sessions for other members' clients fit beside this node's own connections. */
    boolean hasHeapForSessions(int count);

    /** Called with the memory that the table is about to take in total. Throws if the node must stop instead. */
    void beforeTableGrowth(long bytes);

    // The disk.

    /** The disk that holds the log. */
    DiskSpace diskSpace();

    /** The number of log flushes since startup. */
    long flushesTotal();

    /** Returns the last {@linkplain #save saved} value. Called once, at startup. */
    KnownPeers knownPeers();

    /** Persists what is known about the other members. */
    void save(KnownPeers known);

    /** Called before the end of the blank state is written, so that a node that stops here restarts blank. */
    void beforeBlankStateEnds(int leaderId);

    // The process.

    /** The current time in microseconds since the Unix epoch. */
    long epochMicros();

    /** Starts rendering the METRICS reply on another thread. */
    PendingText metrics();

    /** Background work has met a damaged entry, and continues without it. */
    void onDamage(DamagedLogException damage);

    /** Another member reports that this one was removed from the cluster. The node must stop. */
    void onRemoved(int reporter);
}
