package io.quorumlog.client;

import io.quorumlog.client.KnownMembers.Rank;
import io.quorumlog.client.internal.Access;
import io.quorumlog.client.internal.CallTime;
import io.quorumlog.client.internal.Deadlines;
import io.quorumlog.client.internal.NodeConnection;
import io.quorumlog.client.internal.RefusedException;
import io.quorumlog.client.internal.ServerAddress;
import io.quorumlog.client.internal.StatusText;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.SocketTimeoutException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import javax.net.ssl.SSLException;

/**
 * Knows which node is believed to lead, and finds the one that does. Thread-safe; each search runs in its caller's
 * thread.
 *
 * <p>The finder knows the addresses that it was given. It also learns the members' addresses from each node that it
 * connects to and from {@link MemberRefresh}, and so finds the members when the given addresses are gone.
 * {@link MeantCluster} and {@link SurvivorCheck} say whether a node belongs to the cluster.
 *
 * <p>A node that accepts connections may still be cut off, or dead: the kernel accepts connections for a stopped
 * process. So a node counts as the leader only when it has just said so itself, in its STATUS. At first a node has less
 * than a second for each answer. A node that did not answer is left out for a second, even if others still call it the
 * leader.
 *
 * <p>A node that refuses this client is left out likewise: while passwords are being changed, others may know the new one
 * already. Only when the leader refuses, or nobody else serves, does a search end with that.
 */
final class LeaderFinder {
    /** Time for a node to connect and answer. Doubled after each round in which no node did, for slow networks. */
    static final long FIRST_ATTEMPT_NS = TimeUnit.MILLISECONDS.toNanos(800);

    private static final long LONGEST_ATTEMPT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long SUSPECT_NS = TimeUnit.SECONDS.toNanos(1);

    /** This is enough for a usual election. */
    private static final long ELECTION_NS = TimeUnit.SECONDS.toNanos(2);

    private static final long FIRST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long LONGEST_PAUSE_NS = TimeUnit.MILLISECONDS.toNanos(200);

    private final List<ServerAddress> servers;
    private final Access access;
    private final MeantCluster cluster;
    private final SurvivorCheck survivor = new SurvivorCheck();
    private final KnownMembers members;
    private boolean hasConnected;
    private final Map<ServerAddress, Long> suspectUntilNs = new HashMap<>();
    private final Map<ServerAddress, String> refusals =
            new LinkedHashMap<>(); // what suspects said who refuse this client
    private final Map<ServerAddress, String> troubles = new LinkedHashMap<>();
    private ServerAddress leader; // believed to lead, or null
    private ServerAddress named; // as the leader, by the node that was asked last; or null
    private int first; // of servers: where a round begins, so that one dead server isn't asked first each time
    private ServerAddress namedBy; // the follower that named the leader, until it fails; or null
    private ServerAddress reader; // the node that served the last read, until it fails; or null
    private final boolean isForJobs;
    private long newestTerm; // the highest one for which a node has named a leader
    private int newestLeaderId;
    private Long failingSinceNs; // the first failure since a leader has answered, or null

    LeaderFinder(List<ServerAddress> servers, Access access) {
        this(servers, access, false);
    }

    /** @param isForJobs whether the rules of docs/internals/job-connections.md for cluster IDs and refusals apply. */
    LeaderFinder(List<ServerAddress> servers, Access access, boolean isForJobs) {
        this.isForJobs = isForJobs;
        this.servers = List.copyOf(servers);
        this.access = access;
        this.cluster = new MeantCluster(servers, isForJobs);
        this.members = new KnownMembers(this.servers);
    }

    /** The node believed to lead, or null. */
    synchronized ServerAddress leader() {
        return leader;
    }

    /** A node said that this one leads; null if it did not say which. */
    synchronized void leaderIs(ServerAddress address) {
        leader = address;
        named = address;
        namedBy = null;
    }

    /** This node has served a read. Later reads start there, and not at a node that is cut off from the leader. */
    synchronized void readerIs(ServerAddress address) {
        reader = address;
    }

