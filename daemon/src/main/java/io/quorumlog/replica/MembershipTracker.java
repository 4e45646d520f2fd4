package io.quorumlog.replica;

import io.quorumlog.codec.peer.MembersMessage;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.raft.Membership;
import java.util.Map;
import java.util.TreeMap;
import org.agrona.MutableDirectBuffer;

/** Keeps the {@link PeerDirectory} up to date, and announces the newest committed membership to connected nodes. */
final class MembershipTracker {
    private final int self;
    private final ReplicaLog log;
    private final PeerDirectory directory;
    private final PeerTransport transport;
    private final MembersMessage message = new MembersMessage();
    /** By connected node: the index of the membership that it was sent. */
    private final Map<Integer, Long> announced = new TreeMap<>();

    private int seenVersion = -1;
    private boolean isAnnouncementDue;

    MembershipTracker(
            final int self, final ReplicaLog log, final PeerDirectory directory, final PeerTransport transport) {
        this.self = self;
        this.log = log;
        this.directory = directory;
        this.transport = transport;
    }

    /** Returns true if the directory has changed since the last call. */
    boolean update() {
        directory.onLog(log.membership(), log.settledMembership());
        final boolean hasChanged = directory.version() != seenVersion;
        seenVersion = directory.version();
        if (hasChanged || isAnnouncementDue) {
            announce();
        }
        return hasChanged;
    }

    void onConnection(final int member, final boolean up) {
        if (up) {
            announced.put(member, 0L);
            announce();
        } else {
            announced.remove(member);
        }
    }

    void onMessage(final MembersMessage received) {
        final Membership theirs = Membership.of(received.entry(), received.index());
        // Only a blank member can be behind a recovery from a lost majority, and the old cluster's changes are void.
        if (theirs.entry().clusterIdHigh() == directory.clusterIdHigh() || log.isBlank()) {
            directory.onCommitted(theirs);
        }
    }

    private void announce() {
        isAnnouncementDue = false;
        final Membership settled = directory.settled();
        if (settled == null) {
            return;
        }
        announced.replaceAll((to, index) -> index < settled.index() && send(to, settled) ? settled.index() : index);
    }

    private boolean send(final int to, final Membership settled) {
        final byte[] payload = settled.entry().encode();
        final int length = MembersMessage.LENGTH + payload.length;
        final MutableDirectBuffer target = transport.claim(to, length);
        if (target == null) {
            isAnnouncementDue = true;
            return false;
        }
        message.wrapAndEncode(target, transport.claimedOffset(), self, settled.index(), payload);
        transport.commit(length);
        return true;
    }
}
