package io.quorumlog.sim;

import io.quorumlog.raft.Membership;
import java.util.List;
import java.util.stream.IntStream;

/** One node's settings {@code cluster} and {@code join}. Operators update them late, or only when they must. */
final class SimClusterSetting {
    private final Simulation simulation;
    private final int id;
    private final SimRandom random;
    private final List<Integer> founders;

    private Membership membership;

    SimClusterSetting(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.id = id;
        this.random = random;
        founders = simulation.plan().membership.founders();
        membership = founders.contains(id)
                ? Membership.of(founders.stream().mapToInt(each -> each).toArray())
                : Membership.joining(id, id);
    }

    Membership membership() {
        return membership;
    }

    /** A spare is set up with some or all of the current members as its contacts. */
    void onCommissioned() {
        final List<Integer> members = simulation.members();
        join(random.percent(70) ? members : List.of(members.get(random.below(members.size()))));
    }

    void set(final Membership cluster) {
        membership = cluster;
    }

    void onStart() {
        if (simulation.invariants().memberships().committed().isChanged() && random.percent(30)) {
            join(simulation.members());
        }
    }

    /** The founders' setting may stay only while one of them has data. Otherwise they would bootstrap a second cluster. */
    void onDataLost() {
        if (!simulation.plan().membership.changes()) {
            return;
        }
        final long blank = founders.stream()
                .filter(each ->
                        each == id || simulation.invariants().member(each).isBlank())
                .count();
        if (membership.isJoining() || blank == founders.size() || random.percent(30)) {
            join(simulation.members());
        } else if (simulation.invariants().memberships().committed().isChanged()) {
            simulation.reached(Outcome.BLANK_WITH_STALE_SETTING);
        }
    }

    private void join(final List<Integer> contacts) {
        membership = Membership.joining(
                id,
                IntStream.concat(contacts.stream().mapToInt(each -> each), IntStream.of(id))
                        .distinct()
                        .toArray());
    }
}
