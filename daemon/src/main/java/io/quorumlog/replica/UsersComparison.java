package io.quorumlog.replica;

import io.quorumlog.auth.UsersState;
import io.quorumlog.codec.peer.UsersDigest;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.membership.PeerTransport;
import io.quorumlog.membership.PerMember;
import io.quorumlog.status.NodeStatus;
import java.util.concurrent.TimeUnit;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.NullMarked;

/** Compares this member's users with those of the connected members. Each node reads its own file, so they can differ unnoticed. */
@NullMarked
final class UsersComparison {
    /** An operator needs some time to install a file on all members. */
    private static final long PATIENCE_NS = TimeUnit.MINUTES.toNanos(1);

    private static final long CHECK_NS = TimeUnit.SECONDS.toNanos(1);

    private static final class Peer {
        long sent;
        long received;
        long equalNs;
        boolean isReported;
    }

    private final int self;
    private final PeerDirectory directory;
    private final PeerTransport transport;
    private final ReplicaEnvironment environment;
    private final PerMember<Peer> peers = new PerMember<>(id -> new Peer());
    private final UsersDigest message = new UsersDigest();
    private long nextCheckNs = Long.MIN_VALUE;

    UsersComparison(
            final int self,
            final PeerDirectory directory,
            final PeerTransport transport,
            final ReplicaEnvironment environment) {
        this.self = self;
        this.directory = directory;
        this.transport = transport;
        this.environment = environment;
    }

    /** The member may have restarted with other users. */
    void onConnection(final int member, final long nowNs) {
        peers.remove(member);
        peers.of(member).equalNs = nowNs;
    }

    void onDigest(final int member, final UsersDigest digest) {
        peers.of(member).received = digest.digest();
    }

    void onIteration(final long nowNs) {
        if (nowNs < nextCheckNs) {
            return;
        }
        nextCheckNs = nowNs + CHECK_NS;
        final long own = environment.host().usersState().digest();
        for (int slot = 0; slot < directory.members().size(); slot++) {
            final int id = directory.members().id(slot);
            if (id != self && environment.host().isConnected(id)) {
                compare(id, peers.of(id), own, nowNs);
            }
        }
    }

    private void compare(final int id, final Peer peer, final long own, final long nowNs) {
        final MutableDirectBuffer frame = peer.sent == own ? null : transport.claim(id, UsersDigest.LENGTH);
        if (frame != null) {
            message.wrapAndEncode(frame, transport.claimedOffset(), self, own);
            transport.commit(UsersDigest.LENGTH);
            peer.sent = own;
        }
        peer.equalNs = peer.received == own ? nowNs : peer.equalNs;
        final boolean differs = nowNs - peer.equalNs > PATIENCE_NS;
        if (differs && !peer.isReported) {
            environment.listener().onUsersDiffer(id);
        }
        peer.isReported = differs;
    }

    NodeStatus.UsersFile status() {
        final UsersState own = environment.host().usersState();
        return new NodeStatus.UsersFile(
                own.digest() == 0 ? "" : own.isFileInvalid() ? NodeStatus.UsersFile.INVALID : "ok",
                directory
                        .members()
                        .ids()
                        .filter(id -> id != self && peers.of(id).isReported)
                        .boxed()
                        .toList());
    }
}
