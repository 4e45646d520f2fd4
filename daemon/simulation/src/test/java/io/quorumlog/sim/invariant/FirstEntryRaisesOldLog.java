package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.raft.RoleKind;
import java.util.Arrays;

/**
 * A leader's first entry raises a log from below the oldest level to exactly that level, so that nothing of this version precedes the raise
 * and a downgrade stays possible. It carries no compaction mode, because the raise must delete nothing. No new cluster starts below it.
 */
final class FirstEntryRaisesOldLog extends SimulationInvariant {
    /** Not the product's constant, so that a change of that one is detected. */
    private static final byte OLDEST = 13;

    private static final byte[] RAISE = {OLDEST, 0};

    private final CommittedLog committed;

    FirstEntryRaisesOldLog(final CommittedLog committed) {
        this.committed = committed;
    }

    @Override
    void onEntry(final ObservedMember member, final ObservedEntry entry) {
        if (member.role() != RoleKind.LEADER || entry.term() == member.lastTerm()) {
            return;
        }
        if (entry.kind() == RecordKind.CLUSTER) {
            if (Agreement.level(entry) < OLDEST) {
                throw broken(member + " bootstraps a cluster at level " + Agreement.level(entry));
            }
            return;
        }
        final int level = committed.nextLevel(member);
        if (level < OLDEST && !(entry.kind() == RecordKind.LEVEL && Arrays.equals(entry.payload(), RAISE))) {
            throw broken(member + " continues a log of level " + level + " with an entry of kind " + entry.kind()
                    + " and the payload " + Arrays.toString(entry.payload()));
        }
    }
}
