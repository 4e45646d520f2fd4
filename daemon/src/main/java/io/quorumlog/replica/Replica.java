package io.quorumlog.replica;

import io.quorumlog.codec.command.DiskUse;
import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.AppendReply;
import io.quorumlog.codec.peer.BatchPart;
import io.quorumlog.codec.peer.ForwardMessage;
import io.quorumlog.codec.peer.MembersMessage;
import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.peer.ReadIndexMessage;
import io.quorumlog.codec.peer.StartLog;
import io.quorumlog.codec.peer.UsersDigest;
import io.quorumlog.codec.peer.VoteRequest;
import io.quorumlog.codec.record.Level;
import io.quorumlog.connection.Admin;
import io.quorumlog.connection.Ports;
import io.quorumlog.forward.Forwarding;
import io.quorumlog.job.TrackedJobs;
import io.quorumlog.log.LogListener;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.membership.MembershipChanges;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.membership.PeerTransport;
import io.quorumlog.metrics.ReplicaFigures;
import io.quorumlog.raft.ElectionTimeouts;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RaftConfig;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.request.RequestLimits;
import io.quorumlog.session.DrainStage;
import io.quorumlog.session.SessionSettings;
import io.quorumlog.session.Sessions;
import io.quorumlog.space.SpaceManager;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.ImpliedRows;
import io.quorumlog.stream.plain.CarriedEntries;
import io.quorumlog.stream.queue.DeliveryTimeWriter;
import io.quorumlog.stream.queue.LagCollector;
import io.quorumlog.stream.queue.OutageTracker;
import io.quorumlog.stream.queue.Scheduler;
import io.quorumlog.table.BackgroundTask;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.writer.Writers;
import java.util.Comparator;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One member: the Raft core, the clients' sessions, and what joins them to the log. Nothing per entry or message
 * allocates.
 *
 * <p>The steps of an iteration ({@link ReplicaPort}) have their order for three reasons:
 * <ol>
 *   <li>Inputs precede timers, so that a member that was paused sees the leader's heartbeat before it starts an election.
 *   <li>Everything that appends precedes {@link #sendPending}, so that an iteration's entries share a frame and a flush.
 *   <li>Clients are answered last, when the commit index can't rise any more.
 * </ol>
 *
 * <p>Requests share an open batch. Raft must never see half of one, so each input to Raft first ends it.
 */
public final class Replica implements ReplicaPort {

    /**
     * Election timeouts for which a handover is waited for: three for the leader's attempt, and as many as an election
     * takes if the new leader is lost at once.
     */
    private static final int HANDOVER_TIMEOUTS = 6;

    private final ReplicaConfig config;
    private final ReplicaLog log;
    private final CoreTrace trace;
    private final MemberEvents events;
    private final Raft raft;
    private final ReplicaEnvironment environment;
    private final ReplicaConsensus consensus;
    private final Admin admin;
    private final Sessions sessions;
    private final ReplicaMetrics measures;
    private final PeerSettings peers;
    private final Levels levels;
    private final SpaceManager space;

    private final CatchUp catchUp;
    private final HungDiskGuard hungDisk;
    private final MarkTimer marks;
    private final ReplicatedTable table;
    private final Proposer proposer;

    private final EntrySender entrySender;
    private final BatchAssembler assembler;

    private final Streams streams;

    private final OutageTracker outages;

    private final List<BackgroundTask> tasks;
    private final ClusterIdCheck clusterIdCheck;

    private final FreshReads freshReads;
    private final UsersComparison users;
    private final Forwarding forwarding;
    private final ReplicaStatus status;
    private final PeerDirectory directory;
    private final MembershipTracker membershipTracker;
    private final MembershipChanges membershipChanges;
    private Membership reportedMembers;

    private long nowNs;

    private long progressNs;

    private long shutdownDeadlineNs = Long.MAX_VALUE;

    /**
     * Starts a member on what its log holds.
     *
     * @param traceOutput takes a trace of all that the core does; null for no trace
     * @param nowNs the monotonic clock
     */
    public Replica(
            final ReplicaConfig config,
            final ReplicaLog log,
            final PeerTransport transport,
            final ElectionTimeouts timeouts,
            final ReplicaEnvironment environment,
            final TraceOutput traceOutput,
            final long nowNs) {
        this.config = config;
        this.log = log;
        this.environment = environment;
        this.nowNs = nowNs;
        final PeerLimits limits = new PeerLimits(config.maxEntryBytes());
        final UnsafeBuffer identity = new UnsafeBuffer(0, 0);
        events = new MemberEvents(config.memberId(), log, environment);
        directory = config.newDirectory();
        membershipTracker = new MembershipTracker(config.memberId(), log, directory, transport);
        peers = new PeerSettings(config, directory, environment);
        levels = new Levels(config, log, directory, environment.settings().initialCompaction(), identity);

        catchUp = new CatchUp(log, config.electionTimeoutNs());
        final RaftConfig raftConfig = new RaftConfig(
                config.memberId(),
                config.membership(),
                config.heartbeatNs(),
                config.electionTimeoutNs(),
                config.longestCampaignNs(),
                identity);
        trace = traceOutput == null
                ? new CoreTrace(log)
                : new ActionTrace(config.memberId(), config.membership(), log, traceOutput);

        entrySender = new EntrySender(log.reader(), transport, environment, limits);
        final ReplicaEffects effects =
                new ReplicaEffects(log, transport, environment, events, levels, entrySender, limits);
        raft = new Raft(
                raftConfig,
                trace.log(),
                trace.effects(effects),
                timeouts,
                log.term(),
                log.votedFor(),
                log.isBlank(),
                log.commitWatermark(),
                nowNs);

        table = new ReplicatedTable(
                log, environment.settings().tableLimits(), new ImpliedRows(), environment.host()::beforeTableGrowth);

        log.duringLargeBatch(this::sendProgress);
        table.rows().duringScans(this::sendProgress);
        assembler = new BatchAssembler(table.memory(), limits);
        proposer = new Proposer(raft, log, table);
        streams = new Streams(log, table, proposer, config.maxEntryBytes());
        final CarriedEntries carried = new CarriedEntries(log, table, proposer, streams);
        space = new SpaceManager(
                new ReplicaSpaceHost(config, environment, peers, events, this::sessions),
                raft,
                log,
                table,
                proposer,
                streams,
                carried,
                nowNs);
        effects.use(space);
        streams.failures().checkDiskWith(() -> space.hasRoom(DiskUse.MESSAGES));
        membershipChanges = new MembershipChanges(
                config.memberId(),
                raft,
                directory,
                environment.host()::maxPeers,
                space::lacksSpace,
                config.heartbeatNs(),
                config.electionTimeoutNs(),
                nowNs);
        users = new UsersComparison(config.memberId(), directory, transport, environment);
        status = new ReplicaStatus(
                config,
                log,
                raft,
                directory,
                environment.host(),
                levels,
                space,
                carried,
                membershipChanges,
                users,
                nowNs);

        freshReads = new FreshReads(config, raft, trace, transport);
        final Writers writers = new Writers(log, table, proposer, config.newClusterIdHigh() ^ nowNs);
        consensus = new ReplicaConsensus(
                config,
                log,
                raft,
                trace,
                environment.host(),
                space,
                proposer,
                freshReads,
                directory,
                levels,
                new ReplicationProgress(raft, log, entrySender));
        consensus.time(nowNs);
        admin = new ReplicaAdmin(
                raft,
                consensus,
                environment,
                events.recent(),
                levels,
                space,
                status,
                proposer,
                streams,
                membershipChanges);
        final TrackedJobs jobs = new TrackedJobs(raft, table.rows(), proposer, streams, space::isFull);
        sessions = new Sessions(
                new Ports(consensus, new ReplicaLogView(log, raft, carried), admin, proposer, writers, streams, jobs),
                new SessionSettings(
                        config.maxEntryBytes(),
                        SessionSettings.DEFAULT_MAX_PENDING_REPLIES,
                        HANDOVER_TIMEOUTS * config.electionTimeoutNs(),
                        table.limits().allowsLargeRequests() ? RequestLimits.LARGE : RequestLimits.SMALL));
        sessions.setPolicy(environment.host().accessPolicy());
        sessions.node().isReadOnly = environment.settings().isReadOnly();
        status.sessions(sessions);
        forwarding = new Forwarding(
                raft,
                sessions,
                transport,
                limits,
                environment.settings().forwardMode(),
                environment.host()::hasHeapForSessions,
                config.newClusterIdLow() + nowNs);
        log.listen(LogListener.both(table, forwarding.logListener()));
        final LagCollector lags =
                new LagCollector(raft, log, table.rows(), streams, environment.listener()::onGroupWarning);
        streams.scheduleWarnings().logTo(environment.listener()::onGroupWarning);
        streams.room().logTo(environment.listener()::onGroupWarning);
        final Scheduler scheduler = new Scheduler(raft, table.rows(), proposer, streams, space::moveRefusal);
        measures = new ReplicaMetrics(config, raft, lags, scheduler);
        hungDisk = new HungDiskGuard(config.electionTimeoutNs(), nowNs);
        marks = new MarkTimer(log);
        clusterIdCheck = new ClusterIdCheck(config, log, raft, directory);
        final DeliveryTimeWriter deliveryTimes = new DeliveryTimeWriter(
                raft, table.rows(), proposer, streams, sessions.node().blockedReaders()::wakeAll, config.heartbeatNs());
        final BooleanSupplier hasRoom = () -> space.hasRoom(DiskUse.UPDATES);
        outages = new OutageTracker(raft, table, streams.groups(), hasRoom, deliveryTimes, config.electionTimeoutNs());
        streams.groups().beforeSearch(outages::updateForRequest);
        final ReplicaTasks all = new ReplicaTasks(raft, log, table, proposer, streams, space, lags, scheduler, jobs);
        tasks = environment.settings().isReadOnly()
                ? all.readOnly()
                : all.of(outages, deliveryTimes, membershipChanges, environment.listener()::onGroupWarning);
        followMembership();
    }

    private void followMembership() {
        if (raft.leaderId() != Raft.NONE) {
            directory.onLeader(raft.leaderId());
        }
        if (membershipTracker.update()) {
            peers.onMembership();
            levels.onMembership();
            space.onMembership();
            entrySender.onMembership(directory.members());
            measures.onMembership(directory.members());
            if (!directory.members().equals(reportedMembers)) {
                reportedMembers = directory.members();
                events.onMembership(reportedMembers);
            }
        }
    }

    // Inputs.

    @Override
    public void time(final long now, final long wallClockMs) {
        proposer.endBatch();
        nowNs = now;
        log.reader().collectReads();
        // The clocks come first, because everything else reads them.
        raft.time(now, wallClockMs);
        consensus.time(now);
        sessions.node().onIteration();
        // The rest prepares what requests are checked against: free space, due times and rights.
        space.beforeRequests(now);
        streams.time(wallClockMs, !environment.settings().isReadOnly() && space.trustsClock(now, wallClockMs));
        streams.dueClock().time(now, wallClockMs);
        environment.listener().onIteration(now);
        outages.update();
        sessions.setPolicy(environment.host().accessPolicy());
    }

    @Override
    public void onClockConfirmed(final long wallClockMs) {
        streams.dueClock().confirm(wallClockMs);
    }

    @Override
    public void onClockMajority(final boolean agrees) {
        streams.dueClock().setMajority(agrees);
    }

    @Override
    public void onDurable(final long durableSeq, final long flushedSeq) {
        proposer.endBatch();
        log.onFlushed(flushedSeq);
        membershipTracker.onFlushed(flushedSeq);
        trace.onDurable(durableSeq);
        raft.onDurable(durableSeq);
    }

    @Override
    public void onPeerMessage(final int from, final PeerMessage message) {
        proposer.endBatch();
        if (message instanceof BatchPart part) {
            onBatchPart(from, part);
            return;
        }
        if (message instanceof ForwardMessage forward) {
            forwarding.onMessage(from, forward);
            return;
        }
        if (message instanceof ReadIndexMessage read) {
            freshReads.onMessage(from, read);
            return;
        }
        if (message instanceof UsersDigest digest) {
            users.onDigest(from, digest);
            return;
        }
        if (message instanceof MembersMessage members) {
            membershipTracker.onMessage(members);
            followMembership();
            return;
        }
        if (message instanceof AppendEntries entries && hungDisk.drops(entries, raft, nowNs)) {
            return;
        }
        trace.onMessage(from, message);
        if (message instanceof AppendEntries entries && entries.prevIndex() == 0 && entries.term() >= raft.term()) {
            clusterIdCheck.checkFounding(from, entries);
        } else if (message instanceof VoteRequest request) {
            events.onVoteRequest(from, request);
        } else if (message instanceof StartLog start && start.term() >= raft.term()) {
            clusterIdCheck.checkSnapshot(from, start);
        } else if (message instanceof AppendReply reply) {
            space.onReply(from, reply);
        }
        raft.onMessage(from, message);
        followMembership();
        if (message instanceof AppendEntries entries && entries.term() == raft.term()) {
            catchUp.onLeaderCommit(raft, entries.leaderCommit(), nowNs);
        }
    }

    /** From its second call in an iteration on, tells the others that this member is busy, not dead. */
    private void sendProgress() {
        if (progressNs != nowNs) {
            progressNs = nowNs;
            return;
        }

        directory.members().ids().filter(id -> id != config.memberId()).forEach(this::sendProgressTo);
    }

    /** Like any message, it may name only a term that is on disk. */
    private void sendProgressTo(final int member) {
        if (raft.isHardStateDurable() && !raft.isDiskStalled()) {
            entrySender.sendProgress(member, config.memberId(), raft.term());
        }
    }

    private void onBatchPart(final int from, final BatchPart part) {
        raft.onAlive(from);
        raft.onEntriesInFlight(from, part.term());
        if (from == raft.leaderId() && part.term() == raft.term()) {
            sendProgressTo(from);
        }
        final PeerMessage whole = part.isEmpty()
                ? null
                : part.term() < raft.term() ? assembler.withoutEntries(part) : assembler.add(part);
        if (whole != null) {
            onPeerMessage(from, whole);
            assembler.releaseIfComplete();
        }
    }

    @Override
    public boolean hasReceivedEnough() {
        return table.hasReceivedEnough();
    }

    @Override
    public void onPeerAlive(final int member) {
        raft.onAlive(member);
    }

    @Override
    public void onEntriesInFlight(final int from, final long term) {
        raft.onEntriesInFlight(from, term);
    }

    @Override
    public void onPeerGreeting(final int member, final MemberSettings settings) {
        trace.onGreeting(member, settings.blank(), settings.haveMembersChanged());
        levels.onGreeting(member, settings);
        peers.onGreeting(member, settings);
        membershipChanges.onAddresses(member, settings.addresses());
        raft.onGreeting(member, settings.blank(), settings.electionTimeoutNs());
        if (settings.haveMembersChanged()) {
            clusterIdCheck.onMembersChangedElsewhere();
            raft.onMembersChangedElsewhere();
        }
    }

    @Override
    public void onRemoved(final int reporter) {
        environment.host().onRemoved(reporter);
    }

    @Override
    public PeerDirectory directory() {
        return directory;
    }

    @Override
    public void onPeerConnection(final int member, final boolean up) {
        proposer.endBatch();
        freshReads.onConnection(member);
        users.onConnection(member, nowNs);
        forwarding.onConnection(member);
        entrySender.onConnection(member);
        trace.onConnection(member, up);
        events.onConnection(member, up);
        levels.onConnection(member, up);
        space.onConnection(member, up);
        if (!up) {
            membershipChanges.onAddresses(member, null);
        }
        membershipTracker.onConnection(member, up);
        raft.onConnection(member, up);
    }

    @Override
    public Sessions sessions() {
        return sessions;
    }

    @Override
    public void fireTimers() {
        // The requests that no socket has started, while they can still join the open batch. Forwarding comes first,
        // because it
        // closes the sessions of an earlier term. Blocked readers come last, so that they see all of the iteration's
        // messages.
        forwarding.onIteration();
        sessions.serveAppendQueue();
        sessions.wakeBlockedReaders();
        proposer.endBatch();
        // A timer may end the term or the leadership, and with it what was collected for them.
        raft.fireTimers();
        assembler.onTerm(raft.term());
        proposer.staged().discardIfStale();
        // The tasks need the table, which must be loaded and not held by a transaction. Clients have had the log's room
        // first.
        table.onIteration();
        for (int i = 0; i < tasks.size() && !proposer.staged().isOpen(); i++) {
            assert streams.endSelection();
            tasks.get(i).onIteration(nowNs);
        }
        marks.fire(nowNs);
        users.onIteration(nowNs);
        events.noteObstacle(raft, nowNs);
    }

    @Override
    public void sendPending() {
        proposer.endBatch();
        followMembership();
        forwarding.sendRequests();
        // A reply to this member's own fresh read lets it ask again, and Raft then starts that round at once.
        freshReads.sendReplies();
        freshReads.sendRequest(nowNs);
        raft.sendPending();
        freshReads.sendReplies(); // A cluster of one has confirmed that round already.
        events.noteVote();
        measures.onIteration(log.lastIndex(), nowNs);
        marks.schedule(nowNs);
        trace.flush();
    }

    /** Writes the rest of the trace, which a process that ends would not write any more. */
    public void flushTrace() {
        trace.flush();
    }

    @Override
    public void answerClients() {
        // Forwarded replies come first, so that the requests behind them in a pipeline can continue in this iteration.
        forwarding.answerClients();
        sessions.onProgress();
    }

    @Override
    public long deadlineNs() {
        long deadlineNs = Math.min(
                Math.min(raft.deadlineNs(), sessions.deadlineNs()), Math.min(shutdownDeadlineNs, marks.deadlineNs()));
        for (int i = 0; i < tasks.size() && !proposer.staged().isOpen(); i++) {
            deadlineNs = Math.min(deadlineNs, tasks.get(i).deadlineNs(nowNs));
        }
        return table.isBusy() || freshReads.isRequestDue(nowNs)
                ? nowNs
                : Math.min(deadlineNs, forwarding.deadlineNs(nowNs));
    }

    // What the driver asks.

    /** Whether this member leads and is handing over. */
    public boolean isTransferring() {
        return raft.isTransferring();
    }

    /** Whether this member has caught up, and could replace another as the leader. */
    public boolean couldTakeOver() {
        final Membership members = raft.membership();
        return members.size() > 1
                && members.isVoter(config.memberId())
                && catchUp.isCaughtUp(raft, nowNs)
                && !table.isBusy();
    }

    @Override
    public ReplicaFigures figures() {
        return measures.stats(admin.status(), catchUp.isCaughtUp(raft, nowNs), space.trimTotals(), sessions);
    }

    @Override
    public boolean isBatching() {
        return raft.isBatching();
    }

    @Override
    public boolean isQuiescent() {
        return raft.isQuiescent() && !forwarding.servesOtherMembers();
    }

    @Override
    public long lastRecordSeq() {
        proposer.endBatch(); // A flush never ends within a batch.
        return log.lastRecordSeq();
    }

    @Override
    public boolean needsDiskFlush() {
        return hasUnflushedHardState() || membershipTracker.isUnflushed();
    }

    public boolean hasUnflushedHardState() {
        return !raft.isHardStateDurable();
    }

    /** See {@link Raft#votedFor}. */
    public int votedFor() {
        return raft.votedFor();
    }

    @Override
    public long term() {
        return raft.term();
    }

    @Override
    public boolean isLeader() {
        return raft.role() == RoleKind.LEADER;
    }

    @Override
    public boolean handOver(final IntPredicate isFit) {
        return raft.membership()
                .voterIds()
                .filter(member -> member != config.memberId() && isFit.test(member))
                .boxed()
                .sorted(Comparator.comparingLong(raft::matchIndex).reversed())
                .anyMatch(member -> raft.transferLeadership(member) == null);
    }

    @Override
    public long lastTimestampMs() {
        return log.lastTimestampMs();
    }

    public ReplicatedTable table() {
        return table;
    }

    public RoleKind role() {
        return raft.role();
    }

    public long commitIndex() {
        return raft.commitIndex();
    }

    @Override
    public boolean isBlank() {
        return raft.isBlank();
    }

    @Override
    public MemberSettings settings() {
        return new MemberSettings(
                isBlank(),
                config.electionTimeoutNs(),
                speaks(),
                Level.NEWEST,
                peers.all(),
                directory.members().isChanged(),
                directory.ownAddresses());
    }

    @Override
    public int speaks() {
        return levels.ownLevel();
    }

    @Override
    public int neededLevel() {
        return levels.neededLevel();
    }

    @Override
    public String levelRefusal(final int speaks, final int supports) {
        return levels.refusal(speaks, supports);
    }

    @Override
    public long clusterIdHigh() {
        return clusterIdCheck.isClusterKnown() ? status.clusterIdHigh() : 0;
    }

    @Override
    public long clusterIdLow() {
        return clusterIdCheck.isClusterKnown() ? log.clusterIdLow() : 0;
    }

    // The end.

    /** Hands leadership to the most up-to-date follower, if this member leads and has one. */
    public void beginShutdown() {
        space.onShutdown(nowNs);
        final int successor = raft.mostUpToDateFollower();
        shutdownDeadlineNs = nowNs;
        if (successor != Raft.NONE && raft.transferLeadership(successor) == null) {
            shutdownDeadlineNs = nowNs + HANDOVER_TIMEOUTS * config.electionTimeoutNs();
        }
    }

    public void drain(final DrainStage stage) {
        sessions.drain(stage);
        proposer.endBatch();
    }

    /** Whether another member leads, or this one could not hand over. */
    public boolean isShutdownReady() {
        final boolean isOver = raft.role() == RoleKind.LEADER ? !raft.isTransferring() : raft.leaderId() != Raft.NONE;
        return isOver || nowNs >= shutdownDeadlineNs;
    }
}
