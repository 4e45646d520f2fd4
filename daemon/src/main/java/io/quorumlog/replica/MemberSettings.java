package io.quorumlog.replica;

import io.quorumlog.log.Retained;
import io.quorumlog.membership.NodeAddresses;
import java.util.Map;

/**
 * What a member says about itself and its settings when a connection begins.
 *
 * @param blank whether its disk was empty or has lost entries, and no leader has brought it up to date since
 * @param speaks the highest {@link io.quorumlog.codec.record.Level} to which it agrees
 * @param supports the highest level of its version; above {@code speaks} if {@code max-level} holds it back
 * @param haveMembersChanged whether it knows of a membership change
 * @param retention by member ID: its own retention settings, and those it has learned
 * @param addresses null if they are unknown, or too long for a handshake
 */
public record MemberSettings(
        boolean blank,
        long electionTimeoutNs,
        int speaks,
        int supports,
        Map<Integer, Retained> retention,
        boolean haveMembersChanged,
        NodeAddresses addresses) {}
