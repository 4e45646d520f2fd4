package io.quorumlog.replica;

import io.quorumlog.codec.ProtocolException;
import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.EntryBatch;
import io.quorumlog.codec.peer.StartLog;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.raft.Raft;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.state.FileStateRecord;
import org.jspecify.annotations.NullMarked;

/** Keeps the entries of another cluster out of this member's log. */
@NullMarked
final class ClusterIdCheck {
    private final ReplicaConfig config;
    private final ReplicaLog log;
    private final Raft raft;
    private final PeerDirectory directory;
    private boolean haveMembersChangedElsewhere;

    ClusterIdCheck(final ReplicaConfig config, final ReplicaLog log, final Raft raft, final PeerDirectory directory) {
        this.config = config;
        this.log = log;
        this.raft = raft;
        this.directory = directory;
    }

    void onMembersChangedElsewhere() {
        haveMembersChangedElsewhere = true;
    }

    /** Whether the entry that names the cluster is committed. Until then, another one could still take its place. */
    boolean isClusterKnown() {
        return raft.commitIndex() > 0;
    }

    /**
     * Refuses the first entry of another cluster. A handshake can't tell the clusters apart before the other leader has
     * committed that entry. The core would take the entry for this cluster's own if the terms are equal, and for the
     * loss of a safety property if they are not.
     *
     * <p>A message of an older term is the core's to refuse. At a first start two members may lead one after the other,
     * each with a first entry of its own, and what the first one sent may come late.
     */
    void checkFounding(final int from, final AppendEntries message) {
        final EntryBatch entries = message.entries();
        if (!entries.next()) {
            return;
        }
        final LogRecord entry = entries.entry();
        final ClusterIdentity theirs = entry.kind() == RecordKind.CLUSTER
                ? ClusterIdentity.decode(entry.buffer(), LogRecord.HEADER_LENGTH, entry.payloadLength())
                : null;
        if (theirs == null || !mayHaveFounded(theirs)) {
            throw new ProtocolException("member " + from + " replicates the first entry of "
                    + (theirs == null ? "an invalid cluster" : theirs) + ", but the members are "
                    + config.membership());
        }
        final boolean isFixed = isClusterKnown() || (log.lastIndex() > 0 && log.termAt(1) == entry.term());
        if (isFixed && (theirs.high() != log.clusterIdHigh() || theirs.low() != log.clusterIdLow())) {
            throw new ProtocolException(
                    "member " + from + " replicates the first entry of " + theirs + ", but this member belongs to "
                            + new ClusterIdentity(log.clusterIdHigh(), log.clusterIdLow(), config.membership()));
        }
    }

    private boolean mayHaveFounded(final ClusterIdentity cluster) {
        return directory.isDynamic()
                || haveMembersChangedElsewhere
                || cluster.membership().equals(config.membership());
    }

    /** Refuses a snapshot that is malformed, or is another cluster's. */
    void checkSnapshot(final int from, final StartLog message) {
        final FileStateRecord begin = new FileStateRecord().wrap(message.state().buffer());
        if (!begin.isWellFormed()) {
            throw new ProtocolException("member " + from + " sent a malformed snapshot: " + message);
        }
        final ClusterIdentity theirs = begin.cluster();
        final boolean isOurs =
                !isClusterKnown() || (theirs.high() == log.clusterIdHigh() && theirs.low() == log.clusterIdLow());
        if (!isOurs || !mayHaveFounded(theirs)) {
            throw new ProtocolException("member " + from + " sent a snapshot of " + theirs
                    + ", but the members are " + config.membership() + ", in cluster "
                    + ClusterIdentity.idText(log.clusterIdHigh(), log.clusterIdLow()));
        }
    }
}
