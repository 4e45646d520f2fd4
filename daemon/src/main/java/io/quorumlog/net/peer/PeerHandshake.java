package io.quorumlog.net.peer;

import io.quorumlog.codec.peer.Handshake;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.text.HostPort;
import io.quorumlog.log.Retained;
import io.quorumlog.membership.NodeAddresses;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.net.io.NetSettings;
import io.quorumlog.replica.MemberSettings;
import io.quorumlog.replica.ReplicaPort;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.tls.CertificateNames;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.agrona.MutableDirectBuffer;

/** Encodes this member's handshake, and validates the handshake of the remote end. */
final class PeerHandshake {
    /** The normal end of a probe that is answered. */
    static final String NO_CHANGE =
            "the members have not changed, so the member with the lower ID opens the connection";

    private final int nodeId;
    private final NetSettings settings;
    private final PeerLinks links;
    private final ReplicaPort replica;
    private final Handshake handshake = new Handshake();
    private final long incarnation = ThreadLocalRandom.current().nextLong();

    PeerHandshake(final NetSettings settings, final PeerLinks links, final ReplicaPort replica) {
        this.nodeId = settings.nodeId();
        this.settings = settings;
        this.links = links;
        this.replica = replica;
    }

    /**
     * @param to the receiver's ID; 0 if it has not identified itself yet
     * @param refusesDuplicate whether this responds to a {@link #isDuplicateProcess duplicate process}
     * @return the frame's length
     */
    int encode(final MutableDirectBuffer buffer, final int offset, final int to, final boolean refusesDuplicate) {
        final PeerDirectory directory = replica.directory();
        final MemberSettings own = replica.settings();
        final Retained retention = own.retention().get(nodeId);
        handshake
                .wrapAndEncode(buffer, offset, nodeId, replica.term())
                .clusterId(replica.clusterIdHigh(), replica.clusterIdLow())
                .blank(replica.isBlank())
                .refusesDouble(refusesDuplicate)
                .incarnation(incarnation)
                .members(directory.allIds())
                .levels(replica.speaks(), replica.neededLevel())
                .membership(directory.index(), directory.isJoining(), directory.isRemoved(to))
                .settings(settings.maxEntryBytes(), settings.electionTimeoutMs(), !settings.fsync())
                .retention(retention.bytes(), retention.ms())
                .extension(own.supports(), retention.freeBytes());
        own.retention().forEach((id, peer) -> {
            if (id != nodeId) {
                handshake.addPeer(id, peer.bytes(), peer.ms(), peer.freeBytes());
            }
        });
        if (own.addresses() != null) {
            handshake.addresses(own.addresses().peer(), own.addresses().client());
        }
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
        retention.put(theirs.from(), new Retained(theirs.retainBytes(), theirs.retainMs(), theirs.retainFreeBytes()));
        final List<String> addresses = theirs.addresses();
        return new MemberSettings(
                theirs.isBlank(),
                TimeUnit.MILLISECONDS.toNanos(theirs.electionTimeoutMs()),
                theirs.speaks(),
                theirs.supports(),
                retention,
                theirs.membersIndex() > PeerDirectory.FOUNDERS_INDEX,
                addresses.isEmpty() ? null : new NodeAddresses(addresses.get(0), addresses.get(1)));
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
        if (theirs.isShort()) {
            return "it runs version 0.1 or 0.2, but this version needs level " + Level.OLDEST + ": upgrade that member";
        }
        final PeerDirectory directory = replica.directory();
        final boolean isDynamic = isDynamic(theirs);
        final String foreign =
                clusterRefusal(theirs.from(), theirs.clusterIdHigh(), theirs.clusterIdLow(), theirs.isBlank());
        final String stranger =
                directory.refusal(theirs.from(), membersOf(theirs), theirs.membersIndex(), theirs.isJoining());
        if (stranger != null && !isDynamic) {
            return stranger;
        }
        if (theirs.from() == nodeId) {
            return "the peer claims to be member " + theirs.from() + ", which is this member's ID";
        }
        if (dialed != null && theirs.from() != dialed.id()) {
            return "member " + theirs.from() + " answers at the address of member " + dialed.id();
        }
        if (dialed != null && !isDynamic && nodeId > theirs.from()) {
            return NO_CHANGE;
        }
        if (foreign != null || stranger != null) {
            return foreign != null ? foreign : stranger;
        }
        if (!links.hasRoomFor(theirs.from())) {
            return "this member has memory for only " + links.maxPeers() + " peers: give it more memory or a higher"
                    + " -XX:MaxDirectMemorySize";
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
                    + links.link(theirs.from()).current().address()
                    + ": if one of the two runs on a copy of the other's data, stop it";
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
     * one side does not know its cluster ID yet, in which case both halves are 0, or while a blank member has not yet learned of
     * a recovery from a lost majority, which replaces the upper half.
     */
    String clusterRefusal(final int member, final long theirHigh, final long theirLow, final boolean isTheirsBlank) {
        final long high = replica.clusterIdHigh();
        final long low = replica.clusterIdLow();
        if (!isClusterKnown() || (theirHigh | theirLow) == 0 || theirHigh == high && theirLow == low) {
            return null;
        }
        if (theirLow == low && (isTheirsBlank || replica.isBlank())) {
            return null;
        }
        return "member " + member + " belongs to cluster " + ClusterIdentity.idText(theirHigh, theirLow)
                + ", but this member belongs to " + ClusterIdentity.idText(high, low)
                + (theirLow == low
                        ? ": the cluster was recreated with --survivor, so stop each old member, and add its machine"
                                + " again with an empty data directory and a new ID"
                        : "");
    }

    /**
     * Returns the reason why a certificate cannot belong to the member, or null if it can or if there is no
     * certificate. Names are compared, never resolved.
     */
    String certificateRefusal(final int member, final X509Certificate certificate) {
        if (certificate == null || isFor(certificate, member)) {
            return null;
        }
        return "its certificate is for " + CertificateNames.describe(certificate) + ", "
                + hosts(member)
                        .findFirst()
                        .map(host -> "not for host " + host + " of member " + member)
                        .orElse("but this node does not know the host of member " + member + ": add it to cluster");
    }

    /** Whether a certificate is for the host of any other member. */
    boolean isOfMember(final X509Certificate certificate) {
        return replica.directory().knownIds().anyMatch(member -> isFor(certificate, member));
    }

    private boolean isFor(final X509Certificate certificate, final int member) {
        return hosts(member).anyMatch(host -> CertificateNames.isFor(certificate, host));
    }

    private Stream<String> hosts(final int member) {
        return replica.directory().admittedAddresses(member).stream()
                .map(address -> HostPort.of(address).host());
    }

    /** Whether this member knows its cluster ID. Once known, the ID never changes. */
    boolean isClusterKnown() {
        return (replica.clusterIdHigh() | replica.clusterIdLow()) != 0;
    }

    private boolean isDynamic(final Handshake theirs) {
        return replica.directory().isDynamic()
                || theirs.isJoining()
                || theirs.membersIndex() > PeerDirectory.FOUNDERS_INDEX;
    }

    /** Whether the sender has data of a cluster. */
    static boolean hasCluster(final Handshake theirs) {
        return !theirs.isBlank() || (theirs.clusterIdHigh() | theirs.clusterIdLow()) != 0;
    }

    /** Whether an incoming connection only checks for a membership change, and there is none. */
    boolean isProbe(final Handshake theirs) {
        return theirs.from() > nodeId
                && !theirs.isShort()
                && !isDynamic(theirs)
                && Arrays.equals(membersOf(theirs), replica.directory().allIds());
    }

    /** Whether the handshake says that this node was removed, and comes from a member that can know. */
    boolean reportsRemoval(final Handshake theirs) {
        return theirs.isReceiverRemoved()
                && clusterRefusal(theirs.from(), theirs.clusterIdHigh(), theirs.clusterIdLow(), false) == null;
    }

    private static int[] membersOf(final Handshake theirs) {
        return IntStream.range(0, theirs.memberCount()).map(theirs::member).toArray();
    }
}
