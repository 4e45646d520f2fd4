package io.quorumlog.log.format;

import io.quorumlog.codec.peer.Handshake;
import io.quorumlog.raft.Membership;

/** The owner of a log: a node's ID, and the configured or founding members, which a node that joined later is not among. */
public record NodeIdentity(int nodeId, Membership membership) {
    public NodeIdentity {
        if (!isValid(nodeId, membership)) {
            throw new IllegalArgumentException("node " + nodeId + " of members " + membership);
        }
    }

    public static boolean isValid(final int nodeId, final Membership membership) {
        return membership.size() <= Handshake.MAX_MEMBERS && membership.size() > 0 && nodeId > 0;
    }

    /** This owner with {@code join=true}, which accepts its log whichever members the headers name. */
    public NodeIdentity asJoining() {
        return new NodeIdentity(
                nodeId, Membership.joining(nodeId, membership.ids().toArray()));
    }

    @Override
    public String toString() {
        return "node " + nodeId + " of members " + membership;
    }
}
