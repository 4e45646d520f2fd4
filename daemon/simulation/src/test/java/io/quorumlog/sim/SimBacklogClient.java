package io.quorumlog.sim;

import static io.quorumlog.sim.invariant.BacklogsKeepTheirOrder.GROUP;
import static io.quorumlog.sim.invariant.BacklogsKeepTheirOrder.MAX_PENDING;
import static io.quorumlog.sim.invariant.BacklogsKeepTheirOrder.STREAM;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.BacklogsKeepTheirOrder;
import java.util.List;

/** Adds bursts of messages, most of them with one key, and works on them in an ordered group, which it also resets. */
final class SimBacklogClient {
    static final String WHERE = STREAM + " " + GROUP;
    static final String CREATE = "XGROUP CREATE " + WHERE + " 0 MKSTREAM";
    static final int MAX_MESSAGES = 24;

    private static final int PIPELINE = 3;
    private static final int BURST = 8;

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private final BacklogsKeepTheirOrder rule;
    private final String name;
    private int messages;

    SimBacklogClient(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        name = "c" + id;
        caller = new SimCaller(simulation, id, random);
        rule = simulation.invariants().backlogs();
    }

    static String policy(final String timeouts) {
        return "XGROUP POLICY " + WHERE + " " + timeouts + " ORDERBY k MAXPENDING " + MAX_PENDING;
    }

    static String add(final String text, final int key) {
        return "XADD " + STREAM + " * 999 " + text + " k " + key;
    }

    static String read(final String consumer, final long count) {
        return "XREADGROUP GROUP " + GROUP + " " + consumer + " COUNT " + count + " STREAMS " + STREAM + " >";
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
            sendAny();
        }
    }

    boolean isAnswered() {
        return caller.isIdle();
    }

    private void sendAny() {
        final int choice = random.below(100);
        final List<String> ids = rule.ids();
        if (!rule.hasPolicy()) {
            call(CREATE);
            call(policy("REDELIVER 60 BACKOFF 120"));
        } else if (choice < 30 && ids.size() < MAX_MESSAGES) {
            for (int i = 0; i < BURST; i++) {
                call(add(name + "." + messages++, random.percent(75) ? 0 : random.below(5)));
            }
        } else if (choice < 60 || ids.isEmpty()) {
            call(read(name, random.between(1, 4)));
        } else if (choice < 80) {
            final List<String> done = rule.withWorkers().stream()
                    .filter(unused -> random.percent(70))
                    .toList();
            rule.onAcknowledge(done);
            call("XACK " + WHERE + " 0 " + String.join(" ", done));
        } else {
            disturb(ids.get(random.below(ids.size())));
        }
    }

    private void disturb(final String id) {
        switch (random.below(10)) {
            case 0, 1 -> call("XGROUP SETID " + WHERE + " 0");
            case 2 -> call("XGROUP SETID " + WHERE + " " + id);
            case 3 -> {
                rule.onResetToEnd();
                call("XGROUP SETID " + WHERE + " $", rule::onResetToEndDone);
            }
            case 4 -> {
                rule.onRequeue(id);
                call("XNACK " + WHERE + " FAIL IDS 1 " + id + " RETRYCOUNT 0 FORCE");
            }
            case 5, 6 -> rule.withWorkers().forEach(held -> call("XNACK " + WHERE + " FAIL IDS 1 " + held));
            case 7 -> call("XGROUP DELCONSUMER " + WHERE + " " + name);
            case 8 -> call("XINFO GROUPS " + STREAM);
            default -> call("XTRIM " + STREAM + " MAXLEN " + BURST + " ACKED");
        }
    }

    private void call(final String request) {
        call(request, () -> {});
    }

    private void call(final String request, final Runnable onSuccess) {
        if (!caller.checkConnection()) {
            return;
        }
        caller.send(request, RequestWording.words(request.strip(), null), reply -> {
            if (!(reply instanceof Reply.Failure failure)) {
                onSuccess.run();
            } else if (!SimGroupClient.isExpected(failure) && !caller.redirect(failure)) {
                throw new AssertionError(request + " is told " + failure.text());
            }
        });
    }
}
