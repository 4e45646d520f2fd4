package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.raft.RoleKind;

/** An existing cluster passes the oldest level only by the command {@code LEVEL}, because that rules out a downgrade. */
final class OnlyCommandsRaiseFurther extends SimulationInvariant {
    private final CommittedLog committed;

    private long permittedLevel = Level.OLDEST;

    OnlyCommandsRaiseFurther(final CommittedLog committed) {
        this.committed = committed;
    }

    @Override
    void onRequest(final ClientRequest request) {
        if (request.kind() == ClientRequest.Kind.LEVEL) {
            permittedLevel = Math.max(permittedLevel, request.argument());
        }
    }

    @Override
    void onEntry(final ObservedMember member, final ObservedEntry entry) {
        // COMPACTION writes a LEVEL entry that repeats the level.
        if (entry.kind() == RecordKind.LEVEL
                && member.role() == RoleKind.LEADER
                && Agreement.level(entry) > Math.max(permittedLevel, committed.nextLevel(member))) {
            throw broken(member + " raises the level to " + Agreement.level(entry) + " without a command");
        }
    }
}
