package io.quorumlog.log.recovery;

import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.log.format.ForeignLogException;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.raft.Membership;

/**
 * Checks the log's owner: every file header must name the same node. Unless members have changed, the headers and
 * the bootstrap entry must also name the same members. At startup the node supplies the
 * expected identity; a survey takes it from the first header. Single-threaded.
 */
final class LogOwner {
    private final StoredFiles files;
    private NodeIdentity identity;
    /** Where the identity comes from, for messages. */
    private String source;

    private final boolean isSurvey;
    /** Whether a survey has seen only headers that name the configured members, who need not be the founders. */
    private boolean isProvisional;
    /** Describes the first file that names other members; null if there is none. */
    private String mismatch;

    /** @param expected null to take the identity from the first header */
    LogOwner(final StoredFiles files, final NodeIdentity expected) {
        this.files = files;
        identity = expected;
        isSurvey = expected == null;
        source = "the setting";
    }

    /**
     * Checks a header in a supported format.
     *
     * @throws ForeignLogException if the header belongs to another node
     */
    void checkHeader(final int file, final FileHeaderRecord header) {
        if (identity == null) {
            identity = identityOf(file, header);
            source = files.name(file);
            isProvisional = (header.clusterIdHigh() | header.clusterIdLow()) == 0;
        }
        if (header.nodeId() != identity.nodeId()) {
            throw new ForeignLogException(files.name(file) + " belongs to node " + header.nodeId()
                    + ", but this is node " + identity.nodeId() + ": give each node its own data directory");
        }
        if ((header.clusterIdHigh() | header.clusterIdLow()) != 0) {
            onFounders(file, header.membership());
        } else {
            checkMembers(file, header.membership());
        }
    }

    private NodeIdentity identityOf(final int file, final FileHeaderRecord header) {
        final Membership members = header.membership();
        if (!NodeIdentity.isValid(header.nodeId(), members)) {
            throw new DamagedLogException(files.name(file) + " is damaged: its header names node " + header.nodeId()
                    + " and members " + members + ", which is invalid");
        }
        return new NodeIdentity(header.nodeId(), members);
    }

    /** Notes the founders that a file names, for {@link #checkFounders}. */
    void onFounders(final int file, final Membership founders) {
        if (isProvisional) {
            isProvisional = false;
            identity = new NodeIdentity(identity.nodeId(), founders);
            source = files.name(file);
        }
        checkMembers(file, founders);
    }

    private void checkMembers(final int file, final Membership members) {
        if (mismatch == null && !members.equals(identity.membership())) {
            mismatch = files.name(file) + " belongs to a cluster with members " + members + ", but " + source
                    + " names members " + identity.membership();
        }
    }

    /**
     * Called once the log is read, because only then is it known whether members have changed.
     *
     * @param newest the log's newest membership; null if it is empty
     * @throws ForeignLogException if the log belongs to a cluster with other members
     */
    void checkFounders(final Membership newest) {
        if (mismatch == null || identity.membership().isJoining() || (newest != null && newest.isChanged())) {
            return;
        }
        if (!isSurvey) {
            throw new ForeignLogException(
                    mismatch + ": members change with ADD and REMOVE, and a node that is added needs join=true");
        }
        // A node that is still joining has not received the entry that adds it.
        if (newest == null || newest.contains(identity.nodeId())) {
            throw new ForeignLogException(mismatch);
        }
    }
}
