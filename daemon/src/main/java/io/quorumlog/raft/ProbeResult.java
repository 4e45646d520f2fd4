package io.quorumlog.raft;

import org.jspecify.annotations.NullMarked;

/** What a node without data has learned about a listed member from the attempts to connect. */
@NullMarked
public enum ProbeResult {
    /** Nothing listens at the member's address, or the node there has no data either. */
    NO_CLUSTER,
    /** The member has yet to be dialed, or its port is open but it has not answered. It may be starting up. */
    UNANSWERED,
    /** The node at the member's address belongs to a cluster. */
    HAS_CLUSTER
}
