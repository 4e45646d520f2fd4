package io.quorumlog.replica;

import io.quorumlog.codec.peer.Handshake;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.raft.Membership;
import java.util.concurrent.TimeUnit;

/**
 * The replica's settings, which never change.
 *
 * @param memberId this member
 * @param membership the configured members, including this one; the log overrides them
 * @param heartbeatNs longest time between two messages of a leader that is not at rest
 * @param electionTimeoutNs shortest time without a leader after which a follower campaigns
 * @param longestCampaignNs how long a candidate counts votes at most; {@link #LONGEST_CAMPAIGN_NS}, but in simulations
 * @param maxEntryBytes largest payload
 * @param maxLevel the highest {@link io.quorumlog.codec.record.Level} to which this member agrees
 * @param levelProbationNs how long all members must have spoken a level before it comes into force by itself;
 *     {@link #LEVEL_PROBATION_NS}, but in simulations
 * @param retention what of the log is kept
 * @param newClusterIdHigh high half of the id that this member would give a new cluster; drawn at random by the caller
 * @param version of the program, for STATUS
 * @param durability {@code fsync} or {@code page-cache}, for STATUS
 */
public record ReplicaConfig(
        int memberId,
        Membership membership,
        MemberAddresses addresses,
        long heartbeatNs,
        long electionTimeoutNs,
        long longestCampaignNs,
        int maxEntryBytes,
        int maxLevel,
        long levelProbationNs,
        Retained retention,
        long newClusterIdHigh,
        long newClusterIdLow,
        String version,
        String durability) {
    /** Part of the protocol: it must never become longer. */
    public static final long LONGEST_CAMPAIGN_NS = 5_000_000_000L;

    /** Who finds a fault within this time after an upgrade can still go back. */
    public static final long LEVEL_PROBATION_NS = TimeUnit.DAYS.toNanos(1);

    /** Creates a directory that knows only the configured members. */
    PeerDirectory newDirectory() {
        return new PeerDirectory(
                memberId,
                membership,
                membership
                        .ids()
                        .mapToObj(id -> new MembersEntry.Member(
                                id, !membership.isVoter(id), 0, addresses.peerAddress(id), addresses.clientAddress(id)))
                        .toList());
    }

    /**
     * What of the log is kept; 0 keeps all.
     *
     * @param bytes the oldest files go when the log takes more
     * @param ms entries expire when they are older
     * @param freeBytes the oldest files go when a disk has less free; {@link Handshake#NOT_REPORTED} by an older member
     */
    public record Retained(long bytes, long ms, long freeBytes) {
        /** Keeps all. */
        public static final Retained ALL = new Retained(0, 0, 0);

        /** Whether anything may go by itself. */
        public boolean isLimited() {
            return bytes != 0 || ms != 0 || freeBytes > 0;
        }

        /** For each setting, the value that deletes less. A member that does not report a setting consents. */
        public Retained mostGenerous(final Retained other) {
            final boolean isReportedByBoth = freeBytes >= 0 && other.freeBytes >= 0;
            return new Retained(
                    mostGenerous(bytes, other.bytes),
                    mostGenerous(ms, other.ms),
                    isReportedByBoth ? Math.min(freeBytes, other.freeBytes) : Math.max(freeBytes, other.freeBytes));
        }

        private static long mostGenerous(final long one, final long other) {
            return one == 0 || other == 0 ? 0 : Math.max(one, other);
        }
    }
}
