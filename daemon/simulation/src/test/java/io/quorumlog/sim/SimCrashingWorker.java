package io.quorumlog.sim;

import static io.quorumlog.sim.invariant.CrashingJobsRunAlone.CRASHES;
import static io.quorumlog.sim.invariant.CrashingJobsRunAlone.GROUP;
import static io.quorumlog.sim.invariant.CrashingJobsRunAlone.ISOLATING_CONSUMER;
import static io.quorumlog.sim.invariant.CrashingJobsRunAlone.STREAM;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.AllIsInLogOrder;
import io.quorumlog.sim.invariant.CrashingJobsRunAlone;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Reads with SKIPISOLATED and ISOLATED. Some of its jobs crash it, and all that it holds then time out. */
final class SimCrashingWorker {
    private static final String QUEUE = STREAM + " " + GROUP;
    private static final String DEAD_LETTERS = STREAM + ":dead";
    private static final List<String> LIMITS = List.of("", " MAXPENDING 3", " MAXPENDING 1 UNORDERED", " ORDERBY k");

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private final CrashingJobsRunAlone rule;
    private final List<Reply> held = new ArrayList<>();
    private int messages;

    SimCrashingWorker(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        caller = new SimCaller(simulation, id, random);
        rule = simulation.invariants().crashingJobs();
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
        final int choice = random.below(100);
        if (!rule.isSetUp()) {
            final String limits = random.between(2, 4) + LIMITS.get(random.below(LIMITS.size()));
            call("XGROUP CREATE " + QUEUE + " 0 MKSTREAM");
            call("XGROUP POLICY " + QUEUE + " REDELIVER 50 DEADLETTER " + DEAD_LETTERS + " MAXDELIVER " + limits);
        } else if (choice < 4) {
            call("XTRIM " + STREAM + " MAXLEN 8");
            call("XTRIM " + DEAD_LETTERS + " MAXLEN 8");
        } else if (choice < 30) {
            final String kind = random.percent(30) ? CRASHES : "works";
            call("XADD " + STREAM + " * 999 " + kind + messages++ + " k " + random.below(5));
        } else if (choice < 50) {
            read(ISOLATING_CONSUMER + " ISOLATED");
        } else if (choice < 70 || held.isEmpty()) {
            read("shared MAXCOUNT 4 BLOCK 20 SKIPISOLATED");
        } else {
            run(held.remove(0));
        }
    }

    private void read(final String consumerAndOptions) {
        call("XREADGROUP GROUP " + GROUP + " " + consumerAndOptions + " STREAMS " + STREAM + " >", reply -> {
            for (final Reply stream : SimWorker.values(reply)) {
                held.addAll(SimWorker.values(SimWorker.values(stream).get(1)));
            }
        });
    }

    private void run(final Reply job) {
        if (AllIsInLogOrder.text(job).contains(CRASHES)) {
            held.clear();
            caller.hangUp();
        } else if (random.percent(30)) {
            call("XNACK " + QUEUE + " FAIL IDS 1 " + SimWorker.first(job));
        } else {
            call("XACK " + QUEUE + " " + SimWorker.first(job));
        }
    }

    private void call(final String request) {
        call(request, reply -> {});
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
