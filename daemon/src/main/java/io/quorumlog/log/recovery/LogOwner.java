package io.quorumlog.log.recovery;

import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.log.format.ForeignLogException;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.raft.Membership;

/**
 * Checks the log's owner: every file header and the bootstrap entry must agree. At startup the node supplies the
 * expected identity; a survey takes it from the first header. Single-threaded.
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
     * Checks a header in a supported format.
     *
     * @throws ForeignLogException if the header belongs to another node or cluster
     */
    void checkHeader(final int file, final FileHeaderRecord header) {
        if (identity == null) {
            identity = identityOf(file, header);
            source = files.name(file);
        }
        if (header.nodeId() != identity.nodeId()) {
            throw new ForeignLogException(files.name(file) + " belongs to node " + header.nodeId()
                    + ", but this is node " + identity.nodeId() + ": give each node its own data directory");
        }
        checkMembers(file, header.membership());
    }

    private NodeIdentity identityOf(final int file, final FileHeaderRecord header) {
        final Membership members = header.membership();
        if (!NodeIdentity.isValid(header.nodeId(), members)) {
            throw new DamagedLogException(files.name(file) + " is damaged: its header names node " + header.nodeId()
                    + " and members " + members + ", which is invalid");
        }
        return new NodeIdentity(header.nodeId(), members);
    }

    /** Checks the membership recorded in a file. */
    void checkMembers(final int file, final Membership members) {
        if (!members.equals(identity.membership())) {
            throw new ForeignLogException(files.name(file) + " belongs to a cluster with members " + members + ", but "
                    + source + " names members " + identity.membership());
        }
    }
}
