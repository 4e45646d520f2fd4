package io.quorumlog.replica;

import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.peer.StartLog;
import io.quorumlog.raft.RaftEffects;
import io.quorumlog.raft.RaftLog;
import io.quorumlog.raft.RoleKind;

/**
 * Carries out the core's effects and shows them to the trace. A message without entries is shown even if the connection
 * did not take it: it counts as lost on the way.
 */
final class TracedEffects implements RaftEffects {
    private final RaftEffects effects;
    private final RaftLog log;
    private final ActionTrace trace;

    TracedEffects(final RaftEffects effects, final RaftLog log, final ActionTrace trace) {
        this.effects = effects;
        this.log = log;
        this.trace = trace;
    }

    @Override
    public void send(final int to, final PeerMessage message) {
        effects.send(to, message);
        trace.onSent(to, message);
    }

    @Override
    public long sendEntries(final int to, final AppendEntries message, final long firstIndex, final int maxBytes) {
        final long lastIndex = effects.sendEntries(to, message, firstIndex, maxBytes);
        if (lastIndex >= firstIndex) {
            trace.onSent(to, message, log, firstIndex, lastIndex);
        }
        return lastIndex;
    }

    @Override
    public boolean sendSnapshot(final int to, final StartLog message) {
        final boolean sent = effects.sendSnapshot(to, message);
        if (sent) {
            trace.onBeginSent(to, message, log.baseIndex(), log.termAt(log.baseIndex()));
        }
        return sent;
    }

    @Override
    public void onCommit(final long commitIndex) {
        effects.onCommit(commitIndex);
        trace.onCommit(commitIndex);
    }

    @Override
    public void onVoteWithheld(final int candidate, final long term, final String reason) {
        effects.onVoteWithheld(candidate, term, reason);
    }

    @Override
    public void onFarMember(final int member, final long roundTripNs, final long fittingTimeoutNs) {
        effects.onFarMember(member, roundTripNs, fittingTimeoutNs);
    }

    @Override
    public void beforeBlankStateEnds(final int leaderId) {
        effects.beforeBlankStateEnds(leaderId);
    }

    @Override
    public void onBlankStateEnded(final long term, final int leaderId) {
        effects.onBlankStateEnded(term, leaderId);
    }

    @Override
    public void onRole(final RoleKind role, final long term, final int leaderId, final String reason) {
        trace.onRole(role, leaderId);
        effects.onRole(role, term, leaderId, reason);
    }
}
