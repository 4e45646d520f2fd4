package io.quorumlog.net.peer;

import io.quorumlog.codec.peer.Handshake;
import io.quorumlog.codec.record.Level;
import io.quorumlog.net.io.NetSettings;
import io.quorumlog.raft.Membership;
import io.quorumlog.replica.MemberSettings;
import io.quorumlog.replica.ReplicaConfig.Retained;
import io.quorumlog.replica.ReplicaPort;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.tls.CertificateNames;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.agrona.MutableDirectBuffer;

/** Encodes this member's handshake, and validates the handshake of the remote end. */
final class PeerHandshake {
    private final int nodeId;
    private final Membership members;
    private final NetSettings settings;
    private final PeerLinks links;
    private final ReplicaPort replica;
    private final Handshake handshake = new Handshake();
    private final long incarnation = ThreadLocalRandom.current().nextLong();

    PeerHandshake(final NetSettings settings, final PeerLinks links, final ReplicaPort replica) {
        this.nodeId = settings.nodeId();
        this.members = settings.membership();
        this.settings = settings;
        this.links = links;
        this.replica = replica;
    }

    /**
     * @param refusesDuplicate whether this responds to a {@link #isDuplicateProcess duplicate process}
     * @return the frame's length
     */
    int encode(final MutableDirectBuffer buffer, final int offset, final boolean refusesDuplicate) {
        final MemberSettings own = replica.settings();
        final Retained retention = own.retention().get(nodeId);
        handshake
                .wrapAndEncode(buffer, offset, nodeId, replica.term())
                .clusterId(replica.clusterIdHigh(), replica.clusterIdLow())
                .blank(replica.isBlank())
                .refusesDouble(refusesDuplicate)
                .incarnation(incarnation)
                .members(members.ids().toArray())
                .levels(replica.speaks(), replica.level())
                .settings(settings.maxEntryBytes(), settings.electionTimeoutMs(), !settings.fsync())
                .retention(retention.bytes(), retention.ms())
                .extension(own.supports(), own.isNewCluster(), retention.freeBytes());
        own.retention().forEach((id, peer) -> {
            if (id != nodeId) {
                handshake.addPeer(id, peer.bytes(), peer.ms(), peer.freeBytes());
            }
        });
        return handshake.frameLength();
    }

    /** Extracts another member's state and settings from its handshake. */
    static MemberSettings settingsOf(final Handshake theirs) {
        final Map<Integer, Retained> retention = new TreeMap<>();
        for (int i = 0; i < theirs.peerCount(); i++) {
            retention.put(
                    theirs.peerId(i),
                    new Retained(theirs.peerRetainBytes(i), theirs.peerRetainMs(i), theirs.peerRetainFreeBytes(i)));
        }
        if (theirs.reportsRetention()) {
            retention.put(
                    theirs.from(), new Retained(theirs.retainBytes(), theirs.retainMs(), theirs.retainFreeBytes()));
        }
        return new MemberSettings(
                theirs.isBlank(),
                TimeUnit.MILLISECONDS.toNanos(theirs.electionTimeoutMs()),
                theirs.speaks(),
                theirs.supports(),
                theirs.isNewCluster(),
                retention);
    }

