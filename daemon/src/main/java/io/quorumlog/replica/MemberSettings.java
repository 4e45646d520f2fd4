package io.quorumlog.replica;

import io.quorumlog.log.Retained;
import io.quorumlog.membership.NodeAddresses;
import java.util.Map;

/**
 * What a member says about itself and its settings when a connection begins.
 *
 * @param blank whether its disk was empty or has lost entries, and no leader has brought it up to date since
 * @param electionTimeoutNs 0 if it does not say
 * @param speaks the highest {@link io.quorumlog.codec.record.Level} to which it agrees
 * @param supports the highest level of its version; above {@code speaks} if {@code max-level} holds it back
 * @param isNewCluster as {@link KnownPeers#isNewCluster()}
 * @param haveMembersChanged whether it knows of a membership change
 * @param retention by member ID: its own retention settings, unless its version has none, and those it has learned
 * @param addresses null if it does not say
 */
public record MemberSettings(
        boolean blank,
        long electionTimeoutNs,
        int speaks,
        int supports,
        boolean isNewCluster,
        Map<Integer, Retained> retention,
        boolean haveMembersChanged,
        NodeAddresses addresses) {
    /** The settings of a member whose version does not report its addresses. */
    public MemberSettings(
            final boolean blank,
            final long electionTimeoutNs,
            final int speaks,
            final int supports,
            final boolean isNewCluster,
            final Map<Integer, Retained> retention,
            final boolean haveMembersChanged) {
        this(blank, electionTimeoutNs, speaks, supports, isNewCluster, retention, haveMembersChanged, null);
    }
}
