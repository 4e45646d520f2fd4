package io.quorumlog.raft;

import org.agrona.DirectBuffer;

/**
 * The core's settings, which never change.
 *
 * @param memberId this member
 * @param membership the configured members, including this one; the log overrides them
 * @param heartbeatNs longest time between two messages of a leader that is not at rest
 * @param electionTimeoutNs shortest time without a leader after which a follower campaigns; see
 *     {@link ElectionTimer}
 * @param longestCampaignNs how long a candidate counts votes at most. The same on all members, so this is no setting:
 *     leaders rely on it ({@link BlankFollower})
 * @param clusterIdentity payload of the entry that names the cluster, if this member becomes the first leader of a new
 *     one
 */
public record RaftConfig(
        int memberId,
        Membership membership,
        long heartbeatNs,
        long electionTimeoutNs,
        long longestCampaignNs,
        DirectBuffer clusterIdentity) {
    public RaftConfig {
        Invariant.check(membership.contains(memberId), "this member is not among the members");
        if (heartbeatNs <= 0 || electionTimeoutNs < 2 * heartbeatNs) {
            throw new IllegalArgumentException(
                    "heartbeatNs=" + heartbeatNs + " electionTimeoutNs=" + electionTimeoutNs);
        }
    }

    int selfSlot() {
        return membership.slotOf(memberId);
    }
}
