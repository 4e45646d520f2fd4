package io.quorumlog.sim;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.ObservedStream;
import io.quorumlog.sim.invariant.StreamsAreLinearizable;
import io.quorumlog.sim.invariant.TransactionsAreAtomic;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Runs transactions on two streams, reads both at once, and adds messages whose idempotent IDs other clients use too. */
final class SimTransactionClient {
    /** The streams of a transaction's messages. */
    private static final List<String> STREAMS = List.of("left", "right", "left");

    /** A message's field is its MAXLEN, as {@link ObservedStream} expects. */
    private static final String BEFORE_VALUE = " MAXLEN 5 * 5 ";

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private final StreamsAreLinearizable streams;
    private final TransactionsAreAtomic rule;
    private final int id;
    private final boolean isReader;
    private int messages;

    /** @param isReader whether it only reads, on any member */
    SimTransactionClient(final Simulation simulation, final int id, final boolean isReader, final SimRandom random) {
        this.simulation = simulation;
        this.id = id;
        this.isReader = isReader;
        this.random = random;
        caller = new SimCaller(simulation, id, random);
        streams = simulation.invariants().streams();
        rule = simulation.invariants().transactions();
    }

    /** Takes a step, and schedules the next one. */
    void step() {
        if (simulation.isHealed()) {
            return;
        }
        simulation.queue().after(random.waitNs(simulation.plan().requestMeanNs), this::step);
        if (isReader && caller.isIdle() && random.percent(10)) {
            caller.hangUp();
        }
        if (!caller.checkConnection()
                && !(isReader ? caller.connectTo(caller.anyMember()) : caller.connectToLeader())) {
            return;
        }
        if (caller.isIdle()) {
            switch (isReader ? -1 : random.below(5)) {
                case -1 -> readNewest();
                case 0 -> exec(null, "");
                case 1 -> execIfLast();
                case 2 -> watchAndExec();
                default -> addIdempotently();
            }
        }
    }

    boolean isAnswered() {
        return caller.isIdle();
    }

    private void readNewest() {
        call("XREAD STREAMS left right + +", reply -> {
            if (reply instanceof Reply.Array found) {
                final List<String> values = found.values().stream()
                        .map(stream -> text(at(stream, 1, 0, 1, 1)))
                        .toList();
                rule.checkNewest(values.size() == 2 ? values : List.of(values.get(0), "nothing"));
            }
        });
    }

    /** Both conditions concern the state before the transaction. */
    private void execIfLast() {
        final String last = streams.stream(streams.now(), "left").lastId();
        exec(last, " IFLAST " + last);
    }

    private void watchAndExec() {
        call("WATCH left", reply -> {});
        call("XREVRANGE left + - COUNT 1", reply -> {
            final boolean isEmpty = ((Reply.Array) reply).values().isEmpty();
            exec(isEmpty ? null : text(at(reply, 0, 0)), "");
        });
    }

    /** @param expectedLast the last ID of the first stream if the transaction runs; null if that is open */
    private void exec(final String expectedLast, final String condition) {
        final List<String> values =
                STREAMS.stream().map(unused -> id + "." + messages++).toList();
        rule.onSent(values);
        // Without groups, DELREF changes nothing, but it reads the index.
        final String mode = simulation.has(Feature.DEFERRED_READS) ? " DELREF" : "";
        send("MULTI", reply -> {});
        for (int i = 0; i < values.size(); i++) {
            send("XADD " + STREAMS.get(i) + (i == 1 ? mode : condition) + BEFORE_VALUE + values.get(i), reply -> {});
        }
        send("XREVRANGE right + - COUNT 1", reply -> {});
        send("EXEC", reply -> {
            if (reply instanceof Reply.Array replies) {
                IntStream.range(0, values.size()).forEach(i -> streams.onAdded(values.get(i), text(at(replies, i))));
                rule.checkNewest(List.of(values.get(0), text(at(replies, values.size(), 0, 1, 1))));
                if (expectedLast != null) {
                    streams.checkPredecessor(values.get(0), expectedLast);
                }
                simulation.reached(Outcome.TRANSACTION_COMMITTED);
            } else if (reply instanceof Reply.Failure failure) {
                onFailedExec(values, failure);
            } else {
                values.forEach(streams::onRefusedMessage);
                simulation.reached(Outcome.WATCH_FAILED);
            }
        });
    }

    private void onFailedExec(final List<String> values, final Reply.Failure failure) {
        if (!failure.code().equals("UNCERTAIN")) {
            values.forEach(streams::onRefusedMessage);
        }
        if (!failure.code().equals("CONFLICT") && !failure.text().contains("transactions are not supported")) {
            onFailure("EXEC", failure);
        }
    }

    /** Clients that see the same committed state choose the same ID, so many duplicates are of an uncommitted message. */
    private void addIdempotently() {
        final String name = TransactionsAreAtomic.IDEMPOTENT;
        final String once = streams.stream(streams.now(), name).lastId();
        call(
                "XADD " + name + " IDMP p " + once + BEFORE_VALUE + once + "/" + id + "." + messages++,
                reply -> rule.checkIdempotentReply(once, text(reply)));
    }

    private void call(final String request, final Consumer<Reply> onSuccess) {
        send(request, reply -> {
            if (reply instanceof Reply.Failure failure) {
                onFailure(request, failure);
            } else {
                onSuccess.accept(reply);
            }
        });
    }

    private void send(final String request, final Consumer<Reply> handler) {
        caller.send(request, RequestWording.words(request, null), handler);
    }

    private void onFailure(final String request, final Reply.Failure failure) {
        if (!caller.redirect(failure)) {
            throw new AssertionError(request + " is told " + failure.text());
        }
    }

    /** The element at a path through nested arrays. */
    private static Reply at(final Reply reply, final int... path) {
        Reply found = reply;
        for (final int position : path) {
            found = ((Reply.Array) found).values().get(position);
        }
        return found;
    }

    private static String text(final Reply reply) {
        return reply instanceof Reply.Bulk bulk ? new String(bulk.bytes(), US_ASCII) : reply.toString();
    }
}
