package io.quorumlog.replica;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.command.ReplicatedLog;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.membership.ChangeRequest;
import io.quorumlog.membership.ChangeResult;
import io.quorumlog.membership.MembershipChanges;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.metrics.TrimCause;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.status.PendingText;
import io.quorumlog.status.RecentEvents;
import io.quorumlog.stream.Streams;
import io.quorumlog.table.Proposer;
import io.quorumlog.writer.Writers;
import org.agrona.DirectBuffer;

/** The node as the clients' sessions see it. */
final class ReplicaCommands implements ReplicatedLog {
    /** Election timeouts after which an append whose fate is open is given up ({@code docs/reference/protocol.md}, UNCERTAIN). */
    private static final int UNCERTAIN_TIMEOUTS = 3;

    private final ReplicaConfig config;
    private final ReplicaLog log;
    private final Raft raft;
    private final CoreTrace trace;
    private final ReplicaEnvironment surroundings;
    private final RecentEvents events;
    private final Levels levels;
    private final Retention retention;
    private final ReplicaStatus status;
    private final Proposer proposer;
    private final Writers writers;
    private final Streams streams;
    private final FreshReads freshReads;
    private final PeerDirectory directory;
    private final MembershipChanges changes;
    private long nowNs;

    ReplicaCommands(
            final ReplicaConfig config,
            final ReplicaLog log,
            final Raft raft,
            final CoreTrace trace,
            final ReplicaEnvironment surroundings,
            final RecentEvents events,
            final Levels levels,
            final Retention retention,
            final ReplicaStatus status,
            final Proposer proposer,
            final Writers writers,
            final Streams streams,
            final FreshReads freshReads,
            final PeerDirectory directory,
            final MembershipChanges changes,
            final long nowNs) {
        this.proposer = proposer;
        this.writers = writers;
        this.streams = streams;
        this.freshReads = freshReads;
        this.config = config;
        this.log = log;
        this.raft = raft;
        this.trace = trace;
        this.surroundings = surroundings;
        this.events = events;
        this.levels = levels;
        this.retention = retention;
        this.status = status;
        this.nowNs = nowNs;
        this.directory = directory;
        this.changes = changes;
    }

    void time(final long now) {
        nowNs = now;
    }

    @Override
    public long append(final DirectBuffer payload, final int offset, final int length) {
        return answerOf(proposer.append(payload, offset, length));
    }

    @Override
    public Proposer proposer() {
        return proposer;
    }

    @Override
    public Writers writers() {
        return writers;
    }

    @Override
    public Streams streams() {
        return streams;
    }

    @Override
    public long diskFullForNs() {
        return retention.diskFullForNs(nowNs);
    }

    private long answerOf(final long proposed) {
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
    public long trim(final long firstIndex) {
        proposer.endBatch();
        return answerOf(retention.trim(raft, firstIndex, TrimCause.COMMAND, config.memberId()));
    }

    @Override
    public long raiseLevel(final int level) {
        proposer.endBatch();
        return answerOf(levels.raise(raft, level));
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
    public long firstIndexAt(final long timestampMs) {
        return log.firstIndexAt(timestampMs, raft.commitIndex());
    }

    @Override
    public long firstIndex() {
        return Math.max(1, log.firstIndex());
    }

    @Override
    public long firstTimestampMs() {
        return status.firstTimestampMs();
    }

    @Override
    public long baseIndex() {
        return log.baseIndex();
    }

    @Override
    public long lastClientIndex() {
        return log.lastClientIndex();
    }

    @Override
    public long lastClientIndexAtMost(final long index) {
        return log.lastClientIndexAtMost(index);
    }

    @Override
    public long committedClientIndex() {
        return log.lastClientIndexAtMost(raft.commitIndex());
    }

    @Override
    public long commitIndex() {
        return raft.commitIndex();
    }

    @Override
    public long termAt(final long index) {
        return log.termAt(index);
    }

    @Override
    public long lastIndex() {
        return log.lastIndex();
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
                    && !(mustBeFlushed && surroundings.isOnPageCache(id));
            count += counts && raft.matchIndex(id) >= index ? 1 : 0;
        }
        return count;
    }

    @Override
    public long flushedIndex() {
        return config.durability().equals("fsync") ? raft.durableIndex() : -1;
    }

    @Override
    public int membersVersion() {
        return directory.version();
    }

    private boolean isConnected(final int member) {
        return member == config.memberId() || surroundings.isConnected(member);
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
        return freshReads.isSupported() ? freshReads.request() : NOT_LEADER;
    }

    @Override
    public long freshRead() {
        return freshReads.satisfied();
    }

    @Override
    public String transferTo(final int member) {
        return raft.transferLeadership(member);
    }

    @Override
    public boolean isTransferring() {
        return raft.isTransferOpen();
    }

    @Override
    public boolean readEntry(final EntryCursor cursor, final LogRecord view) {
        return log.reader().read(cursor, raft.commitIndex(), view);
    }

    /**
     * The log's {@code skip} gives the whole entry and checks nothing. The entry is checked with its first piece and
     * its last.
     */
    @Override
    public boolean rereadEntry(final EntryCursor cursor, final LogRecord view) {
        return log.reader().skip(cursor, raft.commitIndex(), view);
    }

    @Override
    public boolean skipEntry(final EntryCursor cursor, final LogRecord view) {
        return log.reader().skip(cursor, raft.commitIndex(), view);
    }

    @Override
    public boolean passInternal(final EntryCursor cursor) {
        return log.reader().passInternal(cursor, raft.commitIndex());
    }

    @Override
    public LogRecord nextEntry(final EntryCursor cursor, final boolean isVerified) {
        return log.reader().nextWhole(cursor, isVerified);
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
    public String clientAddress(final int member) {
        final MembersEntry.Member known = directory.member(member);
        return known == null ? null : known.clientAddress();
    }

    @Override
    public ChangeResult changeMembers(final ChangeRequest request) {
        proposer.endBatch();
        return log.level() < Level.MEMBERSHIP
                ? new ChangeResult.Delayed("feature level " + Level.MEMBERSHIP + " is not committed yet")
                : changes.request(request, nowNs);
    }

    @Override
    public RecentEvents events() {
        return events;
    }

    @Override
    public NodeStatus status() {
        return status.of(this);
    }

    @Override
    public PendingText metrics() {
        return surroundings.metrics();
    }

    @Override
    public void onAudit(final String deed, final String user, final String address) {
        surroundings.onAudit(deed, user, address);
    }
}
