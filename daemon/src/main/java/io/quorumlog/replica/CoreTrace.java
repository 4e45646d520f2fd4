package io.quorumlog.replica;

import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.RaftEffects;
import io.quorumlog.raft.RaftLog;

/**
 * Sees what goes into the core and, at the core's ports, what comes out. This class ignores all of it, and is the only
 * one that is loaded unless a trace is asked for. {@link ActionTrace} writes the trace.
 */
class CoreTrace {
    /** What the core works on. */
    final ReplicaLog log;

    CoreTrace(final ReplicaLog log) {
        this.log = log;
    }

    /** The log for the core to use. */
    RaftLog log() {
        return log;
    }

    /** The effects for the core to have. */
    RaftEffects effects(final RaftEffects effects) {
        return effects;
    }

    /** A message is about to be handled. */
    void onMessage(final int from, final PeerMessage message) {}

    void onDurable(final long recordSeq) {}

    void onGreeting(final int member, final boolean blank, final boolean haveMembersChanged) {}

    void onConnection(final int member, final boolean up) {}

    /** A read has begun. It may be answered when this round is confirmed. */
    void onReadRequested(final long round) {}

    /** All reads up to this round may be answered. */
    void onReadConfirmed(final long round) {}

    /** Writes what has been traced and is not written yet. */
    void flush() {}
}
