package io.quorumlog.sim;

import static io.quorumlog.sim.invariant.AllIsInLogOrder.text;
import static io.quorumlog.sim.invariant.RunsFollowTheirMode.GROUPS;
import static io.quorumlog.sim.invariant.RunsFollowTheirMode.SOURCE;
import static io.quorumlog.sim.invariant.RunsFollowTheirMode.TARGET;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import io.quorumlog.sim.invariant.RunsFollowTheirMode;
import java.util.List;
import java.util.function.Consumer;

/** Registers rules with changing modes, and runs them outside their times, while two groups slowly work on their runs. */
final class SimRuleClient {
    private static final int PIPELINE = 8;
    private static final int KEYS = 8;
    private static final List<String> MODES = List.of("", "\tskip-if-waiting", "\tskip-if-unfinished");
    private static final String OUTCOMES = TARGET + ":outcomes";

    /** The setting JOBS needs them. No run has that many attempts. */
    private static final String DEAD_LETTERS = " MAXDELIVER 1000 DEADLETTER " + TARGET + ":dead";

    /** This client also deletes the parts of the tracked queue. */
    private static final String MISSING_PART = "ERR (the schedule must lead|JOBS needs a group).*";

    /** A group may have got ORDERBY since it was created. It then keeps that policy, which has dead letters too. */
    private static final String KEPT_ORDER = "ERR without REDELIVER, the messages that wait for their key";

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private final RunsFollowTheirMode invariant;
    private int registrations;
    private boolean mustTrack;

    SimRuleClient(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        caller = new SimCaller(simulation, id, random);
        invariant = simulation.invariants().modes();
        invariant.use();
    }

    /** Takes a step, and schedules the next one. */
    void step() {
        // Runs would keep a finite disk from coming to rest.
        if (simulation.isHealed() || simulation.plan().disks.isFinite()) {
            return;
        }
        simulation.queue().after(random.waitNs(simulation.plan().requestMeanNs), this::step);
        if (!caller.checkConnection() && !caller.connectToLeader()) {
            return;
        }
        if (caller.inFlight() < PIPELINE) {
            sendAny(pick(GROUPS));
        }
    }

    boolean isAnswered() {
        return caller.isIdle();
    }

    private <T> T pick(final List<T> choices) {
        return choices.get(random.below(choices.size()));
    }

    private void sendAny(final char group) {
        if (!invariant.hasSource()) {
            call("XCFGSET " + SOURCE + " SCHEDULE job-at " + TARGET + " REPLACEBY job-key");
        }
        if (mustTrack) {
            track();
        }
        final List<Message> runs = invariant.runs();
        final String run = runs.isEmpty() ? "1-0" : pick(runs).id();
        final String inGroup = TARGET + " " + group;
        final int choice = random.below(100);
        if (choice < 30) {
            register();
        } else if (choice < 45) {
            runNow();
        } else if (choice < 55) {
            call("XGROUP CREATE " + inGroup + " 0 MKSTREAM");
        } else if (choice < 70) {
            call("XREADGROUP GROUP " + group + " c COUNT 1 STREAMS " + TARGET + " >");
        } else if (choice < 83) {
            call("XACK " + inGroup + " " + run);
        } else if (choice < 93) {
            call("XNACK " + inGroup + " " + pick(List.of("SILENT", "FAIL")) + " IDS 1 " + run);
        } else if (choice < 97) {
            call("XDEL " + TARGET + " " + run);
        } else if (choice < 99) {
            call("XGROUP POLICY " + inGroup + " REDELIVER 700 ORDERBY job-key" + DEAD_LETTERS);
        } else {
            call(pick(List.of("XGROUP DESTROY " + inGroup, "DEL " + TARGET)));
        }
    }

    private void register() {
        registrations++;
        final String rule = "every\t1s" + pick(MODES);
        call("XADD " + SOURCE + " NOMKSTREAM * 999 rule" + registrations + " job-key " + random.below(KEYS) + " job-at "
                + rule);
    }

    private void runNow() {
        if (invariant.rules().isEmpty()) {
            return;
        }
        final Message rule = pick(invariant.rules());
        final int since = invariant.now();
        call("XJOBRETRY " + TARGET + " scheduled:" + rule.id() + " NOW", reply -> {
            if (reply instanceof Reply.Failure failure) {
                mustTrack |= failure.code().equals("NOGROUP");
            } else if (SimWorker.first(reply).equals("1")) {
                simulation.reached(Outcome.RECURRING_RUN_ADDED_NOW);
            } else if (text(SimWorker.values(reply).get(1)).equals("overlap")) {
                invariant.onOverlap(since, rule);
            }
        });
    }

    private void track() {
        mustTrack = false;
        final String inGroup = TARGET + " " + GROUPS.get(0);
        call("XGROUP CREATE " + inGroup + " 0 MKSTREAM");
        call("XGROUP POLICY " + inGroup + DEAD_LETTERS);
        call("XCFGSET " + TARGET + " JOBS " + GROUPS.get(0) + " " + SOURCE + " " + OUTCOMES);
    }

    private void call(final String request) {
        call(request, reply -> {});
    }

    private void call(final String request, final Consumer<Reply> onReply) {
        if (!caller.checkConnection()) {
            return;
        }
        caller.send(request, RequestWording.words(request, null), reply -> {
            if (reply instanceof Reply.Failure failure
                    && !SimGroupClient.isExpected(failure)
                    && !failure.text().matches(MISSING_PART)
                    && !failure.text().startsWith(KEPT_ORDER)
                    && !caller.redirect(failure)) {
                throw new AssertionError(request + " is told " + failure.text());
            }
            onReply.accept(reply);
        });
    }

    /** Ends the rules, because the later checks need a cluster that is idle. */
    void finish() {
        for (int i = 0; i < invariant.skips(); i++) {
            simulation.reached(Outcome.RECURRING_RUN_SKIPPED);
        }
        if (invariant.hasSource()) {
            final SimStreamClient client = simulation.streamClientAt(simulation.leader());
            ScheduleLiveness.remove(List.of(SOURCE, TARGET, OUTCOMES), client, simulation);
            simulation.comeToRest();
        }
    }
}
