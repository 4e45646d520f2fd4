package io.quorumlog.node;

import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.directory.OpenedLog;
import org.jspecify.annotations.NullMarked;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Follows up on a copy of a running node that lacks its oldest files, and also the entry that trimmed them. The copy may
 * just be incomplete, so it must not take the place of a member in a cluster that still has those entries.
 */
@NullMarked
final class AssumedTrim {
    private static final Logger LOG = LoggerFactory.getLogger(AssumedTrim.class);

    private final int nodeId;
    private final ReplicaLog log;

    /** The last missing entry; 0 if none is missing. */
    private final long missingUpTo;

    AssumedTrim(final int nodeId, final OpenedLog opened, final ReplicaLog log) {
        this.nodeId = nodeId;
        this.log = log;
        missingUpTo = opened.isStartAssumed() ? log.baseIndex() : 0;
        if (isUnconfirmed()) {
            LOG.warn(
                    "entries up to {} are missing, and count as trimmed: data-dir is a copy of a running node, whose retention"
                            + " seems to have deleted them during the copy; this warning ends with the next trim to an index above {}",
                    missingUpTo,
                    missingUpTo + 1);
        }
    }

    private boolean isUnconfirmed() {
        return log.baseIndex() == missingUpTo && log.nextFirstIndex() <= missingUpTo;
    }

    /** Stops the node before it counts toward a majority, unless it leads or the leader has trimmed the entries too. */
    void beforeBlankStateEnds(final int leaderId) {
        if (leaderId != nodeId && isUnconfirmed()) {
            throw new StorageException("this copy lacks the entries up to " + missingUpTo + ", which leader " + leaderId
                    + " has not trimmed: start this member without data, and the leader copies the log to it");
        }
    }
}
