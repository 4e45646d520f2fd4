package io.quorumlog.client;

import io.quorumlog.client.MeantCluster.Switch;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.client.internal.StatusText;
import io.quorumlog.codec.resp.Reply;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * What a client knows of its cluster: the ID, the members, the leader, and which addresses to try first. It holds the rules of
 * docs/internals/job-libraries.md for all callers. It does no I/O, and is thread-safe.
 */
@NullMarked
final class Cluster {
    /** This is enough for a usual election. */
    private static final long ELECTION_NS = TimeUnit.SECONDS.toNanos(2);

    /** A node has said at this address and time that it leads. */
    private record Claim(ServerAddress address, int nodeId, long timeNs) {}

    private final List<ServerAddress> given;
    private final MeantCluster meant;
    private final KnownMembers members;
    private final SurvivorCheck survivor = new SurvivorCheck();
    private final AddressHistory history = new AddressHistory();
    private boolean hasConnected;

    /** Where the leader is believed to be, and where the last read was served. Each is forgotten when it fails. */
    private @Nullable ServerAddress leader;

    private @Nullable ServerAddress reader;

    /** The leader's advertised address according to the last node that was asked, and the address of that node until it fails. */
    private @Nullable ServerAddress named;

    private @Nullable ServerAddress namedBy;

    /** The highest term for which a node has named a leader, and that leader. */
    private long newestTerm;

    private int newestLeaderId;
    private @Nullable Claim lastClaim;

    /** The term that each node has reported last, by its ID, because a load balancer's address leads to any node. */
    private final Map<Integer, Long> reportedTerms = new HashMap<>();

    /** The time of the first failure since a leader has answered. */
    private @Nullable Long failingSinceNs;

    Cluster(final List<ServerAddress> given, final Switch rule) {
        this.given = List.copyOf(given);
        meant = new MeantCluster(given, rule);
        members = new KnownMembers(this.given);
    }

    static boolean leads(final Map<String, String> status) {
        return "leader".equals(status.get("role"));
    }

    private static int nodeId(final Map<String, String> status) {
        return (int) StatusText.number(status, "node_id");
    }

    // Stay with one cluster.

    /**
     * Learns from a node's STATUS.
     *
     * @throws IOException if the node must not be used. The message follows its address.
     * @throws HistoryChangedException if the cluster was re-created from a survivor
     */
    synchronized void learn(final ServerAddress address, final Map<String, String> status) throws IOException {
        final String previousId = meant.id();
        if (survivor.isSuccessor(status)) {
            meant.switchTo(status.get("cluster_id"));
        }
        checkId(address, status.get("cluster_id"));
        if (!meant.id().equals(previousId)) {
            newestTerm = 0;
        }
        survivor.onAccepted(status);
        members.learn(address, status);
        history.onAnswer(address);
        history.retain(addresses());
        hasConnected = true;
        if (isOfThisCluster(status)) {
            learnLeader(address, status);
        }
    }

    private void checkId(final ServerAddress address, final @Nullable String id) throws IOException {
        if (meant.includes(address, id, !members.hasLeftSeeds())) {
            return;
        }
        if (id == null || id.isEmpty() || meant.id().isEmpty()) {
            throw new IOException("is not known to belong to this cluster yet");
        }
        throw new IOException("belongs to another cluster, with id " + id + " instead of " + meant.id());
    }

    private void learnLeader(final ServerAddress address, final Map<String, String> status) {
        if (leads(status)) {
            lastClaim = new Claim(address, nodeId(status), System.nanoTime());
            failingSinceNs = null;
        }
        final long term = StatusText.number(status, "term");
        reportedTerms.put(nodeId(status), term);
        final int leaderId = (int) StatusText.number(status, "leader_id");
        // A leader is believed even in a lower term, because a restore takes the term back.
        if (leaderId != 0 && (term > newestTerm || leads(status))) {
            newestTerm = term;
            newestLeaderId = leaderId;
        }
    }

    /** Returns whether a connection with this STATUS may serve reads and changes. A node without data may still join any cluster. */
    boolean isOfThisCluster(final Map<String, String> status) {
        final String id = meant.id();
        return id.isEmpty() || id.equals(status.getOrDefault("cluster_id", id));
    }

