package io.quorumlog.sim;

import io.quorumlog.raft.RoleKind;
import io.quorumlog.sim.invariant.BrokenInvariant;
import org.jspecify.annotations.NullMarked;

/**
 * A script in which leaders stop sending while their connections stay open. The first one must have a successor after
 * one election timeout. That successor then falls silent for little more than a timeout, and no follower may campaign.
 */
@NullMarked
final class SilentLeaders {
    /** After this many election timeouts, the members have forgotten any leader that was late at the start. */
    private static final int CALM_TIMEOUTS = 110;
    /** In election timeouts: one, the drift of the clocks, and the stagger of up to four followers. */
    private static final double CAMPAIGN_TIMEOUTS = 1.15;
    /** The leader's last message, pre-votes that may cross and be repeated, and the votes. */
    private static final int ELECTION_ROUND_TRIPS = 4;
    /** In election timeouts. With the drift and the time since the last heartbeat, it is less than one and a half. */
    private static final double STALL_TIMEOUTS = 1.1;

    private static final int LOOKS_PER_TIMEOUT = 100;

    private final Simulation simulation;
    private final FaultPlan plan;
    private final SimClient client;
    private final SimRandom random;

    SilentLeaders(final Simulation simulation, final SimClient client, final SimRandom random) {
        this.simulation = simulation;
        this.client = client;
        this.random = random;
        plan = simulation.plan();
    }

    void run() {
        simulation.await("the members do not bootstrap", () -> simulation.leader() != null);
        simulation.comeToBeWhole();
        simulation.pass(timeoutsNs(CALM_TIMEOUTS));
        final SimNode first = simulation.leader();
        client.appendTo(first.id());
        simulation.pass(random.between(0, 2 * roundTripNs()));

        first.pause();
        checkThatItIsSucceeded(first);
        first.resume();
        simulation.pass(timeoutsNs(2) + ELECTION_ROUND_TRIPS * roundTripNs());
        checkThatAStallIsTolerated(simulation.leader());
    }

    private void checkThatItIsSucceeded(final SimNode silent) {
        final long boundNs = timeoutsNs(CAMPAIGN_TIMEOUTS) + ELECTION_ROUND_TRIPS * roundTripNs();
        simulation.pass(boundNs);
        if (simulation.leader() == silent) {
            throw new BrokenInvariant(
                    "SilenceCostsOneTimeout",
                    "member " + silent.id() + " has no successor after " + boundNs / 1_000_000 + " ms of silence");
        }
    }

    private void checkThatAStallIsTolerated(final SimNode leader) {
        final long term = leader.term();
        leader.pause();
        final long endNs = simulation.queue().nowNs() + timeoutsNs(STALL_TIMEOUTS);
        while (simulation.queue().nowNs() < endNs) {
            for (final int id : simulation.members()) {
                if (id != leader.id() && simulation.node(id).role() != RoleKind.FOLLOWER) {
                    throw new BrokenInvariant(
                            "RepeatedStallsAreTolerated", "member " + id + " campaigns in term " + term);
                }
            }
            simulation.pass(plan.electionTimeoutNs / LOOKS_PER_TIMEOUT);
        }
    }

    /** Returns the longest time until a request is answered, including a flush. */
    private long roundTripNs() {
        return plan.ways.longestRoundTripNs() + 2 * plan.mostDelayNs + plan.mostFlushNs;
    }

    private long timeoutsNs(final double timeouts) {
        return (long) (timeouts * plan.electionTimeoutNs);
    }
}
