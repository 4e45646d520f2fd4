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

/** Writes this member's handshake, and decides from the other end's handshake whether to refuse the connection. */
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
     * @param refusesDouble whether it answers the handshake of a {@link #isDouble double}
     * @return the frame's length
     */
    int encode(final MutableDirectBuffer buffer, final int offset, final boolean refusesDouble) {
        final MemberSettings own = replica.settings();
        final Retained retention = own.retention().get(nodeId);
        handshake
                .wrapAndEncode(buffer, offset, nodeId, replica.term())
                .clusterId(replica.clusterIdHigh(), replica.clusterIdLow())
                .blank(replica.isBlank())
                .refusesDouble(refusesDouble)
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

    /** What another member's handshake says about it. */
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
     * The reason to refuse a connection with this handshake, in words; null if there is none.
     *
     * @param dialed the link that dialed it; null where it was accepted
     */
    String refusal(final Handshake theirs, final PeerLink dialed) {
        if (theirs.protocolVersion() != Handshake.PROTOCOL_VERSION) {
            return "it speaks version " + theirs.protocolVersion() + " of the protocol, this member "
                    + Handshake.PROTOCOL_VERSION;
        }
        if (!hasOurMembers(theirs)) {
            return "its cluster has the members " + membersOf(theirs) + ", ours " + members;
        }
        if (theirs.from() == nodeId) {
            return "it claims to be member " + theirs.from() + ", as this member is";
        }
        if (dialed != null && theirs.from() != dialed.id()) {
            return "member " + theirs.from() + " answers at the address of member " + dialed.id();
        }
        final PeerLink link = links.link(theirs.from());
        if (link == null) {
            return "member " + theirs.from() + " is not of this cluster";
        }
        if (dialed == null && link.dials()) {
            return "member " + theirs.from() + " dialed, which is for the lower id to do";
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
            return "its cluster is of level " + theirs.level() + ", this member speaks only " + replica.speaks()
                    + (theirs.level() > Level.NEWEST
                            ? ": start the newer program here"
                            : ": set max-level=" + theirs.level() + " here, or remove the setting, and restart");
        }
        if (dialed == null && isDouble(theirs.from(), theirs.incarnation())) {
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
     * Whether there is already a connection with this member, but with another process. One of the two may run on a
     * copy of the member's data: it would take the member's place and vote a second time, for a log that is long past.
     * A member that has restarted is let in soon: its old connection is closed by then, or soon ended for its silence.
     */
    boolean isDouble(final int member, final long incarnation) {
        final PeerLink link = links.link(member);
        return link != null && link.current() != null && link.current().theirIncarnation() != incarnation;
    }

    /**
     * The reason why a member can't belong to this member's cluster, in words; null if it can. The ids may differ only
     * while one side does not know its cluster yet. Both halves of its id are 0 then.
     */
    String clusterRefusal(final int member, final long theirHigh, final long theirLow) {
        final long high = replica.clusterIdHigh();
        final long low = replica.clusterIdLow();
        if (!isClusterKnown() || (theirHigh | theirLow) == 0 || theirHigh == high && theirLow == low) {
            return null;
        }
        return "member " + member + " is of cluster " + ClusterIdentity.idText(theirHigh, theirLow) + ", this one of "
                + ClusterIdentity.idText(high, low);
    }

    /**
     * The reason why a certificate can't be that of a member, in words; null if it can, or if there is none. Names are
     * compared, never looked up.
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

    /** Whether this member knows which cluster it belongs to. Once known, that never changes. */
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
