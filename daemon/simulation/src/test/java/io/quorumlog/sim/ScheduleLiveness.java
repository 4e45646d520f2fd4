package io.quorumlog.sim;

import static io.quorumlog.sim.invariant.SchedulesKeepTheirTimes.CHANGING;
import static io.quorumlog.sim.invariant.SchedulesKeepTheirTimes.SOURCES;
import static io.quorumlog.sim.invariant.SchedulesKeepTheirTimes.STEADY;
import static io.quorumlog.sim.invariant.SchedulesKeepTheirTimes.TARGET;

import io.quorumlog.sim.invariant.SchedulesKeepTheirTimes;
import java.util.List;

/** Once faults end, due messages move, also those for a deleted schedule, and the rows of an ended schedule are removed. */
final class ScheduleLiveness {
    private ScheduleLiveness() {}

    static void check(final Simulation simulation) {
        final SchedulesKeepTheirTimes rule = simulation.invariants().schedules();
        if (!simulation.plan().disks.isFinite()) {
            drain(simulation, rule);
        }
        for (int i = 0; i < rule.moves(); i++) {
            simulation.reached(Outcome.SCHEDULED_MESSAGE_MOVED);
        }
    }

    private static void drain(final Simulation simulation, final SchedulesKeepTheirTimes rule) {
        final SimStreamClient client = simulation.streamClientAt(simulation.leader());
        SOURCES.forEach(source -> call(SimScheduleClient.setting(source), client, simulation));
        // Otherwise the times may be far ahead, or the leader may distrust its clock.
        if (simulation.plan().wallJumpMeanNs == 0 && simulation.plan().clockLieMeanNs == 0) {
            final long soonMs = simulation.leader().clock().wallClockMs() + 300;
            simulation.await("a due message does not move", () -> !rule.hasDue(soonMs));
            call("DEL " + STEADY, client, simulation);
            call("XADD " + STEADY + " * 999 last from 0 at 0", client, simulation);
            simulation.comeToRest();
            simulation.await("a message for a deleted schedule does not move", () -> rule.count(STEADY) == 0);
        }
        remove(List.of(CHANGING, STEADY, TARGET), client, simulation);
        simulation.await("the rows of deleted schedules stay", () -> !rule.hasRows());
        simulation.comeToRest();
    }

    static void remove(final List<String> streams, final SimStreamClient client, final Simulation simulation) {
        call("DEL " + String.join(" ", streams), client, simulation);
    }

    static void call(final String request, final SimStreamClient client, final Simulation simulation) {
        final int before = client.successes();
        client.call(request, reply -> {});
        simulation.await(request + " does not succeed", () -> client.successes() > before);
    }
}