    /** Returns whether another node leads in a higher term than the connection's. That one is then tried first. */
    synchronized boolean leaveIfDeposed(NodeConnection connection) {
        if (newestTerm <= StatusText.number(connection.status(), "term") || newestLeaderId == nodeId(connection)) {
            return false;
        }
        if (leader == null || leader.equals(connection.address()) && !members.isOf(leader, newestLeaderId)) {
            suspect(connection.address(), "is no longer the leader");
            leaderIs(members.addressOf(newestLeaderId));
        }
        return true;
    }

    /** The addresses that are not known to lead to the connection's node. */
    synchronized List<ServerAddress> othersThan(NodeConnection connection) {
        return Stream.concat(servers.stream(), members.addresses().stream())
                .filter(address -> !members.isOf(address, nodeId(connection)))
                .toList();
    }

    /** The given addresses, which may all be gone by now, and those at which a member has answered. */
    synchronized List<ServerAddress> verifiedAddresses() {
        return Stream.concat(servers.stream(), members.addresses().stream().filter(members::isVerified))
                .distinct()
                .toList();
    }

    private static int nodeId(NodeConnection connection) {
        return (int) StatusText.number(connection.status(), "node_id");
    }

    /** The connection to a node failed: see {@link #suspect(ServerAddress, String)}. */
    synchronized void suspect(ServerAddress address, IOException e) {
        suspect(address, inWords(e));
        if (!(e instanceof RefusedException)) {
            return;
        }
        boolean isOfTls = e.getCause() instanceof SSLException;
        // A refusal ends a worker, so it must come from the right cluster, and not from half-written files.
        if (isForJobs && (!members.isVerified(address) || isOfTls && access.isRenewingTls())) {
            return;
        }
        String files = isForJobs && isOfTls ? access.describeTlsFiles() : "";
        refusals.put(address, address + " " + e.getMessage() + files);
    }

    /** A node failed. For a second it is asked only if there is no other, and is not believed to lead. */
    synchronized void suspect(ServerAddress address, String trouble) {
        long nowNs = System.nanoTime();
        suspectUntilNs.values().removeIf(untilNs -> untilNs - nowNs <= 0);
        suspectUntilNs.put(address, nowNs + SUSPECT_NS);
        if (failingSinceNs == null) {
            failingSinceNs = nowNs;
        }
        refusals.remove(address);
        note(address, trouble);
        if (address.equals(leader)) {
            leader = null;
        }
        if (address.equals(namedBy)) {
            namedBy = null;
        }
        if (address.equals(reader)) {
            reader = null;
        }
        if (servers.get(first).equals(address)) {
            first = (first + 1) % servers.size();
        }
    }

    /**
     * An attempt on a node failed. The node is suspect, unless the attempt was cut short because the caller's time was
     * up.
     *
     * @throws UnavailableException if it failed because the thread was interrupted.
     */
    void failed(ServerAddress address, IOException e, Rounds rounds) {
        checkInterrupt();
        rounds.failed(e);
        if (!(e instanceof SocketTimeoutException) || rounds.timeIsLeft()) {
            suspect(address, e);
        } else {
            noteIfNothingIsKnown(address, inWords(e));
        }
    }

    /**
     * Pauses before the next round of asking. False if there is no time for one.
     *
     * @throws AccessException if another round would be of no use.
     * @throws UnavailableException if interrupted; the thread's interrupt status stays set.
     */
    boolean next(Rounds rounds) {
        checkRefusals(rounds.anyServed);
        return rounds.next();
    }

    /**
     * Throws if the node that leads refuses this client, or if some do and none serves it.
     *
     * @param anyServed whether a node has served it since they were asked.
     */
    synchronized void checkRefusals(boolean anyServed) {
        refusals.keySet().removeIf(address -> !isSuspect(address));
        String refusal = refusals.get(named);
        if (refusal == null && !anyServed && !refusals.isEmpty()) {
            refusal = refusals.values().iterator().next();
        }
        if (refusal != null) {
            throw new AccessException(refusal);
        }
    }

