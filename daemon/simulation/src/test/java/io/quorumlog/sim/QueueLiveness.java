package io.quorumlog.sim;

import static io.quorumlog.sim.invariant.QueuesKeepTheirPromises.DEAD_LETTERS;
import static io.quorumlog.sim.invariant.QueuesKeepTheirPromises.GROUPS;
import static io.quorumlog.sim.invariant.QueuesKeepTheirPromises.KEPT;
import static io.quorumlog.sim.invariant.QueuesKeepTheirPromises.ORDERED;
import static io.quorumlog.sim.invariant.QueuesKeepTheirPromises.PREFIX;
import static io.quorumlog.sim.invariant.QueuesKeepTheirPromises.QUEUE;

import io.quorumlog.sim.invariant.BrokenInvariant;
import io.quorumlog.sim.invariant.QueuesKeepTheirPromises;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/** Once faults end, no message waits forever, acknowledged ones are removed even after a pending one, and XACK wakes a blocked worker. */
final class QueueLiveness {
    private static final String WOKEN = PREFIX + "woken";
    private static final String HELD = PREFIX + "held";
    private static final int MAX_ROUNDS = 200;

    /** The square of the largest fan-out that a run can have. */
    private static final int LONG_GAP = 16;

    private final Simulation simulation;
    private final QueuesKeepTheirPromises rule;
    private SimStreamClient client;

    QueueLiveness(final Simulation simulation) {
        this.simulation = simulation;
        rule = simulation.invariants().queues();
    }

    void check() {
        Map.of(Outcome.MESSAGE_WAITED_FOR_ITS_KEY, rule.waits(), Outcome.ACKNOWLEDGED_MESSAGE_TRIMMED, rule.trims())
                .forEach((outcome, count) -> {
                    if (count > 0) {
                        simulation.reached(outcome);
                    }
                });
        if (simulation.plan().disks.isFinite()) {
            return;
        }
        client = simulation.streamClientAt(simulation.leader());
        for (final char group : GROUPS) {
            if (!rule.exists(group)) {
                call("XGROUP CREATE " + QUEUE + " " + group + " 0 MKSTREAM");
            }
            call(SimQueueClient.policy(group, group == ORDERED));
            call("XGROUP RESUME " + QUEUE + " " + group);
        }
        call(SimQueueClient.TRIM_ACKED);
        simulation.pass(TimeUnit.MILLISECONDS.toNanos(2L * SimQueueClient.MAX_DELAY_MS));
        GROUPS.forEach(this::drain);
        simulation.await(
                "acknowledged messages are not trimmed", () -> rule.ids(QUEUE).size() <= KEPT);
        finishJobsAfterAnUnfinishedOne();
        wakeWorker();
        call("DEL " + QUEUE + " " + DEAD_LETTERS + " " + WOKEN + " " + HELD);
        simulation.await("the rows of deleted streams stay", () -> !rule.hasSetting('a'));
        simulation.comeToRest();
    }

    /** It acknowledges only what was delivered, so a message that is never released stays. */
    private void drain(final char group) {
        for (int round = 0; !rule.isDone(group); round++) {
            if (round == MAX_ROUNDS) {
                throw new BrokenInvariant("Liveness", rule.pending(group) + " stay pending in group " + group);
            }
            call("XREADGROUP GROUP " + group + " last STREAMS " + QUEUE + " >");
            final List<String> ids = rule.delivered(group);
            rule.onSent("XACK", group, ids);
            call("XACK " + QUEUE + " " + group + " 0 " + String.join(" ", ids));
        }
    }

    private void finishJobsAfterAnUnfinishedOne() {
        call("XGROUP CREATE " + HELD + " w 0 MKSTREAM");
        call("XCFGSET " + HELD + " TRIMACKED 0");
        for (int id = 1; id <= 1 + LONG_GAP; id++) {
            call("XADD " + HELD + " " + id + " 999 held" + id);
        }
        call("XREADGROUP GROUP w c COUNT 1 STREAMS " + HELD + " >");
        // All finish at once. A pass in between would leave a rest that is too short for a gap.
        call("XREADGROUP GROUP w c NOACK STREAMS " + HELD + " >");
        simulation.await(
                "an unfinished job keeps later ones", () -> rule.ids(HELD).equals(List.of("1-0")));
    }

    private void wakeWorker() {
        final String read = "XREADGROUP GROUP w c BLOCK 0 STREAMS " + WOKEN + " >";
        List.of(
                        "XGROUP CREATE " + WOKEN + " w 0 MKSTREAM",
                        "XGROUP POLICY " + WOKEN + " w REDELIVER 86400000 ORDERBY k",
                        "XADD " + WOKEN + " 1 999 first",
                        "XADD " + WOKEN + " 2 999 second",
                        read)
                .forEach(this::call);
        final SimStreamClient blocked = simulation.streamClientAt(simulation.leader());
        blocked.call(read, reply -> {});
        simulation.pass(simulation.plan().electionTimeoutNs);
        call("XACK " + WOKEN + " w 1");
        simulation.await("XACK does not wake a blocked worker", () -> blocked.successes() == 1);
    }

    private void call(final String request) {
        final int before = client.successes();
        client.call(request.strip(), reply -> {});
        simulation.await(request + " does not succeed", () -> client.successes() > before);
    }
}
