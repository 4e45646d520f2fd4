package io.quorumlog.membership;

import io.quorumlog.codec.record.MembersEntry.Member;
import io.quorumlog.raft.Membership;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Who the members are, as far as this node knows, and whose connections it admits. It may know more than its log,
 * because members announce the newest committed membership to each other. Raft's safety never depends on it.
 */
public final class PeerDirectory {
    /** The {@link #index()} of a cluster whose members have never changed: that of its first entry. */
    public static final long FOUNDERS_INDEX = 1;

    private final int self;
    private final Membership configured;
    private final List<Member> configuredAddresses;

    private @Nullable Membership logged;
    private @Nullable Membership founders;
    private @Nullable Membership settled;
    private Membership members;
    private int[] peerIds;
    private int version;
    private boolean usesOnlySetting;

    /** The membership at startup if the whole cluster may be a copy on other machines; otherwise null. */
    private @Nullable Membership copied;

    /** The members whose addresses in the setting differed from those in the log at startup. */
    private int[] displacedIds = {};

    /** Starts with the {@code cluster} setting. */
    public PeerDirectory(final int self, final Membership configured, final List<Member> configuredAddresses) {
        this.self = self;
        this.configured = configured;
        this.configuredAddresses = List.copyOf(configuredAddresses);
        members = configured;
        peerIds = findPeers();
    }

    /** Adopts the log's newest membership, and its newest committed change or else its founders. Does not allocate if both
     * are as before. */
    @SuppressWarnings("ReferenceEquality") // The log returns the same object until it changes.
    public void onLog(final @Nullable Membership newest, final @Nullable Membership committed) {
        if (committed != null && !committed.isChanged()) {
            founders = committed;
        }
        if (newest != logged) {
            logged = newest;
            update();
        }
        if (committed != null) {
            onCommitted(committed);
        }
    }

    /** Adopts a committed membership, unless a later one is known. */
    public void onCommitted(final Membership committed) {
        if (committed.index() > settledIndex()) {
            settled = committed;
            update();
        }
    }

    private void update() {
        if (logged != null && logged.isChanged() && logged.index() > settledIndex()) {
            members = logged;
        } else if (settled != null) {
            members = settled;
        } else {
            members = logged != null && logged.contains(self) ? logged : configured;
        }
        peerIds = findPeers();
        version++;
    }

    /** A member whose removal is not committed stays a peer, because the removal may be superseded. */
    private int[] findPeers() {
        final Membership previous = settled == null && members.isChanged() ? founders : settled;
        return Stream.of(members, previous, members.contains(self) ? null : configured)
                .filter(Objects::nonNull)
                .flatMapToInt(Membership::ids)
                .filter(id -> id != self && !isRemoved(id))
                .distinct()
                .sorted()
                .toArray();
    }

    /**
     * Called at startup, after {@link #onLog}. A node that is blank, or is not at its address in the log, may be a copy
     * on another machine. Until {@link #onLeader}, it uses only the addresses in its setting, so that it neither takes
     * the original's place nor sends clients to the original's cluster.
     */
    public void onStart(final boolean isBlank) {
        if (members.isChanged()) {
            displacedIds = configured.ids().filter(this::isDisplaced).toArray();
            usesOnlySetting = isBlank || isDisplaced(self);
            final boolean listsAll = members.ids().allMatch(id -> configuredMember(id) != null);
            copied =
                    listsAll && members.contains(self) && isDisplaced(self) && displacedIds.length > 1 ? members : null;
        }
    }

    private boolean isDisplaced(final int id) {
        final Member inLog = memberOf(members, id);
        final Member inSetting = configuredMember(id);
        return inLog == null
                || inSetting == null
                || !NodeAddresses.of(inSetting).matches(NodeAddresses.of(inLog));
    }

    /**
     * A leader has contacted this node, or this node leads. Copies of several members can elect one of themselves, so
     * such a leader counts only once it has changed the membership, as it does when a cluster has moved.
     */
    public void onLeader(final int leaderId) {
        final boolean mayBeCopy =
                copied != null && copied.index() == members.index() && contains(displacedIds, leaderId);
        if (usesOnlySetting && !mayBeCopy) {
            usesOnlySetting = false;
            version++;
        }
    }

    public NodeAddresses ownAddresses() {
        return NodeAddresses.of(Objects.requireNonNull(configuredMember(self)));
    }

    /** Changes whenever any answer of this class may have changed. */
    public int version() {
        return version;
    }

    /** The newest known membership, committed or not. A node that is joining may be missing from it. */
    public Membership members() {
        return members;
    }

    /** The newest membership change that is known to be committed, or null if there is none. */
    public @Nullable Membership settled() {
        return settled;
    }

