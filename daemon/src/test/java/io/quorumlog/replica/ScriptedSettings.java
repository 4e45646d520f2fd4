package io.quorumlog.replica;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.record.Level;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.Retained;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.raft.RaftEffects;
import io.quorumlog.space.SpaceHost;
import io.quorumlog.state.Compaction;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/** The settings of a member's peers, for tests of its disk space. The member leads alone, so its Raft core sends nothing. */
public final class ScriptedSettings {
    public final PeerDirectory directory;
    public final SpaceHost host;
    public final RaftEffects effects;
    private final PeerSettings peers;

    /** @param alone the same settings for a cluster of one */
    public ScriptedSettings(
            final ReplicaConfig config,
            final ReplicaConfig alone,
            final ReplicaLog log,
            final ReplicaEnvironment environment,
            final UnsafeBuffer identity) {
        directory = config.newDirectory();
        peers = new PeerSettings(config, directory, environment);
        final Levels levels = new Levels(alone, log, alone.newDirectory(), Compaction.OFF, identity);
        final MemberEvents events = new MemberEvents(config.memberId(), log, environment);
        final PeerLimits limits = new PeerLimits(config.maxEntryBytes());
        host = new ReplicaSpaceHost(config, environment, peers, events, () -> {
            throw new AssertionError("this member has no clients");
        });
        effects = new ReplicaEffects(
                log,
                new NoPeers(),
                environment,
                events,
                levels,
                new EntrySender(log.reader(), new NoPeers(), environment, limits),
                limits);
    }

    public void greet(final int member, final Map<Integer, Retained> settings) {
        peers.onGreeting(member, new MemberSettings(false, 0, Level.NEWEST, Level.NEWEST, settings, false, null));
    }

    public void onMembership() {
        peers.onMembership();
    }
}