    private synchronized void noteIfNothingIsKnown(ServerAddress address, String trouble) {
        if (!troubles.containsKey(address)) {
            note(address, trouble);
        }
    }

    /** What went wrong with which node, for a message; empty if nothing did. */
    synchronized String troubles() {
        return troubles.entrySet().stream()
                .map(t -> t.getKey() + " " + t.getValue())
                .collect(Collectors.joining(", "));
    }

    /** The nodes to try for a request that a learner serves as well as a voter. */
    List<ServerAddress> candidates() {
        return candidates(false);
    }

    /**
     * The nodes to try, best first: the leader, then by {@link Rank}, and within a rank the given addresses before the
     * other members; those that did not answer lately only if there are no others. For reads, the node of
     * {@link #readerIs} is the first of its rank.
     */
    synchronized List<ServerAddress> candidates(boolean prefersVoters) {
        Set<ServerAddress> known = new LinkedHashSet<>();
        for (int i = 0; i < servers.size(); i++) {
            known.add(servers.get((first + i) % servers.size()));
        }
        known.addAll(members.addresses());
        List<ServerAddress> all = new ArrayList<>(known);
        if (prefersVoters && all.remove(reader)) {
            all.add(0, reader);
        }
        all.sort(Comparator.comparing(address -> {
            Rank rank = members.rank(address);
            return rank == Rank.LEARNER && !prefersVoters ? Rank.VOTER : rank;
        }));
        if (leader != null) {
            all.remove(leader);
            all.add(0, leader);
        }
        List<ServerAddress> trusted = new ArrayList<>(all);
        trusted.removeIf(this::isSuspect);
        return trusted.isEmpty() ? all : trusted;
    }

    synchronized boolean isVoter(ServerAddress address) {
        return members.isVoter(address);
    }

    /** Whether this node is no voter, and a voter seems to be reachable. */
    synchronized boolean hasBetterThan(ServerAddress address) {
        return !members.isVoter(address)
                && !address.equals(leader)
                && candidates().stream().anyMatch(other -> members.rank(other) == Rank.VOTER && !isSuspect(other));
    }

    synchronized boolean knowsMembers() {
        return !members.addresses().isEmpty();
    }

    synchronized boolean hasConnected() {
        return hasConnected;
    }

    /**
     * Connects to a node, which then says what it is and which members it knows.
     *
     * @throws IOException if it does not by the deadline, or belongs to another cluster; its message fits behind the
     *     address.
     * @throws HistoryChangedException if the cluster was re-created from a survivor.
     */
    NodeConnection connect(ServerAddress address, long deadlineNs) throws IOException {
        survivor.check();
        NodeConnection connection = null;
        try {
            connection = NodeConnection.open(address, access, deadlineNs);
            greet(connection, deadlineNs);
            return connection;
        } catch (IOException | RuntimeException e) {
            if (connection != null) {
                connection.close();
            }
            if (e instanceof IOException
                    && (connection == null || connection.status().isEmpty())) {
                cluster.onNoAnswer(address);
            }
            onUnreachable(address);
            throw e;
        }
    }

    /** Asks for STATUS and learns from it. Throws as {@link #connect} does. */
    void greet(NodeConnection connection, long deadlineNs) throws IOException {
        connection.greet(deadlineNs);
        accept(connection.address(), connection.status());
    }

    private synchronized void accept(ServerAddress address, Map<String, String> status) throws IOException {
        String clusterId = status.get("cluster_id");
        if (survivor.isSuccessor(status)) {
            cluster.switchTo(clusterId);
        }
        if (!cluster.includes(address, clusterId, !members.hasLeftSeeds())) {
            if (clusterId == null || clusterId.isEmpty() || cluster.id().isEmpty()) {
                throw new IOException("is not known to belong to this cluster yet");
            }
            throw new IOException("belongs to another cluster, with id " + clusterId + " instead of " + cluster.id());
        }
        survivor.onAccepted(status);
        members.learn(address, status);
        hasConnected = true;
        boolean leads = "leader".equals(status.get("role"));
        if (leads) {
            failingSinceNs = null;
        }
        long term = StatusText.number(status, "term");
        int leaderId = (int) StatusText.number(status, "leader_id");
        // A leader is believed even in a lower term, because a restore takes the term back.
        boolean isNews = term > newestTerm || leads;
        if (leaderId != 0 && isNews && cluster.id().equals(clusterId)) {
            newestTerm = term;
            newestLeaderId = leaderId;
        }
    }

