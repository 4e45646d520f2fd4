package io.quorumlog.sim;

import io.quorumlog.status.NodeStatus;
import io.quorumlog.table.TableLimits;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Once clients are done, gathering comes to rest, and has left no scattered messages. */
final class GatheringLiveness {
    private static final Set<String> FINAL_STATES = Set.of("idle", "paused");

    private GatheringLiveness() {}

    static void check(final Simulation simulation) {
        final TableLimits limits = simulation.writerPlan().limits();
        // Each slice takes bounded time, but their number depends on the streams.
        while (!FINAL_STATES.contains(status(simulation).state())) {
            final NodeStatus.Gathering before = status(simulation);
            simulation.pass(TimeUnit.MILLISECONDS.toNanos(limits.gatherAfterMs()));
            simulation.await(
                    "gathering is stuck at " + before,
                    () -> FINAL_STATES.contains(status(simulation).state())
                            || status(simulation).bytes() > before.bytes());
        }
        simulation.comeToRest();
        if (simulation.invariants().copies().gathered() > 0) {
            simulation.reached(Outcome.MESSAGES_GATHERED);
        }
        if (status(simulation).state().equals("idle")) {
            simulation.invariants().copies().checkNoneIsScattered(limits.fanOut());
        }
    }

    private static NodeStatus.Gathering status(final Simulation simulation) {
        simulation.await("nobody leads", () -> simulation.leader() != null);
        return simulation.leader().gathering();
    }
}