    /** Returns whether a new cluster has taken the place of the one that this client was made for. */
    boolean isReplaced() {
        return meant.isReplaced();
    }

    SurvivorCheck survivor() {
        return survivor;
    }

    // Choose an address.

    /**
     * Returns the addresses in the order of a search.
     *
     * @param isForRead whether voters come before learners, which may lag far behind, and the node of the last read comes first
     */
    synchronized List<ServerAddress> candidates(final boolean isForRead) {
        final List<ServerAddress> all = new ArrayList<>(addresses());
        all.removeIf(address -> isPostponed(address) && !address.equals(leader));
        // In each comparison, false comes first.
        all.sort(Comparator.comparing((ServerAddress address) -> !address.equals(leader))
                .thenComparing(members::isRemoved)
                .thenComparing(history::hasFailed)
                .thenComparing(address -> isForRead && !members.isVoter(address))
                .thenComparing(address -> isForRead && !address.equals(reader))
                .thenComparing(address -> !members.isVerified(address))
                // The patience has grown at silent addresses, which thus come after a node that has only lacked a
                // leader.
                .thenComparingLong(address -> history.hasFailed(address) ? history.patienceNs(address) : 0)
                .thenComparingInt(history::failureOrder));
        return all;
    }

    private List<ServerAddress> addresses() {
        return Stream.of(given.stream(), members.addresses().stream(), Stream.of(leader, named))
                .flatMap(addresses -> addresses)
                .filter(Objects::nonNull)
                .distinct()
                .toList();
    }

    /** Behind tunnels, each advertised address may cost a timeout, and an election must not wait for those. */
    private boolean isPostponed(final ServerAddress address) {
        final boolean mayBeElecting = failingSinceNs != null && System.nanoTime() - failingSinceNs < ELECTION_NS;
        return mayBeElecting && !members.isVerified(address) && members.hasAnsweredElsewhere(address);
    }

    /** Returns whether the address is given, or a node of the cluster has answered there. */
    synchronized boolean isVerified(final ServerAddress address) {
        return members.isVerified(address);
    }

    synchronized List<ServerAddress> verifiedAddresses() {
        return addresses().stream().filter(members::isVerified).toList();
    }

    synchronized boolean isVoter(final ServerAddress address) {
        return members.isVoter(address);
    }

    /** Returns whether this node is no voter, and a voter seems to be reachable. */
    synchronized boolean hasBetterThan(final ServerAddress address) {
        return !members.isVoter(address)
                && !address.equals(leader)
                && candidates(true).stream().anyMatch(other -> members.isVoter(other) && !history.hasFailed(other));
    }

    synchronized boolean knowsMembers() {
        return !members.addresses().isEmpty();
    }

    synchronized boolean hasConnected() {
        return hasConnected;
    }

    synchronized long patienceNs(final ServerAddress address) {
        return history.patienceNs(address);
    }

    // Follow the leader.

    synchronized @Nullable ServerAddress leader() {
        return leader;
    }

    synchronized @Nullable ServerAddress namedLeader() {
        return named;
    }

    /** The next request goes to this address, or to the same node's given address. Null starts a search. */
    synchronized void leaderIs(final @Nullable ServerAddress address) {
        leader = address == null ? null : members.bestAddress(address);
        named = address;
        namedBy = null;
    }

    /** A search has met a follower. It tries the named leader next, unless that leader's address may be out of reach. */
    synchronized void onFollower(final ServerAddress follower, final Map<String, String> status) {
        final ServerAddress advertised = KnownMembers.parseAddress(status.get("leader_address"));
        final ServerAddress best = advertised == null ? null : members.bestAddress(advertised);
        if (leader == null || leader.equals(follower)) {
            leader = best != null && members.isVerified(best) ? best : null;
        }
        named = advertised;
        namedBy = follower;
        history.note(follower, advertised == null ? "reports no leader" : "reports " + advertised + " as the leader");
    }

    /** A node has answered a request with NOTLEADER or NOLEADER. */
    synchronized void onRedirect(final ServerAddress address, final Reply.Failure reply) {
        if (Replies.isNotLeader(reply)) {
            leaderIs(Replies.leaderAddress(reply));
        } else {
            onFailure(address, "reports no leader");
        }
    }

