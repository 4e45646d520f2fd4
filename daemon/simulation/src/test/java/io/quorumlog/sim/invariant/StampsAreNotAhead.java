package io.quorumlog.sim.invariant;

import io.quorumlog.raft.RoleKind;

/** A leader that has heard of honest clocks stamps no entry ahead of them, unless the log is ahead already. */
final class StampsAreNotAhead extends SimulationInvariant {
    @Override
    void onEntry(final ObservedMember member, final ObservedEntry entry) {
        final boolean isItsOwn = member.role() != RoleKind.FOLLOWER && !member.isRestarting();
        if (!isItsOwn || entry.timestampMs() <= member.latestStampMs()) {
            return;
        }
        if (entry.timestampMs() > member.timestampMsAt(entry.index() - 1)) {
            throw broken(member + " stamps " + entry + " with " + entry.timestampMs()
                    + ", and honest clocks are at most at " + member.latestStampMs());
        }
    }
}