    private long settledIndex() {
        return settled == null ? FOUNDERS_INDEX : settled.index();
    }

    /** The index of {@link #members()}, for the handshake. */
    public long index() {
        return Math.max(FOUNDERS_INDEX, members.index());
    }

    /** Whether this node has the setting {@code join}. */
    public boolean isJoining() {
        return configured.isJoining();
    }

    /** Whether the members may differ from the {@code cluster} setting. */
    public boolean isDynamic() {
        return isJoining() || members.isChanged();
    }

    /** The upper half of the cluster ID if recovery from a lost majority has replaced it; otherwise 0. */
    public long clusterIdHigh() {
        return members.isChanged() ? members.entry().clusterIdHigh() : 0;
    }

    /** The other nodes to connect to, in ascending order. */
    public int[] peerIds() {
        return peerIds.clone();
    }

    /** This node and its peers, in ascending order, for the handshake. */
    public int[] allIds() {
        return IntStream.concat(IntStream.of(self), Arrays.stream(peerIds))
                .sorted()
                .toArray();
    }

    public boolean isPeer(final int id) {
        return contains(peerIds, id);
    }

    /** Whether the removal of this ID is known to be committed. */
    public boolean isRemoved(final int id) {
        return settled != null && settled.isRemoved(id);
    }

    /** A node's addresses and role, from the newest membership that names it or else from the setting; null if unknown. */
    public @Nullable Member member(final int id) {
        final Member newest = newestMember(id);
        if (!usesOnlySetting || newest == null) {
            return newest;
        }
        final Member listed = configuredMember(id);
        return listed == null
                ? null
                : new Member(id, newest.isLearner(), newest.replaces(), listed.peerAddress(), listed.clientAddress());
    }

    private @Nullable Member newestMember(final int id) {
        final Member newest = memberOf(members, id);
        final Member known = newest != null ? newest : memberOf(settled, id);
        return known != null ? known : configuredMember(id);
    }

    private static @Nullable Member memberOf(final @Nullable Membership membership, final int id) {
        return membership != null && membership.isChanged() ? membership.entry().member(id) : null;
    }

    /** A node's addresses in the {@code cluster} setting, or null if it is not listed. */
    public @Nullable Member configuredMember(final int id) {
        for (final Member member : configuredAddresses) {
            if (member.id() == id) {
                return member;
            }
        }
        return null;
    }

    /** A node's peer addresses: the log's, and the setting's if that differs, as it does after a whole cluster has moved. */
    public List<String> peerAddresses(final int id) {
        return peerAddressesOf(member(id), configuredMember(id));
    }

    /** The peer addresses whose hosts a node's certificate may name, including any that this node does not dial yet. */
    public List<String> admittedAddresses(final int id) {
        return peerAddressesOf(newestMember(id), configuredMember(id));
    }

    private static List<String> peerAddressesOf(final @Nullable Member first, final @Nullable Member second) {
        return Stream.of(first, second)
                .filter(Objects::nonNull)
                .map(Member::peerAddress)
                .distinct()
                .toList();
    }

    /** The peers, and all other nodes in the setting. */
    public IntStream knownIds() {
        return IntStream.concat(Arrays.stream(peerIds), configured.ids().filter(id -> id != self))
                .distinct();
    }

    /**
     * Returns why a node's connection is refused, or null if it is admitted. The arguments are from its handshake.
     *
     * @param theirIds its {@link #allIds()}
     * @param theirIndex its {@link #index()}
     */
    public @Nullable String refusal(
            final int from, final int[] theirIds, final long theirIndex, final boolean isTheirsJoining) {
        if (!isDynamic() && !isTheirsJoining && theirIndex == FOUNDERS_INDEX) {
            if (!Arrays.equals(theirIds, allIds())) {
                return "the peer's cluster has members " + Arrays.toString(theirIds) + ", but this cluster has "
                        + members;
            }
            return from == self || isPeer(from) ? null : "member " + from + " is not in this cluster";
        }
        if (isRemoved(from)) {
            return "member " + from + " was removed from this cluster, and IDs are never reused";
        }
        final boolean listsSelf = contains(theirIds, self);
        // This node may be behind, so that a member that was added meanwhile is unknown to it.
        if (!isPeer(from) && !(listsSelf && theirIndex > settledIndex())) {
            return "node " + from + " is not a member of this cluster yet: run ADD " + from + " on the leader";
        }
        if (!listsSelf && !(members.isChanged() && members.contains(self))) {
            return "this node is not a member of the cluster yet: run ADD " + self + " on the leader";
        }
        return null;
    }

    private static boolean contains(final int[] ids, final int wanted) {
        for (final int id : ids) {
            if (id == wanted) {
                return true;
            }
        }
        return false;
    }
}
