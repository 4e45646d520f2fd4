package io.quorumlog.sim;

import static io.quorumlog.sim.invariant.QueuesKeepTheirPromises.DEAD_LETTERS;
import static io.quorumlog.sim.invariant.QueuesKeepTheirPromises.GROUPS;
import static io.quorumlog.sim.invariant.QueuesKeepTheirPromises.KEPT;
import static io.quorumlog.sim.invariant.QueuesKeepTheirPromises.LIMITED;
import static io.quorumlog.sim.invariant.QueuesKeepTheirPromises.ORDERED;
import static io.quorumlog.sim.invariant.QueuesKeepTheirPromises.QUEUE;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.QueuesKeepTheirPromises;
import java.util.List;

/**
 * Adds messages, and works on them in a group with ORDERBY and in one with MAXPENDING. As a worker, it
 * renews, hands over, fails, postpones and leaves. It also requeues messages, pauses the groups, and sets the policies again.
 */
final class SimQueueClient {
    static final String TRIM_ACKED = "XCFGSET " + QUEUE + " TRIMACKED " + KEPT;

    static final int MAX_DELAY_MS = 200;

    private static final int PIPELINE = 3;
    private static final int KEYS = 3;
    private static final int MAX_BACKLOG = 20;

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private final QueuesKeepTheirPromises rule;
    private final String name;
    private int messages;

    SimQueueClient(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        name = "c" + id;
        caller = new SimCaller(simulation, id, random);
        rule = simulation.invariants().queues();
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
            sendAny(GROUPS.get(random.percent(65) ? 0 : 1));
        }
    }

    boolean isAnswered() {
        return caller.isIdle();
    }

    static String policy(final char group, final boolean isOrdered) {
        return "XGROUP POLICY " + QUEUE + " " + group + " REDELIVER 40 BACKOFF 80 MAXDELIVER 3 DEADLETTER "
                + DEAD_LETTERS + (group == LIMITED ? " MAXPENDING 2" : " MAXPENDING 6")
                + (isOrdered ? " ORDERBY k" : "");
    }

    private void sendAny(final char group) {
        final int choice = random.below(100);
        final String where = QUEUE + " " + group;
        if (!rule.exists(group) || !rule.hasPolicy(group)) {
            call("XGROUP CREATE " + where + " 0 MKSTREAM");
            call(policy(group, group == ORDERED));
        } else if (choice == 0 || (choice < 50 && !rule.hasSetting('a'))) {
            call(TRIM_ACKED);
        } else if (rule.isPaused(group) ? random.percent(15) : choice == 99 && caller.isIdle()) {
            call("XGROUP " + (rule.isPaused(group) ? "RESUME " : "PAUSE ") + where);
        } else if (choice < 3) {
            call(policy(group, group == ORDERED && random.percent(70)));
        } else if (choice < 30 && rule.ids(QUEUE).size() < MAX_BACKLOG) {
            produce();
        } else if (choice < 60) {
            call("XREADGROUP GROUP " + group + " " + name + " COUNT " + random.between(1, 4)
                    + (random.percent(10) ? " CLAIM 5" : "")
                    + (random.percent(30) ? " BLOCK " + random.between(1, 50) : "") + " STREAMS " + QUEUE + " >");
        } else if (choice < 85) {
            send("XACK", group, where, some(random.percent(95) ? rule.delivered(group) : rule.pending(group), 3), "");
        } else {
            disturb(group, where);
        }
    }

    private void produce() {
        final String fields = " * 999 " + name + "." + messages++ + " k " + random.below(KEYS) + " at ";
        if (random.percent(10) && simulation.has(Feature.TRANSACTIONS)) {
            List.of(
                            "MULTI",
                            "XADD " + QUEUE + fields + "direct",
                            "XREADGROUP GROUP " + ORDERED + " " + name + " STREAMS " + QUEUE + " >",
                            "EXEC")
                    .forEach(this::call);
        } else {
            call("XADD " + QUEUE + fields + "direct");
        }
    }

    private void disturb(final char group, final String where) {
        final List<String> one = some(rule.pending(group), 1);
        switch (random.below(11)) {
            case 0, 1 -> send("XDEL", QUEUE, QUEUE, random.percent(30) ? some(rule.ids(QUEUE), 1) : List.of(), "");
            case 2 ->
                some(rule.ids(QUEUE), 1).forEach(id -> {
                    rule.onSent("XNACK", group, List.of(id));
                    nack(group, "FAIL", id, " RETRYCOUNT 0 FORCE");
                });
            case 3 ->
                one.forEach(id -> nack(
                        group, random.percent(50) ? "FATAL" : "FAIL", id, random.percent(50) ? " REASON why" : ""));
            case 8, 9 -> one.forEach(id -> postpone(group, id));
            case 4, 5 -> one.forEach(id -> call("XCLAIM " + where + " " + name + " 0 " + id));
            case 6 -> call("XAUTOCLAIM " + where + " " + name + " " + random.below(20) + " - COUNT 2");
            case 7 -> call("XGROUP DELCONSUMER " + where + " " + name);
            default -> {
                call("XINFO WAITING " + where + " FULL");
                call("XTRIM " + DEAD_LETTERS + " MAXLEN 2");
            }
        }
    }

    private void postpone(final char group, final String id) {
        nack(group, random.percent(20) ? "SILENT" : "FAIL", id, " DELAY " + random.between(1, MAX_DELAY_MS));
        if (random.percent(50)) {
            call("XCLAIM " + QUEUE + " " + group + " " + name + " 0 " + id);
        }
    }

    private void nack(final char group, final String mode, final String id, final String options) {
        rule.onNack(group, id);
        call("XNACK " + QUEUE + " " + group + " " + mode + " IDS 1 " + id + options);
    }

    private List<String> some(final List<String> ids, final int most) {
        return ids.stream().filter(unused -> random.percent(60)).limit(most).toList();
    }

    private void send(
            final String command, final Object owner, final String before, final List<String> ids, final String after) {
        if (!ids.isEmpty()) {
            rule.onSent(command, owner, ids);
            call(command + " " + before + " " + String.join(" ", ids) + after);
        }
    }

    private void call(final String request) {
        if (!caller.checkConnection()) {
            return;
        }
        caller.send(request, RequestWording.words(request, null), reply -> {
            if (reply instanceof Reply.Failure failure
                    && !SimGroupClient.isExpected(failure)
                    && !failure.code().equals("EXECABORT")
                    && !failure.text().startsWith("ERR DELAY needs")
                    && !caller.redirect(failure)) {
                throw new AssertionError(request + " is told " + failure.text());
            }
        });
    }
}
