package io.quorumlog.sim;

import static io.quorumlog.sim.invariant.DeliveryIsAtLeastOnce.RENEWER;
import static io.quorumlog.sim.invariant.DeliveryIsAtLeastOnce.STREAM;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.AllIsInLogOrder;
import io.quorumlog.sim.invariant.DeliveryIsAtLeastOnce;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/**
 * Adds messages to a stream, and consumes them in a group. It also acknowledges and claims those of other consumers. Under a policy,
 * it renews messages, hands them over, and leaves.
 */
final class SimGroupClient {
    private static final int PIPELINE = 3;
    private static final List<String> REDELIVERY = List.of("REDELIVER 10 BACKOFF 20 ", "REDELIVER 10 ", "");
    private static final Pattern ID = Pattern.compile("\\d+-\\d+");

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private final DeliveryIsAtLeastOnce rule;
    private final String name;
    private int messages;

    SimGroupClient(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        name = "c" + id;
        caller = new SimCaller(simulation, id, random);
        rule = simulation.invariants().groups();
        if (simulation.has(Feature.POLICIES)) {
            simulation
                    .invariants()
                    .streams()
                    .exempt(stream -> stream.equals(STREAM) || stream.equals(DeliveryIsAtLeastOnce.DEAD_LETTERS));
        }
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
            sendAny(rule.begin());
        }
    }

    boolean isAnswered() {
        return caller.isIdle();
    }

    private void sendAny(final int since) {
        final int choice = random.below(20);
        final String count = " COUNT " + random.between(1, 4);
        if (choice < 7) {
            // A message's field is its MAXLEN, as ObservedStream expects.
            call("XADD " + STREAM + " MAXLEN 16 * 16 " + name + "." + messages++, reply -> {});
        } else if (!rule.hasGroup()) {
            call("XGROUP CREATE " + STREAM + " g 0", reply -> {});
        } else if (simulation.has(Feature.POLICIES) && random.percent(35)) {
            usePolicies(since);
        } else if (rule.hasPolicy() && random.percent(25)) {
            renewOrLeave(since);
        } else if (choice < 12) {
            readNew(since, count + (random.percent(50) ? " BLOCK " + random.between(1, 100) : ""));
        } else if (choice < 18) {
            acknowledge(since);
        } else if (choice < 19) {
            call("XREADGROUP GROUP g " + name + count + " STREAMS " + STREAM + " 0", reply -> onMessages(since, reply));
        } else {
            call(
                    "XAUTOCLAIM " + STREAM + " g " + name + " " + random.below(20) + " -" + count,
                    reply -> onMessages(since, ((Reply.Array) reply).values().get(1)));
        }
    }

    private void usePolicies(final int since) {

        if (rule.deadLetters() > 0) {
            simulation.reached(Outcome.DEAD_LETTERED);
        }
        final List<String> ids = rule.pending().stream()
                .filter(unused -> random.percent(40))
                .limit(3)
                .toList();
        final String list = " IDS " + ids.size() + " " + String.join(" ", ids);
        final int choice = random.below(ids.isEmpty() ? 3 : 7);
        if (!rule.hasPolicy()) {
            call(
                    "XGROUP POLICY " + STREAM + " g " + REDELIVERY.get(random.below(REDELIVERY.size())) + "MAXDELIVER "
                            + DeliveryIsAtLeastOnce.MAX_DELIVERIES + " DEADLETTER "
                            + DeliveryIsAtLeastOnce.DEAD_LETTERS,
                    reply -> {});
        } else if (choice == 0) {
            call("XCFGSET " + STREAM + " MAXAGE " + DeliveryIsAtLeastOnce.MAX_AGE_MS, reply -> {});
        } else if (choice == 1) {
            readNew(since, " CLAIM 5 COUNT 3");
        } else if (choice == 2) {
            rule.onNoAckSent();
            call("XREADGROUP GROUP g " + name + " NOACK CLAIM 99 COUNT 1 STREAMS " + STREAM + " >", reply -> {});
        } else if (choice == 3) {
            rule.onAcknowledgementSent(ids);
            rule.onDeletionSent(ids);
            call("XACKDEL " + STREAM + " g ACKED" + list, reply -> rule.onAcknowledged(since, ids));
        } else {
            rule.onFatalSent(choice == 4 ? ids : List.of());
            call("XNACK " + STREAM + " g " + (choice == 4 ? "FATAL" : "FAIL") + list, reply -> {});
        }
    }

    private void renewOrLeave(final int since) {
        final List<String> renewed = rule.pendingOf(RENEWER);
        final List<String> own = rule.pendingOf(name);
        if (!renewed.isEmpty() && random.percent(50)) {
            claim(since, RENEWER, renewed);
            return;
        }
        if (!own.isEmpty() && random.percent(60)) {
            claim(since, random.percent(70) ? RENEWER : name, own);
        }
        if (random.percent(50)) {
            rule.onLeavingSent(name);
            call("XGROUP DELCONSUMER " + STREAM + " g " + name, reply -> simulation.reached(Outcome.CONSUMER_LEFT));
        }
    }

    private void claim(final int since, final String consumer, final List<String> ids) {
        final String option = consumer.equals(RENEWER) && random.percent(30) ? " JUSTID" : "";
        call(
                "XCLAIM " + STREAM + " g " + consumer + " 0 " + String.join(" ", ids) + option,
                reply -> onMessages(since, consumer, reply));
    }

    private void readNew(final int since, final String options) {
        call("XREADGROUP GROUP g " + name + options + " STREAMS " + STREAM + " >", reply -> {
            if (reply instanceof Reply.Array) {
                onMessages(since, reply);
                simulation.reached(Outcome.MESSAGE_DELIVERED);
            } else {
                rule.onNoNewMessages(since);
            }
        });
    }

    private void onMessages(final int since, final Reply reply) {
        onMessages(since, name, reply);
    }

    private void onMessages(final int since, final String consumer, final Reply reply) {
        rule.onDelivered(
                since,
                consumer,
                ID.matcher(AllIsInLogOrder.text(reply))
                        .results()
                        .map(MatchResult::group)
                        .toList());
    }

    private void acknowledge(final int since) {
        final List<String> ids = rule.pending().stream()
                .filter(unused -> random.percent(40))
                .limit(4)
                .toList();
        if (ids.isEmpty()) {
            return;
        }
        rule.onAcknowledgementSent(ids);
        call("XACK " + STREAM + " g " + String.join(" ", ids), reply -> {
            rule.onAcknowledged(since, ids);
            simulation.reached(Outcome.MESSAGE_ACKNOWLEDGED);
        });
    }

    private void call(final String request, final Consumer<Reply> onSuccess) {
        caller.send(request, RequestWording.words(request, null), reply -> {
            if (!(reply instanceof Reply.Failure failure)) {
                onSuccess.accept(reply);
            } else if (!isExpected(failure) && !caller.redirect(failure)) {
                throw new AssertionError(request + " is told " + failure.text());
            }
        });
    }

    /** Other clients create the group too, and FLUSHALL deletes it. */
    static boolean isExpected(final Reply.Failure failure) {
        return failure.code().endsWith("GROUP")
                || failure.text().equals("ERR no such key")
                || failure.text().startsWith("ERR The XGROUP subcommand requires the key");
    }
}