    /** Later reads start at this node, and not at one that is cut off from the leader. */
    synchronized void readerIs(final ServerAddress address) {
        reader = address;
    }

    /** Returns whether another node leads in a higher term than that of this STATUS. That node is then tried first. */
    synchronized boolean leaveIfDeposed(final ServerAddress address, final Map<String, String> status) {
        if (newestTerm <= StatusText.number(status, "term") || newestLeaderId == nodeId(status)) {
            return false;
        }
        // A slow follower is still useful, so it is left only for a leader that this client can reach.
        if (!leads(status) && !hasClaimSince(System.nanoTime() - ELECTION_NS)) {
            return false;
        }
        if (leader == null || (leader.equals(address) && !members.isOf(address, newestLeaderId))) {
            onFailure(address, "is no longer the leader");
            leaderIs(members.addressOf(newestLeaderId));
        }
        return true;
    }

    /** Returns whether the node with this earlier STATUS has reported the newest leader's term, and so is neither silent nor cut off. */
    synchronized boolean hasReportedNewestTerm(final Map<String, String> status) {
        return reportedTerms.getOrDefault(nodeId(status), 0L) >= newestTerm;
    }

    /** Returns whether a node at another address has said since that time that it leads. That node is then tried first. */
    synchronized boolean leaveForLeader(final ServerAddress address, final long sinceNs) {
        final Claim claim = lastClaim;
        if (claim == null || !hasClaimSince(sinceNs)) {
            return false;
        }
        if (address.equals(claim.address()) || members.isOf(address, claim.nodeId())) {
            return false;
        }
        leaderIs(claim.address());
        return true;
    }

    private boolean hasClaimSince(final long timeNs) {
        return lastClaim != null && lastClaim.timeNs() - timeNs >= 0;
    }

    /** Returns the addresses that are not known to lead to the node with this STATUS, which is empty during the handshake. */
    synchronized List<ServerAddress> othersThan(final ServerAddress address, final Map<String, String> status) {
        final int id = status.isEmpty() ? members.idAt(address) : nodeId(status);
        return addresses().stream()
                .filter(other -> !other.equals(address) && !members.isOf(other, id))
                .toList();
    }

    // Record how attempts end.

    /** A node has answered a handshake, or the client has stopped waiting for that, after this time. */
    synchronized void onHandshake(final ServerAddress address, final long tookNs, final boolean isAnswered) {
        history.onHandshake(address, tookNs, isAnswered);
    }

    /** An address that does not answer may lose its say in which cluster is meant. */
    void onNoAnswer(final ServerAddress address) {
        meant.onNoAnswer(address);
    }

    /** The address is tried last until its node answers again. */
    synchronized void onUnusable(final ServerAddress address) {
        history.onFailure(address);
    }

    /** Does the same for the failure of a call, whose error message then includes the trouble. */
    synchronized void onFailure(final ServerAddress address, final String trouble) {
        history.onFailure(address);
        history.note(address, trouble);
        if (failingSinceNs == null) {
            failingSinceNs = System.nanoTime();
        }
        leader = address.equals(leader) ? null : leader;
        reader = address.equals(reader) ? null : reader;
        namedBy = address.equals(namedBy) ? null : namedBy;
    }

    /** The end of a call's time has cut an attempt short. That says less about the node than any earlier trouble. */
    synchronized void onCutShort(final ServerAddress address, final String trouble) {
        if (!history.hasNote(address)) {
            history.note(address, trouble);
        }
    }

    synchronized void onServed(final ServerAddress address) {
        history.onAnswer(address);
        history.removeNote(address);
    }

    /** Returns a colon and what has gone wrong at which address, for the end of a message. It is empty if nothing has. */
    synchronized String because() {
        final String notes = history.notes();
        return notes.isEmpty() ? "" : ": " + notes;
    }

    synchronized UnavailableException noLeaderFound() {
        final String advice = named == null || namedBy == null
                ? ""
                : "; the leader advertises " + named + ". If this client cannot reach it there, list every member"
                        + " in its servers, or use a load balancer's route to the leader";
        return new UnavailableException("no leader found" + because() + advice);
    }
}
