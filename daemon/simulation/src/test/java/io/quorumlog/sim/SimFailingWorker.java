package io.quorumlog.sim;

import static io.quorumlog.sim.invariant.FailureRecordsAgree.GROUP;
import static io.quorumlog.sim.invariant.FailureRecordsAgree.STREAM;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.FailureRecordsAgree;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Fails each job or lets it time out. It also deletes messages, the group and the stream, and starts erasures. */
final class SimFailingWorker {
    private static final String QUEUE = STREAM + " " + GROUP;
    private static final String DEAD_LETTERS = STREAM + ":dead";

    /** With few jobs, each fails often enough to exceed its number of records. */
    private static final int MAX_JOBS = 3;

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private final FailureRecordsAgree rule;
    private final List<String> held = new ArrayList<>();

    /** How often it destroys something, per thousand steps. */
    private final int upheavals;

    private int messages;

    SimFailingWorker(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        caller = new SimCaller(simulation, id, random);
        rule = simulation.invariants().failureRecords();
        upheavals = (int) random.betweenByMagnitude(2, 100);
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
        if (!rule.isSetUp()) {
            call("XGROUP CREATE " + QUEUE + " 0 MKSTREAM");
            call("XGROUP POLICY " + QUEUE + " REDELIVER 40"
                    + (random.percent(40) ? " MAXDELIVER 3 DEADLETTER " + DEAD_LETTERS : ""));
        } else if (random.below(1000) < upheavals) {
            destroy();
        } else if (rule.ids().size() < MAX_JOBS || random.percent(2)) {
            call("XADD " + STREAM + " MAXLEN " + MAX_JOBS + " * 999 failing" + messages++);
            call("XTRIM " + DEAD_LETTERS + " MAXLEN 2");
        } else if (held.isEmpty()) {
            read();
        } else if (random.percent(20)) {
            held.clear();
        } else {
            fail(held.remove(0));
        }
    }

    private void read() {
        call("XREADGROUP GROUP " + GROUP + " w" + random.below(2) + " STREAMS " + STREAM + " >", reply -> {
            for (final Reply stream : SimWorker.values(reply)) {
                SimWorker.values(SimWorker.values(stream).get(1)).forEach(job -> held.add(SimWorker.first(job)));
            }
        });
    }

    /** Some stacks take several rows. */
    private void fail(final String id) {
        final String stack = "at" + random.below(4) + ".".repeat(random.percent(20) ? 1200 : 20);
        call("XNACK " + QUEUE + " FAIL IDS 1 " + id + " REASON error" + random.below(4)
                + (random.percent(50) ? " STACK " + stack : ""));
    }

    private void destroy() {
        switch (random.below(5)) {
            case 0 -> call("XGROUP DESTROY " + QUEUE);
            case 1 -> call("DEL " + STREAM);
            case 2 -> call("ERASE CHECK", reply -> rule.onErasureChecked(((Reply.Number) reply).value()));
            default -> held.forEach(id -> call("XDEL " + STREAM + " " + id));
        }
    }

    private void call(final String request) {
        call(request, reply -> {});
    }

    private void call(final String request, final Consumer<Reply> onAnswer) {
        if (!caller.checkConnection()) {
            return;
        }
        caller.send(request, RequestWording.words(request, null), reply -> {
            if (!(reply instanceof Reply.Failure failure)) {
                onAnswer.accept(reply);
            } else if (!isExpected(request, failure) && !caller.redirect(failure)) {
                throw new AssertionError(request + " is told " + failure.text());
            }
        });
    }

    private static boolean isExpected(final String request, final Reply.Failure failure) {
        return SimGroupClient.isExpected(failure)
                || (request.startsWith("ERASE")
                        && failure.text().matches("ERR (the files hold|member \\d+ has no room).*"));
    }
}
