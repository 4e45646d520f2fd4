package io.quorumlog.replica;

import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.log.Retained;
import io.quorumlog.membership.PeerDirectory;
import io.quorumlog.raft.Membership;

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
        Retained retention,
        long newClusterIdHigh,
        long newClusterIdLow,
        String version,
        String durability) {
    /** Part of the protocol: it must never become longer. */
    public static final long LONGEST_CAMPAIGN_NS = 5_000_000_000L;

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
}
