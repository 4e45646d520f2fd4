package io.quorumlog.sim;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.AllIsInLogOrder;
import io.quorumlog.sim.invariant.BrokenInvariant;
import java.util.Collection;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Stays on any member, and pipelines commands on two streams of its own. So it knows each reply in advance, and a request
 * that runs twice, in part or out of order shows. After a disconnect or an error, it starts again with new streams.
 */
final class SimSequenceClient {
    private static final String PREFIX = "own.";
    private static final int PIPELINE = 8;
    private static final int MAX_LENGTH = 6;
    /** With this many IDs between two others, XDEL needs two parts. */
    private static final String MISSING_IDS = " 0-1".repeat(32);

    /** A stream as it is after all requests that were sent. Message n has the ID n-0. */
    private static final class Model {
        final String name;
        final NavigableSet<Integer> messages = new TreeSet<>();
        /** With their numbers of deliveries. */
        final NavigableMap<Integer, Integer> pending = new TreeMap<>();

        int last;
        int delivered;

        Model(final String name) {
            this.name = name;
        }

        String text(final Collection<Integer> ids) {
            return ids.stream()
                    .map(n -> "[" + n + "-0 " + (messages.contains(n) ? "[99 " + name + "." + n + "]" : "null") + "]")
                    .collect(Collectors.joining(" ", "[", "]"));
        }
    }

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private final int id;
    private final Set<String> abandoned = new TreeSet<>();
    private List<Model> streams = List.of();
    private int generation;

    SimSequenceClient(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.id = id;
        this.random = random;
        caller = new SimCaller(simulation, id, random);
        simulation.invariants().streams().exempt(name -> name.startsWith(PREFIX));
    }

    boolean isAnswered() {
        return caller.isIdle();
    }

    /** Takes a step, and schedules the next one. */
    void step() {
        if (simulation.isHealed()) {
            return;
        }
        simulation.queue().after(random.waitNs(simulation.plan().requestMeanNs), this::step);
        if (!caller.checkConnection()) {
            connect(
                    random.percent(50) && simulation.leader() != null
                            ? simulation.leader()
                            : simulation.node(caller.anyMember()));
        } else if (caller.inFlight() < PIPELINE) {
            sendAny(streams.get(random.below(2)));
        }
    }

    private void connect(final SimNode node) {
        if (!node.isUp() || node.log().level() < Level.OLDEST || !caller.connectTo(node.id())) {
            return;
        }
        streams.forEach(stream -> abandoned.add(stream.name));
        send("DEL none " + String.join(" ", abandoned), reply -> abandoned.clear());
        streams = List.of(
                new Model(PREFIX + "a" + id + "." + generation), new Model(PREFIX + "b" + id + "." + generation++));
        streams.forEach(stream -> expect("XGROUP CREATE " + stream.name + " own 0 MKSTREAM", "OK"));
    }

    private void sendAny(final Model stream) {
        switch (stream.messages.size() > MAX_LENGTH ? 0 : random.below(12)) {
            case 0 -> deleteInParts(stream);
            case 1, 2, 3 -> {
                // This changes nothing, unless it runs after its successor.
                expect("XDEL " + stream.name + " " + (stream.last + 1), "0");
                expect(add(stream), stream.last + "-0");
            }
            case 4, 5 -> readNew(random.percent(50) ? streams : List.of(stream));
            case 6 -> readHistory(stream);
            case 7 -> {
                final String ids =
                        stream.pending.keySet().stream().map(n -> " " + n).collect(Collectors.joining());
                expect(
                        "XACK " + stream.name + " own " + (stream.delivered + 1) + ids,
                        Integer.toString(stream.pending.size()));
                stream.pending.clear();
            }
            case 8 -> expect("XRANGE " + stream.name + " - +", stream.text(stream.messages));
            case 9 -> {
                expect("MULTI", "OK");
                expect(add(stream), "QUEUED");
                expect("XRANGE " + stream.name + " - +", "QUEUED");
                expect("EXEC", "[" + stream.last + "-0 " + stream.text(stream.messages) + "]");
            }
            case 10 -> watchCreationAndDeletion(stream.name + ".watched");
            default -> expect(add(stream), stream.last + "-0");
        }
    }

