package io.quorumlog.replica;

import io.quorumlog.codec.peer.MembersMessage;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.membership.PeerTransport;
import io.quorumlog.raft.Membership;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Keeps the {@link PeerDirectory} up to date, and announces the newest committed membership to connected nodes. */
@NullMarked
final class MembershipTracker {
    private final int self;
    private final ReplicaLog log;
    private final PeerDirectory directory;
    private final PeerTransport transport;
    private final MembersMessage message = new MembersMessage();
    /** By connected node: the index of the membership that it was sent. */
    private final Map<Integer, Long> announced = new TreeMap<>();

    private @Nullable Membership logged;
    /** The number of a record at or after the newest membership change. */
    private long changeSeq;

    private long flushedSeq;
    private int seenVersion = -1;
    private boolean isAnnouncementDue;

    MembershipTracker(
            final int self, final ReplicaLog log, final PeerDirectory directory, final PeerTransport transport) {
        this.self = self;
        this.log = log;
        this.directory = directory;
        this.transport = transport;
        logged = log.membership();
        readLog();
        directory.onStart(log.isBlank());
    }

    private void readLog() {
        final Membership settled = log.settledMembership();
        directory.onLog(log.membership(), settled != null ? settled : log.clusterMembers());
    }

    void onFlushed(final long recordSeq) {
        flushedSeq = recordSeq;
    }

    /**
     * Whether a membership change is not on disk yet. Even in page-cache mode it must not count before that: a sole voter
     * that forgot a promotion in a power loss would lead a cluster of its own.
     */
    boolean isUnflushed() {
        return flushedSeq < changeSeq;
    }

    /** Returns true if the directory has changed since the last call. */
    boolean update() {
        readLog();
        final boolean hasChanged = directory.version() != seenVersion;
        if (hasChanged && !Objects.equals(logged, log.membership())) {
            logged = log.membership();
            changeSeq = logged != null && logged.isChanged() ? log.lastRecordSeq() : changeSeq;
        }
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
