package io.quorumlog.replica;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.connection.Consensus;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.space.SpaceManager;
import io.quorumlog.table.Proposer;
import org.agrona.DirectBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** The Raft core as the clients' sessions see it. */
@NullMarked
final class ReplicaConsensus implements Consensus {
    /** Election timeouts after which an undecided append is answered UNCERTAIN. */
    private static final int UNCERTAIN_TIMEOUTS = 3;

    private final ReplicaConfig config;
    private final ReplicaLog log;
    private final Raft raft;
    private final CoreTrace trace;
    private final ReplicaHost host;
    private final SpaceManager space;
    private final Proposer proposer;
    private final FreshReads freshReads;
    private final PeerDirectory directory;
    private final Levels levels;
    private final ReplicationProgress replication;
    private long nowNs;

    ReplicaConsensus(
            final ReplicaConfig config,
            final ReplicaLog log,
            final Raft raft,
            final CoreTrace trace,
            final ReplicaHost host,
            final SpaceManager space,
            final Proposer proposer,
            final FreshReads freshReads,
            final PeerDirectory directory,
            final Levels levels,
            final ReplicationProgress replication) {
        this.replication = replication;
        this.config = config;
        this.log = log;
        this.raft = raft;
        this.trace = trace;
        this.host = host;
        this.space = space;
        this.proposer = proposer;
        this.freshReads = freshReads;
        this.directory = directory;
        this.levels = levels;
    }

    void time(final long now) {
        nowNs = now;
    }

    @Override
    public long append(final DirectBuffer payload, final int offset, final int length) {
        return answerOf(proposer.append(payload, offset, length));
    }

    @Override
    public boolean awaitsDisk(final DiskUse use, final long arrivedNs) {
        return space.mustWait(use, arrivedNs, nowNs);
    }

    @Override
    public @Nullable String diskError(final DiskUse use, final int bytes) {
        return space.refusal(use, bytes);
    }

    @Override
    public @Nullable String largeBatchObstacle() {
        return space.largeBatchObstacle();
    }

    long answerOf(final long proposed) {
        if (proposed != Raft.NOT_ACCEPTED) {
            return proposed;
        }
        return raft.role() == RoleKind.LEADER ? NOT_NOW : NOT_LEADER;
    }

    @Override
    public boolean acceptsAppends() {
        return raft.role() != RoleKind.LEADER || raft.acceptsProposals();
    }

    @Override
    public boolean knowsWhatIsCommitted() {
        return raft.hasCommittedInCurrentTerm();
    }

    @Override
    public boolean hasReplicationAdvanced() {
        return replication.sample(nowNs);
    }

    @Override
    public String electionObstacle() {
        return raft.electionObstacle();
    }

    @Override
    public String commitObstacle() {
        if (space.firstRefusedIndex() <= log.lastIndex()) {
            return "a follower's disk is full: free some space on that disk";
        }
        if (levels.spokenByAll() < log.nextLevel()) {
            return "a follower does not allow feature level " + log.nextLevel()
                    + ", to which the cluster is rising: upgrade it, or raise its max-level";
        }
        if (raft.awaitsCatchUp()) {
            return "a follower must catch up first: wait for it, or bring the missing members back";
        }
        return log.hasSpaceForClientEntry()
                ? "check the disks, the connections and the logs of all members"
                : "the leader's disk is full: free some space on that disk";
    }

    @Override
    public void pauseAppendsUntilCommit() {
        raft.pauseProposalsUntilCommit();
    }

    @Override
    public int level() {
        return log.level();
    }

    @Override
    public int nextLevel() {
        return log.nextLevel();
    }

    @Override
    public long term() {
        return raft.term();
    }

    @Override
    public RoleKind role() {
        return raft.role();
    }

    @Override
    public int leaderId() {
        return raft.leaderId();
    }

    @Override
    public int reachableLeaderId() {
        final int leaderId = raft.leaderId();
        return directory.members().contains(leaderId) && isConnected(leaderId) ? leaderId : 0;
    }

    @Override
    public long connectedMembers() {
        final Membership members = directory.members();
        long connected = 0;
        for (int i = 0; i < members.size(); i++) {
            connected |= isConnected(members.id(i)) ? 1L << i : 0;
        }
        return connected;
    }

    @Override
    public int followersWith(final long index, final boolean mustBeFlushed) {
        final Membership members = directory.members();
        int count = 0;
        for (int i = 0; i < members.size(); i++) {
            final int id = members.id(i);
            final boolean counts = id != config.memberId()
                    && members.isVoter(id)
                    && isConnected(id)
                    && !(mustBeFlushed && host.isOnPageCache(id));
            count += counts && raft.matchIndex(id) >= index ? 1 : 0;
        }
        return count;
    }

    @Override
    public long flushedIndex() {
        return config.durability().equals("fsync") ? durableIndex() : -1;
    }

    @Override
    public int membersVersion() {
        return directory.version();
    }

    private boolean isConnected(final int member) {
        return member == config.memberId() || host.isConnected(member);
    }

    @Override
    public long requestRead() {
        final long read = raft.requestRead();
        if (read == Raft.NOT_ACCEPTED) {
            return NOT_LEADER;
        }
        trace.onReadRequested(read);
        return read;
    }

    @Override
    public long confirmedRead() {
        final long read = raft.confirmedRead();
        trace.onReadConfirmed(read);
        return read;
    }

    @Override
    public long requestFreshRead() {
        return freshReads.request();
    }

    @Override
    public long freshRead() {
        return freshReads.satisfied();
    }

    @Override
    public long answeredFreshRead() {
        return freshReads.answered();
    }

    @Override
    public long answeredReadIndex() {
        return freshReads.answeredIndex();
    }

    @Override
    public long durableIndex() {
        return raft.durableIndex();
    }

    @Override
    public int memberId() {
        return config.memberId();
    }

    @Override
    public long nowNs() {
        return nowNs;
    }

    @Override
    public long uncertainAfterNs() {
        return UNCERTAIN_TIMEOUTS * config.electionTimeoutNs();
    }

    @Override
    public long electionTimeoutNs() {
        return config.electionTimeoutNs();
    }

    @Override
    public @Nullable String clientAddress(final int member) {
        final MembersEntry.Member known = directory.member(member);
        return known == null ? null : known.clientAddress();
    }
}
