package io.quorumlog.replica;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.membership.PerMember;
import io.quorumlog.raft.Raft;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.state.Compaction;
import io.quorumlog.status.LevelMessages;
import org.agrona.concurrent.UnsafeBuffer;

/** The cluster's {@link Level}: what each member allows, the level of a new cluster, and the entries that raise it. */
final class Levels {
    /** What another member said when it was last connected; zeros if it never was. */
    private static final class Peer {
        int speaks;
        int supports;
        boolean isConnected;
    }

    private final ReplicaConfig config;
    private final PeerDirectory directory;
    private final ReplicaLog log;
    private final Compaction initialCompaction;
    private final PerMember<Peer> others = new PerMember<>(id -> new Peer());

    private final UnsafeBuffer identity;
    private final UnsafeBuffer identityBytes = new UnsafeBuffer(new byte[ClusterIdentity.MAX_LENGTH]);
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[Short.BYTES + 1]);

    /** @param identity becomes the first entry of a cluster that this member would found now */
    Levels(
            final ReplicaConfig config,
            final ReplicaLog log,
            final PeerDirectory directory,
            final Compaction initialCompaction,
            final UnsafeBuffer identity) {
        this.config = config;
        this.directory = directory;
        this.log = log;
        this.initialCompaction = initialCompaction;
        this.identity = identity;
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

    /** Why a member that allows only this level can't take part; null if it can. */
    String refusal(final int speaks, final int supports) {
        if (speaks >= neededLevel()) {
            return null;
        }
        final String need = log.level() < Level.OLDEST
                ? "this version needs level " + Level.OLDEST
                : "this cluster is at level " + log.level()
                        + (log.levelIndex() > 0 ? " since entry " + log.levelIndex() : "");
        return "it allows only level " + speaks + ", but " + need + ": "
                + LevelMessages.remedy(supports, neededLevel());
    }

    /**
     * The level that every other member must allow. It is at least {@link Level#OLDEST} even before the raise, because older
     * members could otherwise elect this one, which could then commit nothing.
     */
    int neededLevel() {
        return Math.max(Level.OLDEST, log.level());
    }

    void onGreeting(final int member, final MemberSettings settings) {
        final Peer peer = others.of(member);
        peer.supports = settings.supports();
        peer.speaks = settings.speaks();
    }

    void onMembership() {
        others.removeIf((id, peer) -> !directory.isPeer(id) && !peer.isConnected);
    }

    void onConnection(final int member, final boolean up) {
        others.of(member).isConnected = up;
        encodeIdentity();
    }

    /** A new cluster starts at the highest level that all connected members allow. */
    private void encodeIdentity() {
        final int length = new ClusterIdentity(
                        config.newClusterIdHigh(), config.newClusterIdLow(), config.membership(), spokenByAll())
                .encode(identityBytes, 0);
        identityBytes.putByte(length, initialCompaction.code());
        identity.wrap(identityBytes, 0, length + (initialCompaction == Compaction.OFF ? 0 : 1));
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

    /**
     * Appends the entry that raises the level.
     *
     * @return its index, or {@link Raft#NOT_ACCEPTED}
     */
    long raise(final Raft raft, final int level) {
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
