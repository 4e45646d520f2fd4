package io.quorumlog.replica;

import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.connection.NodeContext;
import io.quorumlog.raft.Raft;
import org.jspecify.annotations.NullMarked;

/**
 * Makes a follower whose disk hangs ignore a leader that commits nothing. Its answers to heartbeats would keep that leader in office,
 * and requests waiting for ever, although no majority can store them. To Raft, these are only lost messages.
 */
@NullMarked
final class HungDiskGuard {
    private final long patienceNs;
    private long leaderCommit;
    private long committedNs;

    HungDiskGuard(final long electionTimeoutNs, final long nowNs) {
        patienceNs = NodeContext.FAILOVER_TIMEOUTS * electionTimeoutNs;
        committedNs = nowNs;
    }

    boolean drops(final AppendEntries entries, final Raft raft, final long nowNs) {
        if (entries.leaderCommit() > leaderCommit) {
            leaderCommit = entries.leaderCommit();
            committedNs = nowNs;
        }
        return nowNs - committedNs > patienceNs && raft.isDiskStalled();
    }
}