    private static String add(final Model stream) {
        stream.messages.add(++stream.last);
        return "XADD " + stream.name + " " + stream.last + " 99 " + stream.name + "." + stream.last;
    }

    private void deleteInParts(final Model stream) {
        final List<Integer> ids = stream.messages.stream().limit(3).toList();
        ids.forEach(stream.messages::remove);
        expect(
                "XDEL " + stream.name + " 0-1"
                        + ids.stream().map(n -> " " + n + MISSING_IDS).collect(Collectors.joining()),
                Integer.toString(ids.size()));
    }

    private void readNew(final List<Model> sources) {
        final StringJoiner reply = new StringJoiner(" ", "[", "]").setEmptyValue("null");
        for (final Model stream : sources) {
            final List<Integer> ids = stream.messages.tailSet(stream.delivered, false).stream()
                    .limit(2)
                    .toList();
            for (final int n : ids) {
                stream.pending.put(n, 1);
                stream.delivered = n;
            }
            if (!ids.isEmpty()) {
                reply.add("[" + stream.name + " " + stream.text(ids) + "]");
            }
        }
        final String names = sources.stream().map(stream -> " " + stream.name).collect(Collectors.joining());
        expect(
                "XREADGROUP GROUP own c COUNT 2 BLOCK " + random.between(1, 20) + " STREAMS" + names
                        + " >".repeat(sources.size()),
                reply.toString());
    }

    private void readHistory(final Model stream) {
        expect(
                "XREADGROUP GROUP own c STREAMS " + stream.name + " 0",
                "[[" + stream.name + " " + stream.text(stream.pending.keySet()) + "]]");
        stream.pending.replaceAll((n, count) -> stream.messages.contains(n) ? count + 1 : count);
        final String counts = stream.pending.entrySet().stream()
                .map(each -> "[" + each.getKey() + "-0 " + each.getValue() + "]")
                .collect(Collectors.joining(" ", "[", "]"));
        send(
                "XPENDING " + stream.name + " own - + 100",
                reply -> check("XPENDING", counts, reply.replaceAll(" c \\d+", "")));
    }

    private void watchCreationAndDeletion(final String name) {
        expect("WATCH " + name, "OK");
        expect("XGROUP CREATE " + name + " own 0 MKSTREAM", "OK");
        expect("DEL " + name, "1");
        expect("MULTI", "OK");
        expect("EXEC", "null");
    }

    private void expect(final String request, final String expected) {
        send(request, reply -> check(request, expected, reply));
    }

    private static void check(final String request, final String expected, final String reply) {
        if (!reply.equals(expected)) {
            throw new BrokenInvariant("RunsOnceInOrder", request + " is told " + reply + " instead of " + expected);
        }
    }

    private void send(final String request, final Consumer<String> onReply) {
        final SimNode node = simulation.node(caller.member());
        final long term = node.isUp() ? node.term() : 0;
        caller.send(request, RequestWording.words(request.strip(), null), reply -> {
            if (reply instanceof Reply.Failure failure
                    && (failure.code().endsWith("LEADER")
                            || failure.code().equals("UNCERTAIN")
                            || caller.isOutOfSpace(failure)
                            || caller.isTimedOut(failure))) {
                caller.hangUp();
                return;
            }
            onReply.accept(text(reply));
            if (node.isUp() && node.term() > term) {
                simulation.reached(Outcome.ANSWERED_ACROSS_FAILOVER);
            }
        });
    }

    private static String text(final Reply reply) {
        if (reply instanceof Reply.Array array) {
            return array.values().stream().map(SimSequenceClient::text).collect(Collectors.joining(" ", "[", "]"));
        }
        if (reply instanceof Reply.Number number) {
            return Long.toString(number.value());
        }
        if (reply instanceof Reply.Failure failure) {
            return failure.text();
        }
        return reply instanceof Reply.Simple simple ? simple.text() : AllIsInLogOrder.text(reply);
    }
}
