package io.quorumlog.sim;

import io.quorumlog.sim.invariant.JobsKeepTheirIdentity;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** The clients of the tracked queue. Once the faults end, a sweep must remove the rows of unknown jobs, and of no others. */
final class SimTrackedJobs {
    private static final int JOB_CLIENTS = 3;

    /** One more trims a stream like the queue's dead letters. */
    static final int CLIENTS = JOB_CLIENTS + 1;

    /** A sweep starts each minute, and clocks drift. */
    private static final int SWEEP_SECONDS = 70;

    /** Waiting for a sweep takes longer than the rest of a run. */
    private static final int SWEEP_PERCENT = 25;

    private static final int MAX_REFERENCES = 100;

    private final Simulation simulation;
    private final SimRandom random;
    private final JobsKeepTheirIdentity rule;
    private final TrackedQueue queue;
    private final List<SimTrackedClient> clients = new ArrayList<>();
    private final SimHistoryClient history;

    SimTrackedJobs(final Simulation simulation, final int firstId, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        rule = simulation.invariants().trackedJobs();
        rule.use();
        if (simulation.writerPlan().hasSmallTable()) {
            rule.replies().allowDroppingDeadJobs();
        }
        queue = new TrackedQueue(random);
        for (int id = firstId; id < firstId + JOB_CLIENTS; id++) {
            clients.add(new SimTrackedClient(simulation, queue, id, random.split()));
        }
        history = new SimHistoryClient(simulation, firstId + JOB_CLIENTS, random.split());
    }

    void start() {
        clients.forEach(client -> simulation.queue().at(0, client::step));
        simulation.queue().at(0, history::step);
    }

    boolean isAnswered() {
        return clients.stream().allMatch(SimTrackedClient::isAnswered) && history.isAnswered();
    }

    /** Also deletes the queue, because the checks of other features expect no scheduled messages. */
    void finish() {
        if (simulation.plan().disks.isFinite()) {
            return;
        }
        history.finish();
        simulation.await(
                "a superseded job is not canceled", () -> !rule.replaced().isAnyWaiting());
        if (rule.hasUnusedRows() && simulation.mix().workloads() == 1 && random.percent(SWEEP_PERCENT)) {
            awaitSweep();
        }
        final SimStreamClient client = simulation.streamClientAt(simulation.leader());
        if (!rule.history().jobs().isEmpty()) {
            lookUpAll(client);
        }
        ScheduleLiveness.remove(TrackedQueue.streams(), client, simulation);
        simulation.comeToRest();
    }

    private void awaitSweep() {
        for (int second = 0; second < SWEEP_SECONDS && rule.hasUnusedRows(); second++) {
            simulation.pass(TimeUnit.SECONDS.toNanos(1));
        }
        simulation.await("the rows of unknown jobs stay", () -> !rule.hasUnusedRows());
        simulation.reached(Outcome.TRACKED_ROWS_SWEPT);
    }

    private void lookUpAll(final SimStreamClient client) {
        final TrackedControl control = new TrackedControl(simulation, queue, random);
        final List<String> references = new ArrayList<>(queue.jobIds());
        queue.keys().forEach(key -> references.add("key:" + key));
        for (int from = 0; from < references.size(); from += MAX_REFERENCES) {
            final int to = Math.min(references.size(), from + MAX_REFERENCES);
            final JobRequest request = control.lookUp(references.subList(from, to));
            final int before = client.successes();
            client.call(request.text(), request.onAnswer());
            simulation.await("XJOBGET does not succeed", () -> client.successes() > before);
        }
    }
}
