package io.quorumlog.sim;

import io.quorumlog.sim.invariant.Invariants;
import io.quorumlog.sim.invariant.ObservedMembership;
import java.util.List;

/** What a healed cluster still owes after membership changes. Each method returns null if there is nothing. */
final class MembershipLiveness {
    private final Simulation simulation;
    private final Invariants invariants;
    private final List<SimOperator> operators;

    MembershipLiveness(final Simulation simulation, final List<SimOperator> operators) {
        this.simulation = simulation;
        this.operators = operators;
        invariants = simulation.invariants();
    }

    /** Learners are promoted, replacements end, and every member knows that the final membership is committed. */
    String unfinishedChange() {
        final ObservedMembership committed = invariants.memberships().committed();
        if (!operators.get(0).correctAddress() || !operators.stream().allMatch(SimOperator::isAnswered)) {
            return "an operator is not done with " + committed;
        }
        if (!committed.isFinal() || invariants.memberships().thatMayCount().count() > 1) {
            return "changes are unfinished: "
                    + invariants.memberships().thatMayCount().toList();
        }
        for (final int id : committed.members()) {
            if (invariants.member(id).isBlank() || invariants.member(id).commitIndex() < committed.index()) {
                return invariants.member(id) + " is blank or behind " + committed;
            }
        }
        return null;
    }

    /** A removed member stops, unless it dials nobody who could tell it. */
    String runningRemovedMember() {
        for (final int id : invariants.memberships().committed().removed()) {
            final SimNode removed = simulation.node(id);
            if (removed.isUp()
                    && simulation.members().stream()
                            .map(simulation::node)
                            .anyMatch(member -> SimAdmission.dials(removed, member))) {
                return "the removed member " + id + " still runs";
            }
        }
        return null;
    }

    /**
     * Whether a leader made a change just after a voter had lost its data, and before it could know. If the new voters
     * have no majority without that one, the cluster stops until it is recovered with {@code --survivor}.
     */
    boolean isMajorityLost() {
        return invariants
                .memberships()
                .thatMayCount()
                .anyMatch(each -> each.isChanged()
                        && !each.hasMajority(id -> !invariants.member(id).isBlank()));
    }
}
