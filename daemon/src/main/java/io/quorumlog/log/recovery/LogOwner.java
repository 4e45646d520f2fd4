package io.quorumlog.log.recovery;

import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.log.format.ForeignLogException;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.raft.Membership;

/**
 * Checks whose log it is: every file's header, and the entry that founded the cluster, must agree. A node's start says
 * which identity it expects. A survey takes the identity from the first header. One thread.
 */
final class LogOwner {
    private final StoredFiles files;
    private NodeIdentity identity;
    /** Where the identity comes from, for messages. */
    private String source;

    /** @param expected null to take the identity from the first header */
    LogOwner(final StoredFiles files, final NodeIdentity expected) {
        this.files = files;
        identity = expected;
        source = "the setting";
    }

    /**
     * Checks a header of our format.
     *
     * @throws ForeignLogException if it is another node's or another cluster's
     */
    void checkHeader(final int file, final FileHeaderRecord header) {
        if (identity == null) {
            identity = identityOf(file, header);
            source = files.name(file);
        }
        if (header.nodeId() != identity.nodeId()) {
            throw new ForeignLogException(files.name(file) + " is data of node " + header.nodeId()
                    + ", but this is node " + identity.nodeId() + ": give each node its own data directory");
        }
        checkMembers(file, header.membership());
    }

    private NodeIdentity identityOf(final int file, final FileHeaderRecord header) {
        final Membership members = header.membership();
        if (!NodeIdentity.isValid(header.nodeId(), members)) {
            throw new DamagedLogException(files.name(file) + " is damaged: its header is that of node "
                    + header.nodeId() + " of members " + members + ", which can't be");
        }
        return new NodeIdentity(header.nodeId(), members);
    }

    /** Checks the members that a file names. */
    void checkMembers(final int file, final Membership members) {
        if (!members.equals(identity.membership())) {
            throw new ForeignLogException(files.name(file) + " is data of a cluster of members " + members + ", but "
                    + source + " names members " + identity.membership());
        }
    }
}
