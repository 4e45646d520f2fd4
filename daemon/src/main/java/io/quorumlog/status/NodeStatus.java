package io.quorumlog.status;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the node, for STATUS, LEADER and MEMBERS; made when asked for.
 *
 * @param clusterId the same on all members; empty while this node does not know it
 * @param membershipIndex of the newest membership change, committed or not; 0 if there is none
 * @param firstIndex 0 in a log that has never had an entry; one above {@code lastIndex} if all are trimmed
 * @param isBlank whether this member has no data or lost some, and no leader has brought it up to date yet
 * @param electionObstacle how blank members prevent an election; empty if they do not
 */
public record NodeStatus(
        String version,
        int nodeId,
        String role,
        long term,
        int votedFor,
        int leaderId,
        @Nullable String leaderAddress,
        long leaderContactMs,
        long uptimeMs,
        String durability,
        long electionTimeoutMs,
        String clusterId,
        ClusterLevel level,
        long firstIndex,
        long firstPlainIndex,
        long lastIndex,
        long durableIndex,
        long commitIndex,
        long lastClientIndex,
        long logBytes,
        Retained retained,
        Table table,
        Space space,
        long clientConnections,
        long appendsTotal,
        long readsTotal,
        long electionsTotal,
        long flushesTotal,
        long membershipIndex,
        List<Member> members,
        UsersFile users,
        boolean isBlank,
        String electionObstacle) {
    /** {@link #leaderContactMs} of a node that has never heard of a leader. */
    public static final long NEVER = -1;
    /** A value that only a leader knows, or that is unknown now. */
    public static final long UNKNOWN = -1;

    /** The number of members that vote. */
    public int voters() {
        return (int) members.stream().filter(member -> !member.isLearner()).count();
    }

    /** The member with this ID, or null if there is none. A node that is joining may itself be missing. */
    public @Nullable Member member(final int id) {
        return members.stream().filter(member -> member.id() == id).findFirst().orElse(null);
    }

    /** Whether this node has no vote: it is a learner, or not a member as far as it knows. */
    public boolean isLearner() {
        final Member self = member(nodeId);
        return self == null || self.isLearner();
    }

    /** The members that Redis libraries are told of: the voters whose client address is known. */
    public List<Member> advertised() {
        return members.stream()
                .filter(member -> !member.isLearner() && !member.clientAddress().isEmpty())
                .toList();
    }

    /**
     * The cluster's {@link io.quorumlog.codec.record.Level}.
     *
     * @param now as this node knows it to be committed
     * @param index of the entry that raised it; 0 where that is not known
     * @param next once all entries are committed
     * @param speaks the highest to which this node agrees
     */
    public record ClusterLevel(int now, long index, int next, int speaks) {}

    /**
     * What this node keeps of the log.
     *
     * @param bytes the setting {@code retain-bytes}; 0 keeps all
     * @param ms the setting {@code retain-ms}; 0 keeps all
     * @param freeBytes the setting {@code retain-free-bytes}; 0 is off
     * @param agreed the limits to which all members have consented
     * @param hasTrimmedData whether trimmed entries are still in this node's files
     * @param firstStoredIndex of the first entry in those files; {@link #UNKNOWN} while some are being deleted
     * @param diskFreeBytes where the log is; {@link #UNKNOWN}
     * @param keptFor what blocks the deletion of files; empty if nothing does
     */
    public record Retained(
            long bytes,
            long ms,
            long freeBytes,
            Limits agreed,
            boolean hasTrimmedData,
            long firstStoredIndex,
            long diskFreeBytes,
            String keptFor) {}

    /**
     * The replicated table, including uncommitted changes.
     *
     * @param streams {@link #UNKNOWN} while the table is not ready
     * @param bytes the size of its rows; {@link #UNKNOWN} while it is not ready
     * @param limitBytes this node's {@code table-bytes}
     */
    public record Table(long streams, long bytes, long limitBytes) {
        public boolean isReady() {
            return streams != UNKNOWN;
        }
    }

    /**
     * An estimate of what the log's bytes are needed for.
     *
     * @param releasedBy the command without which the reclaimable bytes stay; empty if none is needed
     * @param backupAgeMs the time since the last backup; {@link #UNKNOWN} if there is none
     */
    public record Space(
            String compaction,
            long liveBytes,
            long reclaimableBytes,
            String releasedBy,
            long backupAgeMs,
            Gathering gathering) {}

    /**
     * The copying of scattered messages into packs.
     *
     * @param state "off", "idle", "waiting", "running" or "paused"; empty on a follower
     * @param pausedBy why it is paused; otherwise empty
     * @param messages how many this process has gathered as the leader
     * @param bytes what it has appended for that
     */
    public record Gathering(String state, String pausedBy, long messages, long bytes) {}

    /**
     * Whether the users in effect are those that the operator wrote.
     *
     * @param state "ok" or {@link #INVALID}; empty without a users file
     * @param differingMembers the connected members that have had other users for over a minute
     */
    public record UsersFile(String state, List<Integer> differingMembers) {
        public static final String INVALID = "invalid";
        public static final UsersFile NONE = new UsersFile("", List.of());
    }

    /** The retention limits in effect; 0 where a setting deletes nothing. */
    public record Limits(long bytes, long ms, long freeBytes) {}

    /**
     * A member as this node sees it.
     *
     * @param role "leader", "follower", "learner" or, while no leader is known, "unknown"
     * @param speaks the highest {@link io.quorumlog.codec.record.Level} to which it agreed when it was connected last; 0
     *     if it never was
     * @param supports the newest level of its version, whatever its {@code max-level} is
     * @param replaces the member that is removed once this one votes; 0 if there is none
     * @param encrypted whether the connection to it uses TLS
     * @param promotionObstacle on a leader, why a learner will not be promoted: "disk" or "addresses"; otherwise empty
     */
    public record Member(
            int id,
            String peerAddress,
            String clientAddress,
            String role,
            boolean connected,
            long matchIndex,
            long lastContactMs,
            int speaks,
            int supports,
            boolean encrypted,
            int replaces,
            String promotionObstacle) {
        public static final String LEARNER = "learner";

        public boolean isLearner() {
            return role.equals(LEARNER);
        }
    }
}
