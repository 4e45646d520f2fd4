package io.quorumlog.replica;

import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.metrics.ReplicaFigures;
import io.quorumlog.session.Sessions;
import java.util.function.IntPredicate;

/**
 * One member without its sockets and its disk, as its driver sees it: an event loop or a simulation. A turn does, in
 * this order: {@link #time}, {@link #onDurable}, messages and clients' bytes, {@link #fireTimers},
 * {@link #sendPending}, a request to flush up to {@link #lastRecordSeq} unless it {@link #isBatching},
 * {@link #answerClients}.
 *
 * <p>An interface, so that the sockets can be tested alone. One thread.
 */
public interface ReplicaPort {
    /**
     * Moves the clock.
     *
     * @param nowNs monotonic nanoseconds
     * @param wallClockMs milliseconds since the epoch, for timestamps only
     */
    void time(long nowNs, long wallClockMs);

    /** The clocks of two other members agree with this time, so a jump to it applies to scheduled messages at once. */
    void onClockConfirmed(long wallClockMs);

    /** Whether a majority of the voters' clocks agree with this member's time has changed. It is true at first. */
    void onClockMajority(boolean agrees);

    /**
     * More records are durable.
     *
     * @param durableSeq all up to this number survive what the configured durability promises
     * @param flushedSeq all up to this number have really been flushed; less than {@code durableSeq} in page-cache mode
     */
    void onDurable(long durableSeq, long flushedSeq);

    /**
     * A message of a member whose connection has been greeted.
     *
     * @throws io.quorumlog.codec.ProtocolException if no correct member would send it
     */
    void onPeerMessage(int from, PeerMessage message);

    /** A member has sent a keep-alive: it is alive and can be heard, and has nothing else to say. */
    void onPeerAlive(int member);

    /** Another part of a message with entries has arrived; the message is of this term. */
    void onEntriesInFlight(int from, long term);

    /**
     * What a member says of itself as a connection begins; comes before {@link #onPeerConnection}.
     */
    void onPeerGreeting(int member, MemberSettings settings);

    /** A connection to a member stands, or is gone. */
    void onPeerConnection(int member, boolean up);

    /** A member has reported in its handshake that this one was removed. */
    void onRemoved(int reporter);

    /** The nodes to connect to and to admit. */
    PeerDirectory directory();

    Sessions sessions();

    void fireTimers();

    /** Sends what the turn's inputs call for. */
    void sendPending();

    /** Whether new entries are held back for a larger batch, so that no flush is asked for in this turn. */
    boolean isBatching();

    /** Answers the clients that can be answered. */
    void answerClients();

    /** When a turn is due at the latest. */
    long deadlineNs();

    /** What this member knows and has measured; made when asked for. */
    ReplicaFigures figures();

    /** Whether what peers send may wait until the next deadline: nothing that is under way depends on it. */
    boolean isQuiescent();

    /** Number of the last record written; the driver asks for a flush up to it. */
    long lastRecordSeq();

    /**
     * Whether a change of term, vote or members waits for its flush. That flush must be a real one in either durability mode.
     */
    boolean needsDiskFlush();

    long term();

    /** Whether this member leads. */
    boolean isLeader();

    /**
     * Has a leader hand over to the most up-to-date among some followers.
     *
     * @return whether that is under way now; false if none of them can lead
     */
    boolean handOver(IntPredicate isFit);

    /** The last entry's timestamp; 0 if there is none. */
    long lastTimestampMs();

    /**
     * Whether this member is blank, for its handshake: its disk was empty or entries were lost to damage, and no leader
     * has brought it up to date yet.
     */
    boolean isBlank();

    /** The highest {@link io.quorumlog.codec.record.Level} to which this member agrees. */
    int speaks();

    /** The level that this member needs of its peers: the committed one, but at least the oldest at which it serves. */
    int neededLevel();

    /** Why a member that speaks no higher level can't take part, in words; null if it can. */
    String levelRefusal(int speaks, int supports);

    /** What this member says about itself in a handshake. */
    MemberSettings settings();

    /** High half of the cluster's id; 0 until the id is committed, because another one could still take its place. */
    long clusterIdHigh();

    /** Low half of the cluster's id; 0 until the id is committed. */
    long clusterIdLow();

    /** Whether the peers' further frames should wait for the next iteration. */
    default boolean hasReceivedEnough() {
        return false;
    }
}
