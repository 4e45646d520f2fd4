package io.quorumlog.sim;

import static io.quorumlog.sim.invariant.WorkersKeepTheirBounds.BULK;
import static io.quorumlog.sim.invariant.WorkersKeepTheirBounds.GROUP;
import static io.quorumlog.sim.invariant.WorkersKeepTheirBounds.RATE;
import static io.quorumlog.sim.invariant.WorkersKeepTheirBounds.RESULTS;
import static io.quorumlog.sim.invariant.WorkersKeepTheirBounds.SPAN_MS;
import static io.quorumlog.sim.invariant.WorkersKeepTheirBounds.URGENT;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.AllIsInLogOrder;
import io.quorumlog.sim.invariant.QueuesKeepTheirPromises;
import io.quorumlog.sim.invariant.WorkersKeepTheirBounds;
import io.quorumlog.sim.invariant.WorkersKeepTheirBounds.Job;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** Reads an urgent stream before a bulk one that has a rate limit. It reports its jobs with IFOWNER, often late or twice. */
final class SimWorker {
    private static final String FAILED = QueuesKeepTheirPromises.PREFIX + "failed";
    private static final int PIPELINE = 3;
    private static final int MAX_HELD = 4;

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private final WorkersKeepTheirBounds rule;
    private final String name;
    private final List<Job> held = new ArrayList<>();
    private int messages;

    SimWorker(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        name = "c" + id;
        caller = new SimCaller(simulation, id, random);
        rule = simulation.invariants().workers();
        rule.use();
    }

    /** Takes a step, and schedules the next one. */
    void step() {
        if (simulation.isHealed()) {
            if (rule.hasReachedRate()) {
                simulation.reached(Outcome.RATE_USED_UP);
            }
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
        if (!rule.isSetUp()) {
            create(URGENT, "");
            create(BULK, List.of("", " MAXPENDING 4", " ORDERBY k").get(random.below(3)));
            call("XGROUP RATE " + BULK + " " + GROUP + " " + RATE + " " + SPAN_MS);
        } else if (choice < 4) {
            List.of(URGENT, BULK, RESULTS, FAILED).forEach(stream -> call("XTRIM " + stream + " MAXLEN 8"));
        } else if (choice < 30) {
            add(random.percent(50) ? URGENT : BULK, "k " + random.below(5));
        } else if (held.isEmpty() || (choice < 60 && held.size() < MAX_HELD)) {
            read(rule.now(), random.between(1, 4));
        } else {
            final int at = random.below(held.size());
            report(rule.now(), random.percent(80) ? held.remove(at) : held.get(at));
        }
    }

    private void create(final String stream, final String limits) {
        call("XGROUP CREATE " + stream + " " + GROUP + " 0 MKSTREAM");
        call("XGROUP POLICY " + stream + " " + GROUP + " REDELIVER 100 MAXDELIVER 3 DEADLETTER " + FAILED + limits);
    }

    private void add(final String stream, final String fields) {
        call("XADD " + stream + " * 999 " + name + "." + messages++ + " " + fields);
    }

    private void read(final int since, final long maxCount) {
        final String options = " MAXCOUNT " + maxCount + (random.percent(30) ? " BLOCK " + random.between(1, 100) : "");
        call("XREADGROUP GROUP " + GROUP + " " + name + options + " STREAMS " + URGENT + " " + BULK + " > >", reply -> {
            final List<Job> jobs = values(reply).stream()
                    .flatMap(stream -> values(values(stream).get(1)).stream()
                            .map(message -> new Job(first(stream), first(message))))
                    .toList();
            rule.onRead(since, maxCount, jobs);
            held.addAll(jobs);
        });
    }

    private void report(final int since, final Job job) {
        final String where = job.stream() + " " + GROUP;
        final String ifOwner = " IFOWNER " + name;
        final String ack = "XACK " + where + ifOwner + " " + job.id();
        final Consumer<Reply> check = reply -> {
            final boolean isLost =
                    reply instanceof Reply.Failure || List.of("0", "[-1]").contains(AllIsInLogOrder.text(reply));
            rule.onReported(since, name, job, !isLost);
            if (isLost) {
                simulation.reached(Outcome.LATE_WORKER_REFUSED);
            }
        };
        switch (random.below(8)) {
            case 0 -> call(ack, check);
            case 1 -> call("XACKDEL " + where + ifOwner + " IDS 1 " + job.id(), check);
            case 2, 3, 4, 5 -> call("XNACK " + where + " FAIL IDS 1 " + job.id() + ifOwner, check);
            // A renewal also returns nothing if the message was trimmed.
            case 6 ->
                call(
                        "XCLAIM " + where + " " + name + " 0 " + job.id() + " JUSTID" + ifOwner,
                        reply -> values(reply).forEach(check));
            default -> {
                call("MULTI");
                add(RESULTS, job.stream() + " " + job.id() + " by " + name);
                call(ack);
                call("EXEC", check);
            }
        }
    }

    static List<Reply> values(final Reply reply) {
        return reply instanceof Reply.Array array ? array.values() : List.of();
    }

    static String first(final Reply reply) {
        return AllIsInLogOrder.text(values(reply).get(0));
    }

    private void call(final String request) {
        call(request, reply -> {});
    }

    private void call(final String request, final Consumer<Reply> onAnswer) {
        caller.send(request, RequestWording.words(request, null), reply -> {
            if (!(reply instanceof Reply.Failure failure) || failure.code().equals("CONFLICT")) {
                onAnswer.accept(reply);
            } else if (!SimGroupClient.isExpected(failure) && !caller.redirect(failure)) {
                throw new AssertionError(request + " is told " + failure.text());
            }
        });
    }
}
