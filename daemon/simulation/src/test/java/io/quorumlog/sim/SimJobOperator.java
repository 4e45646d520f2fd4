package io.quorumlog.sim;

import static io.quorumlog.sim.invariant.CrashingJobsRunAlone.GROUP;
import static io.quorumlog.sim.invariant.CrashingJobsRunAlone.STREAM;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.ActionsSpareChangedJobs;
import io.quorumlog.sim.invariant.AllIsInLogOrder;
import java.util.List;
import java.util.function.Consumer;

/** Retries and deletes the jobs of {@link SimCrashingWorker} with IFSTATE, repeatedly and from a list that is often outdated. */
final class SimJobOperator {
    private static final String QUEUE = STREAM + " " + GROUP;

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private final ActionsSpareChangedJobs rule;
    private List<Reply> listed = List.of();

    SimJobOperator(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        caller = new SimCaller(simulation, id, random);
        rule = simulation.invariants().jobActions();
        rule.use();
    }

    /** Takes a step, and schedules the next one. */
    void step() {
        if (simulation.isHealed()) {
            caller.hangUp();
            return;
        }
        simulation.queue().after(random.waitNs(simulation.plan().requestMeanNs), this::step);
        if (!caller.checkConnection() && !caller.connectToLeader()) {
            return;
        }
        if (caller.isIdle()) {
            sendAny();
        }
    }

    private void sendAny() {
        if (listed.isEmpty() || random.percent(20)) {
            call("XINFO PENDING " + QUEUE + " - 4 retrying", reply -> listed = SimWorker.values(reply));
            return;
        }
        final Reply job = listed.get(random.below(listed.size()));
        final String id = SimWorker.first(job);
        final long deliveries = ((Reply.Number) SimWorker.values(job).get(3)).value();
        final String action = random.percent(85)
                ? "XNACK " + QUEUE + " FAIL RETRYCOUNT " + deliveries
                : "XACKDEL " + QUEUE + " ACKED";
        final int since = rule.now();
        call(action + " IDS 1 " + id + " IFSTATE retrying " + deliveries, reply -> {
            if (List.of("1", "[1]").contains(AllIsInLogOrder.text(reply))) {
                rule.onAccepted(since, id, deliveries);
            }
        });
    }

    private void call(final String request, final Consumer<Reply> onAnswer) {
        caller.send(request, RequestWording.words(request, null), reply -> {
            if (!(reply instanceof Reply.Failure failure)) {
                onAnswer.accept(reply);
            } else if (!SimGroupClient.isExpected(failure) && !caller.redirect(failure)) {
                throw new AssertionError(request + " is told " + failure.text());
            }
        });
    }
}