    private synchronized void onUnreachable(ServerAddress address) {
        members.onUnreachable(address);
    }

    SurvivorCheck survivor() {
        return survivor;
    }

    /**
     * Whether a connection may serve this client's reads and appends, and be used again. A node that had no data when it was
     * connected to may join any cluster.
     */
    boolean isOfThisCluster(NodeConnection connection) {
        String id = survivor.id();
        return id.isEmpty() || connection.clusterId() == null || id.equals(connection.clusterId());
    }

    /** Whether a new cluster has taken the place of the one that this client was made for. */
    boolean isClusterReplaced() {
        return cluster.isReplaced();
    }

    /**
     * A connection to the node that leads.
     *
     * @throws UnavailableException if none is found in time.
     */
    NodeConnection connectToLeader(CallTime time) {
        Rounds rounds = new Rounds(time);
        while (true) {
            NodeConnection found = askOneRound(rounds);
            if (found != null) {
                return found;
            }
            if (!next(rounds)) {
                throw noLeaderFound();
            }
        }
    }

    synchronized UnavailableException noLeaderFound() {
        String advice = named == null || namedBy == null
                ? ""
                : "; the leader advertises " + named + ". If this client cannot reach it there, list every member"
                        + " in its servers, or use a load balancer's route to the leader";
        return new UnavailableException("no leader found" + because() + advice);
    }

    /** {@code : } and what went wrong, or nothing. */
    String because() {
        String troubles = troubles();
        return troubles.isEmpty() ? "" : ": " + troubles;
    }

    private NodeConnection askOneRound(Rounds rounds) {
        Deque<ServerAddress> toAsk = new ArrayDeque<>(candidates());
        Set<ServerAddress> asked = new HashSet<>();
        while (!toAsk.isEmpty() && rounds.timeIsLeft()) {
            ServerAddress address = toAsk.poll();
            if (isPostponed(address) || !asked.add(address)) {
                continue;
            }
            NodeConnection found = askOne(address, rounds, toAsk);
            if (found != null) {
                return found;
            }
        }
        return null;
    }

    /** The connection if this node leads, else null. If it names another leader, that one is asked next. */
    private NodeConnection askOne(ServerAddress address, Rounds rounds, Deque<ServerAddress> toAsk) {
        NodeConnection connection;
        try {
            connection = connect(address, rounds.attemptDeadlineNs());
        } catch (IOException e) {
            failed(address, e, rounds);
            return null;
        }
        rounds.answered();
        if ("leader".equals(connection.status().get("role")) && !isOfThisCluster(connection)) {
            connection.close(); // A leader names its cluster only after its first commit.
            answered(address, "has not committed an entry yet");
            return null;
        }
        if ("leader".equals(connection.status().get("role"))) {
            leaderIs(address);
            answered(address, null);
            return connection;
        }
        connection.close();
        ServerAddress other = believed(connection.status().get("leader_address"));
        onNamed(other, address);
        answered(address, other == null ? "reports no leader" : "reports " + other + " as the leader");
        if (other != null && !isSuspectNow(other) && !isInDoubt(other)) {
            toAsk.addFirst(other);
        } else if (other != null && !isSuspectNow(other)) {
            toAsk.addLast(other);
        }
        return null;
    }

    /** Such an address may be out of reach, so the given ones come first. */
    private synchronized boolean isInDoubt(ServerAddress address) {
        return isForJobs && !members.isVerified(address);
    }

