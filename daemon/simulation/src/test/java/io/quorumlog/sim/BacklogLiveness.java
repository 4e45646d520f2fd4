package io.quorumlog.sim;

import static io.quorumlog.sim.SimBacklogClient.WHERE;
import static io.quorumlog.sim.invariant.BacklogsKeepTheirOrder.STREAM;

import io.quorumlog.sim.invariant.BacklogsKeepTheirOrder;
import io.quorumlog.sim.invariant.BrokenInvariant;
import java.util.List;

/** Once faults end, an idle worker gets any message whose key is free, and the group finishes its backlog. */
final class BacklogLiveness {
    private static final int MAX_ROUNDS = 300;

    private final Simulation simulation;
    private final BacklogsKeepTheirOrder rule;
    private SimStreamClient client;

    BacklogLiveness(final Simulation simulation) {
        this.simulation = simulation;
        rule = simulation.invariants().backlogs();
    }

    void check() {
        if (!simulation.plan().disks.isFinite() && rule.hasPolicy()) {
            client = simulation.streamClientAt(simulation.leader());
            // From here on, nothing times out, and no message waits for a retry.
            call(SimBacklogClient.policy("REDELIVER 86400000"));
            rule.awaitingRetry().forEach(id -> call("XNACK " + WHERE + " FAIL IDS 1 " + id));
            drain();
            call("DEL " + STREAM);
            simulation.comeToRest();
        }
        reached(Outcome.MESSAGE_JOINED_A_BACKLOG, rule.waits());
        reached(Outcome.REPLAY_PRECEDED_A_PENDING_MESSAGE, rule.replays());
        reached(Outcome.BACKLOG_REACHED_ITS_LIMIT, rule.hasReachedLimit() ? 1 : 0);
    }

    private void reached(final Outcome outcome, final int times) {
        for (int i = 0; i < times; i++) {
            simulation.reached(outcome);
        }
    }

    private void drain() {
        for (int round = 0; !rule.isDone(); round++) {
            final List<String> before = rule.withWorkers();
            call(SimBacklogClient.read("last", 3));
            final List<String> held = rule.withWorkers();
            if (round == MAX_ROUNDS
                    || (held.equals(before) && (held.isEmpty() ? !rule.isDone() : rule.deliverable() != null))) {
                throw new BrokenInvariant(
                        "Liveness", "an idle worker gets nothing beside " + held + ", not even " + rule.deliverable());
            }
            if (held.equals(before) && !held.isEmpty()) {
                rule.onAcknowledge(held);
                call("XACK " + WHERE + " " + String.join(" ", held));
            }
        }
    }

    private void call(final String request) {
        final int before = client.successes();
        client.call(request, reply -> {});
        simulation.await(request + " does not succeed", () -> client.successes() > before);
    }
}
