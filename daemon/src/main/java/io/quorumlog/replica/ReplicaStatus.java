package io.quorumlog.replica;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.connection.Consensus;
import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.DiskWait;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.Retained;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.membership.MembershipChanges;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.session.Sessions;
import io.quorumlog.space.SpaceManager;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.plain.CarriedEntries;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Says what STATUS, MEMBERS and METRICS show of a member. Allocates, but only when it is asked. */
final class ReplicaStatus {
    private final ReplicaConfig config;
    private final ReplicaLog log;
    private final Raft raft;
    private final PeerDirectory directory;
    private final ReplicaHost host;
    private final Levels levels;
    private final SpaceManager space;
    private final CarriedEntries carried;
    private final MembershipChanges changes;
    private final UsersComparison users;
    private final long startedNs;
    private final EntryCursor firstEntry = new EntryCursor(0);
    private final LogRecord view = new LogRecord();
    private Sessions sessions;
    private long firstIndex; // for which the timestamp was looked up
    private long firstTimestampMs = NodeStatus.UNKNOWN;

    ReplicaStatus(
            final ReplicaConfig config,
            final ReplicaLog log,
            final Raft raft,
            final PeerDirectory directory,
            final ReplicaHost host,
            final Levels levels,
            final SpaceManager space,
            final CarriedEntries carried,
            final MembershipChanges changes,
            final UsersComparison users,
            final long nowNs) {
        this.users = users;
        this.changes = changes;
        this.config = config;
        this.log = log;
        this.raft = raft;
        this.directory = directory;
        this.host = host;
        this.levels = levels;
        this.space = space;
        this.carried = carried;
        startedNs = nowNs;
    }

    /**
     * Sets the sessions after the constructor, because the two need each other: STATUS shows the sessions' own
     * counters.
     */
    void sessions(final Sessions all) {
        sessions = all;
    }

    /** @param node the same member, as its clients see it */
    NodeStatus of(final Consensus node, final Streams streams) {
        final int leader = directory.members().contains(raft.leaderId()) ? raft.leaderId() : Raft.NONE;
        final long nowNs = node.nowNs();
        return new NodeStatus(
                config.version(),
                config.memberId(),
                raft.role().toString(),
                raft.term(),
                raft.votedFor(),
                leader,
                leader == Raft.NONE ? "" : node.clientAddress(leader),
                millisSince(raft.lastLeaderContactNs(), nowNs),
                millisSince(startedNs, nowNs),
                config.durability(),
                TimeUnit.NANOSECONDS.toMillis(config.electionTimeoutNs()),
                clusterId(),
                new NodeStatus.ClusterLevel(log.level(), log.levelIndex(), log.nextLevel(), levels.ownLevel()),
                log.firstIndex(),
                Math.min(log.plainTrimPoint(), log.firstIndex()),
                log.lastIndex(),
                raft.durableIndex(),
                raft.commitIndex(),
                log.lastClientIndexAtMost(raft.commitIndex()),
                log.bytes(),
                retained(nowNs),
                table(streams),
                space.status(),
                host.clientConnections(),
                sessions.appendsTotal(),
                sessions.readsTotal(),
                raft.electionsTotal(),
                host.flushesTotal(),
                directory.members().index(),
                members(node.connectedMembers(), nowNs),
                users.status(),
                raft.isBlank(),
                raft.electionObstacle());
    }

    /**
     * See {@link Admin#firstTimestampMs}. Clients of all kinds ask for STATUS, and none of them means to read that
     * entry. So a damaged one does no harm here.
     */
    long firstTimestampMs() {
        final long first = log.plainTrimPoint();
        if (first != firstIndex) {
            firstIndex = first;
            firstTimestampMs = NodeStatus.UNKNOWN;
            firstEntry.seek(first);
        }
        try {
            if (firstTimestampMs == NodeStatus.UNKNOWN
                    && new ReplicaLogView(log, raft, carried).skipEntry(firstEntry, view)) {
                firstTimestampMs = view.timestampMs();
            }
        } catch (final DamagedLogException e) {
            firstEntry.seek(Long.MAX_VALUE); // where nothing is found any more
        }
        return firstTimestampMs;
    }

    /** Recovery from a lost majority replaces the upper half of the cluster ID. */
    long clusterIdHigh() {
        return directory.clusterIdHigh() != 0 ? directory.clusterIdHigh() : log.clusterIdHigh();
    }

    private String clusterId() {
        return raft.commitIndex() > 0 ? ClusterIdentity.idText(clusterIdHigh(), log.clusterIdLow()) : "";
    }

    private NodeStatus.Retained retained(final long nowNs) {
        final Retained own = config.retention();

        final DiskSpace disk = host.diskSpace();
        return new NodeStatus.Retained(
                own.bytes(),
                own.ms(),
                own.freeBytes(),
                space.limits(),
                mayHaveTrimmedEntries() || disk.isDeleting(),
                log.trimming().isDeletionDue() || disk.isDeleting() ? NodeStatus.UNKNOWN : log.baseIndex() + 1,
                disk.freeBytes(),
                space.keptFor(nowNs));
    }

    private static NodeStatus.Table table(final Streams streams) {
        return streams.isLoaded()
                ? new NodeStatus.Table(streams.visibleCount(), streams.tableBytes(), streams.ownTableBytes())
                : new NodeStatus.Table(NodeStatus.UNKNOWN, NodeStatus.UNKNOWN, streams.ownTableBytes());
    }

    /** @param connected a bit for each member */
    private List<NodeStatus.Member> members(final long connected, final long nowNs) {
        final List<NodeStatus.Member> all = new ArrayList<>();
        for (int slot = 0; slot < directory.members().size(); slot++) {
            final int id = directory.members().id(slot);
            final MembersEntry.Member known = directory.member(id);
            all.add(new NodeStatus.Member(
                    id,
                    known == null ? "" : known.peerAddress(),
                    known == null ? "" : known.clientAddress(),
                    roleOf(id),
                    (connected >> slot & 1) != 0,
                    raft.matchIndex(id),
                    millisSince(raft.lastHeardNs(id), nowNs),
                    levels.speaks(id),
                    levels.supports(id),
                    host.isEncrypted(id),
                    known == null ? 0 : known.replaces(),
                    known == null ? "" : changes.promotionObstacle(known)));
        }
        return List.copyOf(all);
    }

    private String roleOf(final int member) {
        // A member that is behind may follow a leader that it still knows as a learner.
        if (!directory.members().isVoter(member) && member != raft.leaderId()) {
            return NodeStatus.Member.LEARNER;
        }
        if (member == config.memberId()) {
            return raft.role().toString();
        }
        if (raft.leaderId() == Raft.NONE) {
            return "unknown";
        }
        return (member == raft.leaderId() ? RoleKind.LEADER : RoleKind.FOLLOWER).toString();
    }

    private static long millisSince(final long thenNs, final long nowNs) {
        return thenNs == Raft.NEVER ? NodeStatus.NEVER : TimeUnit.NANOSECONDS.toMillis(nowNs - thenNs);
    }

    /** True while the answer waits for the disk. */
    private boolean mayHaveTrimmedEntries() {
        final boolean[] has = {true};
        new DiskWait(log.reader().reads()).run(() -> has[0] = space.mayHaveTrimmedData());
        return has[0];
    }
}
