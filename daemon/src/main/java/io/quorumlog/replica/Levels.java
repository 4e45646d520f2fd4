package io.quorumlog.replica;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.membership.PerMember;
import io.quorumlog.raft.Membership;
import io.quorumlog.raft.Raft;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.space.SpaceManager;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.state.Compaction;
import io.quorumlog.status.LevelMessages;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The cluster's {@link Level}: what each member speaks, and when a leader raises the level. It rises by itself to what
 * all members have spoken for a day, so that an operator who finds a fault soon after an upgrade can still downgrade.
 * There is no such wait in a new cluster, nor when a disk would fill because retention needs the level. An
 * existing cluster passes {@link Level#HIGHEST_AUTOMATIC} only by command.
 */
final class Levels {
    /** What another member said when it was last connected; zeros if it never was. */
    private static final class Peer {
        int speaks;
        int supports;
        boolean isConnected;
        /** Since when it has spoken that level. */
        long sinceNs;
    }

    private final ReplicaConfig config;
    private final PeerDirectory directory;
    private final ReplicaLog log;
    private final PeerSettings peers;
    private final PerMember<Peer> others = new PerMember<>(id -> new Peer());
    private final long startedNs;

    private long nextLookNs;

    private final UnsafeBuffer identity;
    private final UnsafeBuffer identityBytes = new UnsafeBuffer(new byte[ClusterIdentity.MAX_LENGTH]);
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[Short.BYTES + 1]);

    /** @param identity becomes the first entry of a cluster that this member would found now */
    Levels(
            final ReplicaConfig config,
            final ReplicaLog log,
            final PeerDirectory directory,
            final PeerSettings peers,
            final UnsafeBuffer identity,
            final long nowNs) {
        this.config = config;
        this.directory = directory;
        this.log = log;
        this.peers = peers;
        this.identity = identity;
        startedNs = nowNs;
        nextLookNs = nowNs;
        encodeIdentity();
    }

    /** What this member speaks: what it is set to, but never less than its log is written in. */
    int ownLevel() {
        return Math.max(config.maxLevel(), log.nextLevel());
    }

    /** What a member speaks, as it said when it was connected last; 0 if it never was. */
    int speaks(final int member) {
        return member == config.memberId() ? ownLevel() : others.of(member).speaks;
    }

    /** The newest level of a member's version, as it said when it was connected last; 0 if it never was. */
    int supports(final int member) {
        return member == config.memberId() ? Level.NEWEST : others.of(member).supports;
    }

    /** A member that does not agree to the level that retention needs, this one first; 0 if none is known. */
    int blockingMember() {
        if (ownLevel() < Level.RETENTION) {
            return config.memberId();
        }
        for (int i = 0; i < others.size(); i++) {
            if (others.at(i).speaks != 0 && others.at(i).speaks < Level.RETENTION) {
                return others.id(i);
            }
        }
        return 0;
    }

    /** What an operator must do so that retention can work. */
    String howToRaise() {
        final int member = blockingMember();
        if (member != 0) {
            return "Member " + member + " allows only level " + speaks(member) + ": "
                    + LevelMessages.remedy(supports(member), Level.RETENTION);
        }
        return (peers.isNewCluster()
                        ? "The level rises as soon as all members are connected"
                        : "The level rises a day after all members allow it")
                + ". If all connected members allow it, the command LEVEL " + Level.RETENTION
                + " raises it immediately, which rules out a downgrade";
    }

    void onGreeting(final int member, final MemberSettings settings, final long nowNs) {
        final Peer peer = others.of(member);
        peer.supports = settings.supports();
        if (settings.speaks() != peer.speaks) {
            peer.speaks = settings.speaks();
            peer.sinceNs = nowNs;
        }
    }

    void onMembership() {
        others.removeIf((id, peer) -> !directory.isPeer(id) && !peer.isConnected);
    }

    void onConnection(final int member, final boolean up) {
        others.of(member).isConnected = up;
        encodeIdentity();
    }

    /** A new cluster begins on the level that all members speak, if all are there to say so. */
    private void encodeIdentity() {
        final int level = areAllConnected() ? spokenByAll() : Level.FIRST;
        final int length = new ClusterIdentity(
                        config.newClusterIdHigh(), config.newClusterIdLow(), config.membership(), level)
                .encode(identityBytes, 0);
        identityBytes.putByte(length, peers.initialCompaction().code());
        identity.wrap(identityBytes, 0, length + (setsInitialCompaction(level) ? 1 : 0));
    }

    private boolean setsInitialCompaction(final int level) {
        return level >= Level.VERSION_0_4 && peers.initialCompaction() != Compaction.OFF;
    }

    private boolean areAllConnected() {
        final Membership members = directory.members();
        for (int i = 0; i < members.size(); i++) {
            if (members.id(i) != config.memberId() && !others.of(members.id(i)).isConnected) {
                return false;
            }
        }
        return true;
    }

    /** The highest level that all connected members speak. */
    int spokenByAll() {
        int level = ownLevel();
        for (int i = 0; i < others.size(); i++) {
            if (others.at(i).isConnected) {
                level = Math.min(level, others.at(i).speaks);
            }
        }
        return level;
    }

    private int automaticLevel() {
        return peers.isNewCluster() ? spokenByAll() : Math.min(spokenByAll(), Level.HIGHEST_AUTOMATIC);
    }

    /**
     * How long it takes until the level rises by itself, if all stays as it is.
     *
     * @return -1 if it does not rise
     */
    long risesInNs(final long nowNs) {
        if (!areAllConnected() || automaticLevel() <= log.nextLevel()) {
            return -1;
        }
        if (peers.isNewCluster()) {
            return 0;
        }
        long latestNs = startedNs;
        for (int i = 0; i < others.size(); i++) {
            latestNs = others.at(i).isConnected ? Math.max(latestNs, others.at(i).sinceNs) : latestNs;
        }
        return Math.max(0, latestNs + config.levelProbationNs() - nowNs);
    }

    /** Raises the level if that is due and this member leads. Costs next to nothing otherwise. */
    void onIteration(final Raft raft, final SpaceManager space, final long nowNs) {
        if (nowNs >= nextLookNs) {
            nextLookNs = nowNs + config.heartbeatNs();
            if (raft.role() == RoleKind.LEADER && risesInNs(nowNs) == 0) {
                raise(raft, automaticLevel());
            } else if (raft.role() == RoleKind.LEADER && isRetentionLevelAllowed() && space.isUrgent()) {
                raise(raft, Level.RETENTION);
            }
        }
    }

    /** Whether the level is too low for retention, and no member is known to object to raising it. */
    private boolean isRetentionLevelAllowed() {
        return log.nextLevel() < Level.RETENTION && Math.min(ownLevel(), peers.lowestLevel()) >= Level.RETENTION;
    }

    /**
     * Appends the entry that raises the level.
     *
     * @return its index, or {@link Raft#NOT_ACCEPTED}
     */
    long raise(final Raft raft, final int level) {
        // A cluster that was bootstrapped while a member was missing has had no streams yet.
        if (setsInitialCompaction(level) && peers.isNewCluster() && log.nextLevel() < Level.STREAMS) {
            return setCompaction(raft, level, peers.initialCompaction());
        }
        payload.putShort(0, (short) level, LITTLE_ENDIAN);
        return raft.proposeControl(RecordKind.LEVEL, payload, 0, Short.BYTES);
    }

    /** Like {@link #raise}, with a compaction mode. */
    long setCompaction(final Raft raft, final int level, final Compaction mode) {
        payload.putShort(0, (short) level, LITTLE_ENDIAN);
        payload.putByte(Short.BYTES, mode.code());
        return raft.proposeControl(RecordKind.LEVEL, payload, 0, payload.capacity());
    }
}
