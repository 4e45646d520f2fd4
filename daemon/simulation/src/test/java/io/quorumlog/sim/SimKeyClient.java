package io.quorumlog.sim;

import static io.quorumlog.sim.invariant.KeysNameOneJob.SOURCE;
import static io.quorumlog.sim.invariant.KeysNameOneJob.TARGET;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.KeysNameOneJob;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Replaces, cancels and repeats jobs, with more keys than a small table holds. */
final class SimKeyClient {
    private static final int PIPELINE = 12;
    private static final int KEYS = 32;
    private static final int RECURRING_KEYS = 4;

    /** A wrong time is corrected within a minute, and the clocks may have jumped by as much. */
    private static final int SILENT_SECONDS = 130;

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private final KeysNameOneJob rule;
    private int jobs;

    SimKeyClient(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        caller = new SimCaller(simulation, id, random);
        rule = simulation.invariants().keys();
        rule.use();
    }

    /** Takes a step, and schedules the next one. */
    void step() {
        if (simulation.isHealed()) {
            return;
        }
        simulation.queue().after(random.waitNs(simulation.plan().requestMeanNs), this::step);
        if (!caller.checkConnection() && !caller.connectToLeader()) {
            return;
        }
        if (caller.inFlight() < PIPELINE) {
            sendAny(Integer.toString(random.below(KEYS)));
        }
    }

    boolean isAnswered() {
        return caller.isIdle();
    }

    private void sendAny(final String key) {
        final int choice = random.below(100);
        if (choice < 10 || !rule.hasRows()) {
            call("XCFGSET " + SOURCE + " SCHEDULE at " + TARGET + " REPLACEBY k");
        }
        if (choice < 20) {
            call("XTRIM " + TARGET + " MAXLEN 1");
            call("XINFO SCHEDULED " + SOURCE + " KEY " + key);
        } else if (choice < 45) {
            rule.onCancel(key);
            call(random.percent(50) ? "XCANCEL " + SOURCE + " " + key : "XDEL " + SOURCE + " " + rule.idOf(key));
        } else if (choice < 55 && simulation.has(Feature.TRANSACTIONS)) {
            List.of("MULTI", add(), add(), add(), "EXEC").forEach(this::call);
        } else {
            List.of(add(), add(), add(), add()).forEach(this::call);
        }
    }

    private String add() {
        final int key = random.below(KEYS);
        // Runs would keep a finite disk from coming to rest.
        final boolean recurs = key < RECURRING_KEYS
                && random.percent(90)
                && !simulation.plan().disks.isFinite();
        final String time = recurs ? "every\t" + (random.percent(95) ? 1000 : 1100) : "+" + random.below(1200);
        return "XADD " + SOURCE + " NOMKSTREAM "
                + (!recurs && random.percent(30) ? "EARLIEST * 999 earliest" : "* 999 job") + jobs++ + " k " + key
                + " at " + time + "ms";
    }

    private void call(final String request) {
        if (!caller.checkConnection()) {
            return;
        }
        caller.send(request, RequestWording.words(request, null), reply -> {
            if (request.startsWith("XCANCEL") && reply.equals(new Reply.Number(0))) {
                rule.onNothingCanceled(request.split(" ", -1)[2]);
            } else if (reply instanceof Reply.Failure failure && !isExpected(failure) && !caller.redirect(failure)) {
                throw new AssertionError(request + " is told " + failure.text());
            }
        });
    }

    private boolean isExpected(final Reply.Failure failure) {
        if (failure.text().contains("a third as many with keys")) {
            simulation.reached(Outcome.SCHEDULE_REACHED_ITS_LIMIT);
            return true;
        }
        return SimGroupClient.isExpected(failure)
                || failure.text().matches("EXECABORT.*|ERR (this key belongs to|XCANCEL needs a stream).*");
    }

    /** Once faults end, every job runs, and the rows of keys end with their stream. */
    void checkLiveness() {
        if (simulation.plan().disks.isFinite()) {
            return;
        }
        awaitRuns();
        // All clocks were ahead. They are corrected in steps, because no stamp may be two minutes ahead of them.
        if (random.percent(15) && simulation.mix().equals(Mix.of(Feature.KEYED_JOBS))) {
            rule.onClockCorrected();
            for (int step = 0; step < 3; step++) {
                simulation.members().forEach(id -> simulation.node(id).clock().jump(-100_000));
                simulation.pass(TimeUnit.SECONDS.toNanos(6));
            }
            awaitRuns();
        }
        ScheduleLiveness.remove(List.of(SOURCE, TARGET), simulation.streamClientAt(simulation.leader()), simulation);
        simulation.await("the rows of deleted keys stay", () -> !rule.hasRows());
        simulation.comeToRest();
    }

    private void awaitRuns() {
        rule.forgetRuns();
        for (int second = 0; second < SILENT_SECONDS && !rule.silentKeys().isEmpty(); second++) {
            simulation.pass(TimeUnit.SECONDS.toNanos(1));
        }
        simulation.await(
                "these keys do not run: " + rule.silentKeys(),
                () -> rule.silentKeys().isEmpty());
    }
}
