package io.quorumlog.replica;

import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.AppendReply;
import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.peer.StartLog;
import io.quorumlog.codec.peer.VoteReply;
import io.quorumlog.log.DiskWait;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.membership.PeerTransport;
import io.quorumlog.raft.RaftEffects;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.space.SpaceManager;
import org.agrona.MutableDirectBuffer;

/** Carries out the core's effects: frames go to the transport, entries from the log straight into them. */
final class ReplicaEffects implements RaftEffects {
    private final ReplicaLog log;
    private final PeerTransport transport;
    private final ReplicaEnvironment environment;
    private final MemberEvents events;
    private final Levels levels;
    private SpaceManager space;
    /** The most bytes of entries in one message: no member takes more. */
    private final int maxEntriesBytes;

    private final EntrySender entries;
    private final DiskWait snapshotRead;

    private final StartLog begin = new StartLog();

    ReplicaEffects(
            final ReplicaLog log,
            final PeerTransport transport,
            final ReplicaEnvironment environment,
            final MemberEvents events,
            final Levels levels,
            final EntrySender entries,
            final PeerLimits limits) {
        this.log = log;
        snapshotRead = new DiskWait(log.reader().reads());
        this.transport = transport;
        this.environment = environment;
        this.events = events;
        this.levels = levels;

        maxEntriesBytes = limits.maxFrameBytes() - AppendEntries.LENGTH;
        this.entries = entries;
    }

    /** To be called before the core sends anything. The manager needs the core, and the core needs these effects. */
    void use(final SpaceManager manager) {
        space = manager;
    }

    @Override
    public void send(final int to, final PeerMessage message) {
        if (message instanceof AppendReply reply) {
            space.report(reply);
        }
        final int length = message.frameLength();
        final MutableDirectBuffer target = transport.claim(to, length);
        if (target != null) {
            target.putBytes(transport.claimedOffset(), message.buffer(), message.offset(), length);
            transport.commit(length);
        }
        if (message instanceof VoteReply reply) {
            events.onVoteReply(to, reply);
        }
    }

    @Override
    public long sendEntries(final int to, final AppendEntries message, final long firstIndex, final int maxBytes) {
        final long last = lastIndexFor(to);
        return firstIndex > last || !space.maySendTo(to)
                ? firstIndex - 1
                : entries.send(to, message, firstIndex, last, maxBytes);
    }

    /** A member that does not speak the level to come gets no entry from the one on that raises it. */
    private long lastIndexFor(final int member) {
        if (levels.speaks(member) >= log.nextLevel()) {
            return Long.MAX_VALUE;
        }
        return log.pendingLevelIndex() == Long.MAX_VALUE ? 0 : log.pendingLevelIndex() - 1;
    }

    @Override
    public boolean sendSnapshot(final int to, final StartLog message) {
        if (!snapshotRead.run(log.reader()::snapshot)) {
            return false;
        }
        final MutableDirectBuffer target = transport.claim(to, StartLog.LENGTH + maxEntriesBytes);
        if (target == null || levels.speaks(to) < log.level()) {
            return false;
        }
        final int offset = transport.claimedOffset();
        target.putBytes(offset, message.buffer(), message.offset(), StartLog.LENGTH);
        final int length = log.reader().copySnapshot(target, offset + StartLog.LENGTH);
        begin.wrapForState(target, offset).stateBytes(length);
        transport.commit(StartLog.LENGTH + length);
        return true;
    }

    @Override
    public void onCommit(final long commitIndex) {
        log.onCommit(commitIndex);
        events.onCommit(commitIndex);
    }

    @Override
    public void onVoteWithheld(final int candidate, final long term, final String reason) {
        events.onVoteWithheld(candidate, term, reason);
        environment.listener().onVoteWithheld(candidate, term, reason);
    }

    @Override
    public void onFarMember(final int member, final long roundTripNs, final long fittingTimeoutNs) {
        environment.listener().onFarMember(member, roundTripNs, fittingTimeoutNs);
    }

    @Override
    public void beforeBlankStateEnds(final int leaderId) {
        environment.host().beforeBlankStateEnds(leaderId);
    }

    @Override
    public void onBlankStateEnded(final long term, final int leaderId) {
        events.onBlankStateEnded(term, leaderId);
        environment.listener().onBlankStateEnded(term, leaderId);
    }

    @Override
    public void onRole(final RoleKind role, final long term, final int leaderId, final String reason) {
        events.onRole(role, term, leaderId, reason);
        environment.listener().onRole(role, term, leaderId, reason);
    }
}
