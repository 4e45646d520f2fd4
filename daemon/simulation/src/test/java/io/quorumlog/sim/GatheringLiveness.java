package io.quorumlog.sim;

import io.quorumlog.sim.invariant.BrokenInvariant;
import io.quorumlog.sim.invariant.CommittedLog;
import io.quorumlog.status.NodeStatus;
import io.quorumlog.table.TableLimits;
import java.util.Set;
import java.util.concurrent.TimeUnit;

/** Once clients are done, gathering comes to rest, and has packed a stream that was written among others. */
final class GatheringLiveness {
    private static final Set<String> FINAL_STATES = Set.of("idle", "paused");

    private static final String SCATTERED = "scattered";
    private static final int MESSAGES_BETWEEN = 4;

    private GatheringLiveness() {}

    static void check(final Simulation simulation) {
        final TableLimits limits = simulation.writerPlan().limits();
        final boolean writes = !simulation.plan().disks.isFinite();
        final CommittedLog committed = simulation.invariants().committed();
        final long before = committed.lastIndex();
        if (writes) {
            writeScattered(simulation, 2 * limits.fanOut());
        }
        // A pause ends when a distant member reports its disk.
        do {
            awaitFinalState(simulation, limits);
            simulation.comeToRest();
        } while (!FINAL_STATES.contains(status(simulation).state()));
        if (simulation.invariants().copies().gathered() > 0) {
            simulation.reached(Outcome.MESSAGES_GATHERED);
        }
        final String pausedBy = status(simulation).pausedBy();
        if (pausedBy.contains("has not reported") && writes) {
            throw new BrokenInvariant("Liveness", "gathering stays paused, because " + pausedBy);
        }
        // A trim may move one of two messages, and leave the other one alone.
        if (writes && pausedBy.isEmpty() && committed.trimmedBefore(committed.lastIndex()) <= before) {
            simulation.invariants().copies().checkPacked(SCATTERED);
        }
    }

    /** Each slice takes bounded time, but their number depends on the streams. */
    private static void awaitFinalState(final Simulation simulation, final TableLimits limits) {
        while (!FINAL_STATES.contains(status(simulation).state())) {
            final NodeStatus.Gathering earlier = status(simulation);
            simulation.pass(TimeUnit.MILLISECONDS.toNanos(limits.gatherAfterMs()));
            simulation.await(
                    "gathering is stuck at " + earlier,
                    () -> FINAL_STATES.contains(status(simulation).state())
                            || status(simulation).bytes() > earlier.bytes());
        }
    }

    private static void writeScattered(final Simulation simulation, final int messages) {
        final SimStreamClient client = simulation.streamClientAt(simulation.leader());
        for (int i = 0; i < messages * (1 + MESSAGES_BETWEEN); i++) {
            final int before = client.successes();
            final boolean isBetween = i % (1 + MESSAGES_BETWEEN) > 0;
            client.add(isBetween ? "between" : SCATTERED, null, isBetween ? "1" : "24", 0);
            simulation.await("an XADD does not succeed", () -> client.successes() > before);
        }
    }

    private static NodeStatus.Gathering status(final Simulation simulation) {
        simulation.await("nobody leads", () -> simulation.leader() != null);
        return simulation.leader().gathering();
    }
}
