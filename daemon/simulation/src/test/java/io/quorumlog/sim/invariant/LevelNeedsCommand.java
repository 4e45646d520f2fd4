package io.quorumlog.sim.invariant;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.raft.RoleKind;
import java.util.HashSet;
import java.util.Set;

/**
 * An existing cluster passes feature level 5 only by command. A cluster counts as existing once a member that does not
 * allow a higher level has stored its first entry.
 */
final class LevelNeedsCommand extends SimulationInvariant {
    /** Not the product's constant, so that a change of that one is detected. */
    private static final int HIGHEST_AUTOMATIC = 5;

    private final CommittedLog committed;
    /** The terms of those first entries. An uncommitted one can still be replaced by that of a new cluster. */
    private final Set<Long> existingClusters = new HashSet<>();

    private long permittedLevel = HIGHEST_AUTOMATIC;

    LevelNeedsCommand(final CommittedLog committed) {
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
        // A start only reads the entry again, perhaps after max-level was lowered in a cluster that was new.
        if (entry.kind() == RecordKind.CLUSTER && !member.isRestarting() && member.maxLevel() <= HIGHEST_AUTOMATIC) {
            existingClusters.add(entry.term());
        }
        if (entry.kind() == RecordKind.LEVEL
                && member.role() == RoleKind.LEADER
                && Agreement.level(entry) > permittedLevel
                && existingClusters.contains(firstEntry(member).term())) {
            throw broken(
                    member + " raises an existing cluster to level " + Agreement.level(entry) + " without a command");
        }
    }

    private ObservedEntry firstEntry(final ObservedMember member) {
        return member.baseIndex() == 0 ? member.entry(1) : committed.entry(1);
    }
}
