package io.quorumlog.client;

import org.jspecify.annotations.NullMarked;

/** Says which node may serve a call, and whether the call may be repeated after a lost reply. */
@NullMarked
enum CallKind {
    /** A READ of the log, which prefers a voter. */
    READ,
    /** A request that changes nothing, for any node. */
    QUERY,
    /** A request for the leader that may run twice. */
    LEADER_QUERY,
    /** A change that only the leader makes. */
    CHANGE,
    /** A request for the leader whose caller repeats it if the reply is lost. */
    ATTEMPT,
    /** A transfer or a membership change. The leader may work on it in silence, and answer after another node has taken over. */
    ADMINISTRATION,
    /** A change of the node that gets it. */
    NODE_CHANGE;

    boolean needsLeader() {
        return this == LEADER_QUERY || this == CHANGE || this == ATTEMPT || this == ADMINISTRATION;
    }

    boolean isRepeatSafe() {
        return this == READ || this == QUERY || this == LEADER_QUERY;
    }
}