    /** Behind tunnels, each advertised address may cost a timeout, and an election must not wait for those. */
    private synchronized boolean isPostponed(ServerAddress address) {
        boolean mayBeElecting = failingSinceNs != null && System.nanoTime() - failingSinceNs < ELECTION_NS;
        return mayBeElecting && isInDoubt(address) && members.hasAnsweredElsewhere(address);
    }

    private synchronized void onNamed(ServerAddress other, ServerAddress follower) {
        namedBy = follower;
        named = other;
    }

    /** The address that a node has named; null if it is empty or invalid. */
    static ServerAddress believed(String address) {
        if (address == null || address.isEmpty()) {
            return null;
        }
        try {
            return ServerAddress.parse(address);
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    /** An interrupted wait is the caller's wish to stop, not the node's fault. */
    static void checkInterrupt() {
        if (Thread.currentThread().isInterrupted()) {
            throw new UnavailableException("interrupted");
        }
    }

    /**
     * Sleeps, but not beyond the deadline.
     *
     * @throws UnavailableException if interrupted; the thread's interrupt status stays set.
     */
    static void pause(long pauseNs, long deadlineNs) {
        try {
            TimeUnit.NANOSECONDS.sleep(Math.min(pauseNs, deadlineNs - System.nanoTime()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new UnavailableException("interrupted");
        }
    }

    /** What happened, to be put behind an address. */
    static String inWords(IOException e) {
        if (e instanceof InterruptedIOException || e instanceof RefusedException) {
            return e.getMessage();
        }
        String message = e.getMessage();
        return message == null ? e.getClass().getSimpleName() : message.toLowerCase(Locale.ROOT);
    }

    /**
     * The node answered, so it is not suspect any more.
     *
     * @param trouble what is wrong with it all the same; null if nothing is.
     */
    synchronized void answered(ServerAddress address, String trouble) {
        suspectUntilNs.remove(address);
        refusals.remove(address);
        if (trouble == null) {
            troubles.remove(address);
        } else {
            note(address, trouble);
        }
    }

    private void note(ServerAddress address, String trouble) {
        troubles.remove(address);
        if (troubles.size() > 16) {
            troubles.clear(); // addresses of a cluster that moved on
        }
        troubles.put(address, trouble);
    }

    private synchronized boolean isSuspectNow(ServerAddress address) {
        return isSuspect(address);
    }

    private boolean isSuspect(ServerAddress address) {
        Long untilNs = suspectUntilNs.get(address);
        return untilNs != null && untilNs - System.nanoTime() > 0;
    }

    /** How long to wait for a node, and between two rounds of asking all of them. */
    static final class Rounds {
        private final CallTime time;
        private long attemptNs = FIRST_ATTEMPT_NS;
        private long pauseNs = FIRST_PAUSE_NS;
        private boolean anyAnswer;
        private boolean anyServed;
        private boolean anySlowReply;

        Rounds(CallTime time) {
            this.time = time;
        }

        boolean timeIsLeft() {
            return time.isLeft();
        }

        /** How long a node may be silent for now. */
        long attemptNs() {
            return attemptNs;
        }

        long attemptDeadlineNs() {
            return Deadlines.earlier(System.nanoTime() + attemptNs, time.endNs());
        }

        /** A node has served this client. */
        void answered() {
            anyAnswer = true;
            anyServed = true;
        }

        /** A refused connection is an answer, too: it is not the network that is slow. */
        void failed(IOException e) {
            anyAnswer |= !(e instanceof SocketTimeoutException);
        }

        /** A connected node has not replied in time. It may need longer, as a fresh read does without a leader. */
        void replyTimedOut() {
            anySlowReply = true;
        }

        private boolean next() {
            if (!timeIsLeft()) {
                return false;
            }
            pause(pauseNs, time.endNs());
            pauseNs = Math.min(2 * pauseNs, LONGEST_PAUSE_NS);
            if (!anyAnswer || anySlowReply && !anyServed) {
                attemptNs = Math.min(2 * attemptNs, LONGEST_ATTEMPT_NS);
            }
            anyAnswer = false;
            anyServed = false;
            anySlowReply = false;
            return true;
        }
    }
}