    /**
     * Returns the reason to refuse a connection with this handshake, or null if it is acceptable.
     *
     * @param dialed the link that opened the connection; null for an incoming connection
     */
    String refusal(final Handshake theirs, final PeerLink dialed) {
        if (theirs.protocolVersion() != Handshake.PROTOCOL_VERSION) {
            return "the peer uses protocol version " + theirs.protocolVersion() + ", but this member uses "
                    + Handshake.PROTOCOL_VERSION;
        }
        if (!hasOurMembers(theirs)) {
            return "the peer's cluster has members " + membersOf(theirs) + ", but this cluster has " + members;
        }
        if (theirs.from() == nodeId) {
            return "the peer claims to be member " + theirs.from() + ", which is this member's ID";
        }
        if (dialed != null && theirs.from() != dialed.id()) {
            return "member " + theirs.from() + " answers at the address of member " + dialed.id();
        }
        final PeerLink link = links.link(theirs.from());
        if (link == null) {
            return "member " + theirs.from() + " is not in this cluster";
        }
        if (dialed == null && link.dials()) {
            return "member " + theirs.from() + " opened the connection, but the member with the lower ID must open it";
        }
        final String foreign = clusterRefusal(theirs.from(), theirs.clusterIdHigh(), theirs.clusterIdLow());
        if (foreign != null) {
            return foreign;
        }
        final String tooOld = replica.levelRefusal(theirs.speaks(), theirs.supports());
        if (tooOld != null) {
            return tooOld;
        }
        if (theirs.level() > replica.speaks()) {
            return "the peer's cluster is at feature level " + theirs.level() + ", but this member supports only level "
                    + replica.speaks()
                    + (theirs.level() > Level.NEWEST
                            ? ": upgrade this member"
                            : ": set max-level=" + theirs.level()
                                    + " on this member, or remove the setting, and restart it");
        }
        if (dialed == null && isDuplicateProcess(theirs.from(), theirs.incarnation())) {
            return "another process is connected as member " + theirs.from() + ", from "
                    + link.current().address() + ": if one of the two runs on a copy of the other's data, stop it";
        }
        if (dialed != null && theirs.refusesDouble()) {
            return "member " + theirs.from() + " is connected with another process that runs as member " + nodeId
                    + ": if one of the two runs on a copy of the other's data, stop it";
        }
        return null;
    }

    /**
     * Whether this member ID is already connected from a different process. One of the two processes may be running on
     * a copy of the member's data: it would take the member's place and vote a second time, based on a stale log. A
     * restarted member is admitted soon, because its old connection is already closed or is about to time out.
     */
    boolean isDuplicateProcess(final int member, final long incarnation) {
        final PeerLink link = links.link(member);
        return link != null && link.current() != null && link.current().theirIncarnation() != incarnation;
    }

    /**
     * Returns the reason why a member cannot belong to this cluster, or null if it can. The IDs may differ only while
     * one side does not know its cluster ID yet, in which case both halves are 0.
     */
    String clusterRefusal(final int member, final long theirHigh, final long theirLow) {
        final long high = replica.clusterIdHigh();
        final long low = replica.clusterIdLow();
        if (!isClusterKnown() || (theirHigh | theirLow) == 0 || theirHigh == high && theirLow == low) {
            return null;
        }
        return "member " + member + " belongs to cluster " + ClusterIdentity.idText(theirHigh, theirLow)
                + ", but this member belongs to " + ClusterIdentity.idText(high, low);
    }

    /**
     * Returns the reason why a certificate cannot belong to the member, or null if it can or if there is no
     * certificate. Names are compared, never resolved.
     */
    String certificateRefusal(final int member, final X509Certificate certificate) {
        final String host = links.link(member).host();
        if (certificate == null || CertificateNames.isFor(certificate, host)) {
            return null;
        }
        return "its certificate is for " + CertificateNames.describe(certificate) + ", not for host " + host
                + " of member " + member;
    }

    /** Whether a certificate is for the host of any other member. */
    boolean isOfMember(final X509Certificate certificate) {
        for (final NetSettings.Peer peer : settings.peers()) {
            if (CertificateNames.isFor(certificate, peer.host())) {
                return true;
            }
        }
        return false;
    }

    /** Whether this member knows its cluster ID. Once known, the ID never changes. */
    boolean isClusterKnown() {
        return (replica.clusterIdHigh() | replica.clusterIdLow()) != 0;
    }

    private boolean hasOurMembers(final Handshake theirs) {
        if (theirs.memberCount() != members.size()) {
            return false;
        }
        for (int i = 0; i < members.size(); i++) {
            if (theirs.member(i) != members.id(i)) {
                return false;
            }
        }
        return true;
    }

    private static String membersOf(final Handshake theirs) {
        final int[] ids = new int[theirs.memberCount()];
        for (int i = 0; i < ids.length; i++) {
            ids[i] = theirs.member(i);
        }
        return Arrays.toString(ids);
    }
}
