package io.quorumlog.sim;

import static io.quorumlog.sim.invariant.AllIsInLogOrder.text;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.sim.invariant.ObservedStream;
import io.quorumlog.sim.invariant.StreamChange;
import io.quorumlog.sim.invariant.StreamsAreLinearizable;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Changes and reads a few streams, on the leader and on other members, and has every reply checked. */
final class SimStreamClient {
    static final List<String> NAMES = List.of("s0", "s1", "s2");

    private static final int PIPELINE = 4;

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private final StreamsAreLinearizable rule;
    private final int id;
    private final boolean isReader;
    private int messages;
    private int successes;
    private String refusal = "";

    /** @param isReader whether it only reads, on any member */
    SimStreamClient(final Simulation simulation, final int id, final boolean isReader, final SimRandom random) {
        this.simulation = simulation;
        this.id = id;
        this.isReader = isReader;
        this.random = random;
        caller = new SimCaller(simulation, id, random);
        rule = simulation.invariants().streams();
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
        if (caller.inFlight() < PIPELINE) {
            sendAny();
        }
    }

    /** Connects to the likely leader if necessary, and returns whether the pipeline has room. */
    boolean maySend() {
        return (caller.checkConnection() || caller.connectToLeader()) && caller.inFlight() < PIPELINE;
    }

    /** The last OOM error since the previous call; empty if there was none. */
    String takeRefusal() {
        final String last = refusal;
        refusal = "";
        return last;
    }

    boolean isAnswered() {
        return caller.isIdle();
    }

    /** How many requests have had a reply that is no error. */
    int successes() {
        return successes;
    }

    void connectTo(final SimNode node) {
        caller.hangUp();
        if (!caller.connectTo(node.id())) {
            throw new AssertionError("member " + node.id() + " is down");
        }
    }

    SimConnection connection() {
        return caller.connection();
    }

    private void sendAny() {
        final String name = NAMES.get(random.below(1 + random.below(NAMES.size())));
        final ObservedStream seen = rule.stream(rule.now(), name);
        final String someId = seen.messages().isEmpty()
                ? seen.lastId()
                : seen.messages().get(random.below(seen.messages().size())).id();
        final int choice = random.below(isReader ? 50 : 300);
        if (choice < 25) {
            stallSometimes();
            range(name);
        } else if (choice < 40) {
            readAfter(name, seen.lastId(), random.between(1, 200));
        } else if (choice < 50) {
            readAll();
        } else if (choice < 90) {
            change(choice < 80 ? "XDEL " + name + " " + someId : "XTRIM " + name + " MINID " + someId);
        } else if (choice < 96) {
            change(choice < 94 ? "PEXPIRE " + name + " " + random.between(1, 500) : "PERSIST " + name);
        } else if (choice < 100) {
            // The pipelining clients know the content of their own streams.
            change(choice < 99 || simulation.has(Feature.PIPELINES) ? "DEL " + name : simulation.flushAll());
        } else {
            final String most = Long.toString(random.between(random.percent(10) ? 0 : 8, 24));
            add(name, choice < 140 ? seen.lastId() : null, choice % 20 == 0 ? someId : most, 0);
        }
    }

    /** Messages may be deleted, and their files released, under a reply that has started. */
    private void stallSometimes() {
        if (isReader && random.percent(5) && simulation.happens(Fault.SLOW_READER)) {
            final SimConnection connection = caller.connection();
            connection.stall();
            simulation.queue().after(random.between(0, 4 * simulation.plan().electionTimeoutNs), connection::resume);
        }
    }

    /**
     * @param expectedLast for IFLAST, or null
     * @param trimming a length for MAXLEN, or an ID for MINID
     */
    void add(final String name, final String expectedLast, final String trimming, final int padding) {
        add(name, expectedLast, trimming, "*", padding);
    }

    void addWithId(final String name, final String messageId) {
        add(name, null, "24", messageId, 0);
    }

    private void add(
            final String name,
            final String expectedLast,
            final String trimming,
            final String messageId,
            final int padding) {
        final int since = rule.now();
        final String value = id + "." + messages++ + "x".repeat(padding);
        final String request = "XADD " + name + (expectedLast == null ? "" : " IFLAST " + expectedLast)
                + (trimming.contains("-") ? " MINID " : " MAXLEN ") + trimming + " " + messageId + " " + trimming + " "
                + value;
        caller.send(request, RequestWording.words(request, null), reply -> {
            if (!(reply instanceof Reply.Failure failure)) {
                rule.onAdded(value, text(reply));
                if (expectedLast != null) {
                    rule.checkPredecessor(value, expectedLast);
                }
                successes++;
                simulation.reached(Outcome.MESSAGE_ADDED);
                return;
            }
            if (!failure.code().equals("UNCERTAIN")) {
                rule.onRefusedMessage(value);
            }
            if (failure.code().equals("CONFLICT")) {
                rule.checkReply(
                        since,
                        name,
                        request + " is told " + failure.text(),
                        stream -> failure.message().equals("last is " + stream.lastId()));
                simulation.reached(Outcome.IFLAST_CONFLICT);
            } else {
                onFailure(request, failure);
            }
        });
    }

    void change(final String request) {
        final StreamChange change = rule.onChangeSent(request);
        caller.send(request, RequestWording.words(request, null), reply -> {
            if (reply instanceof Reply.Failure failure) {
                if (!failure.code().equals("UNCERTAIN")) {
                    rule.onChangeRefused(change);
                }
                onFailure(request, failure);
                return;
            }
            final boolean hasEffect = !reply.equals(new Reply.Number(0));
            rule.onChangeAnswered(change, hasEffect);
            successes++;
            if (hasEffect && request.startsWith("X")) {
                simulation.reached(request.startsWith("XDEL") ? Outcome.MESSAGE_DELETED : Outcome.TRIMMED_BY_MINID);
            } else if (request.startsWith("FLUSHALL")) {
                simulation.reached(Outcome.ALL_STREAMS_DELETED);
            }
        });
    }

    private void readAll() {
        final long from = Math.max(1, simulation.invariants().committed().lastIndex() - random.below(60));
        final String request = "READ " + from + " COUNT " + random.between(1, 10) + " ALL STALE";
        caller.send(request, RequestWording.words(request, null), reply -> {
            if (reply instanceof Reply.Array entries) {
                if (simulation.invariants().globalOrder().onRead(from, entries.values())) {
                    simulation.reached(Outcome.MESSAGE_READ_IN_LOG_ORDER);
                }
            } else if (((Reply.Failure) reply).code().equals("TRIMMED")) {
                simulation.invariants().globalOrder().onTrimmed(from);
            } else {
                onFailure(request, (Reply.Failure) reply);
            }
        });
    }

    /** A transfer may fail. */
    void transferTo(final int member) {
        final String request = "TRANSFER " + member;
        caller.send(request, RequestWording.words(request, null), reply -> {
            if (!(reply instanceof Reply.Failure)) {
                simulation.reached(Outcome.DEPOSED_LEADER_RETURNED);
            }
        });
    }

    void range(final String name) {
        read("XRANGE " + name + " - +", name, "0-0");
    }

    void readAfter(final String name, final String after, final long blockMs) {
        read("XREAD BLOCK " + blockMs + " STREAMS " + name + " " + after, name, after);
    }

    private void read(final String request, final String name, final String after) {
        final int since = rule.now();
        final SimNode node = simulation.node(caller.member());
        final boolean isRange = request.startsWith("XRANGE");
        call(request, reply -> {
            final String found = text(reply);
            rule.checkReply(since, name, request + " is told " + found, stream -> {
                final String array = stream.messages().stream()
                        .filter(each -> each.compareTo(after) > 0)
                        .map(each -> "[" + each.id() + " " + each.fields() + "]")
                        .collect(Collectors.joining(" ", "[", "]"));
                return found.equals(isRange ? array : array.equals("[]") ? "null" : "[[" + name + " " + array + "]]");
            });
            if (node.isUp() && found.contains("-")) {
                if (node.role() == RoleKind.FOLLOWER) {
                    simulation.reached(Outcome.STREAM_READ_ON_FOLLOWER);
                }
                if (node.log().baseIndex() > 0) {
                    simulation.reached(Outcome.STREAM_READ_FROM_TRIMMED_LOG);
                }
            }
        });
    }

    /** Sends a request whose reply no rule checks unless {@code onSuccess} asks it to. */
    void call(final String request, final Consumer<Reply> onSuccess) {
        caller.send(request, RequestWording.words(request, null), reply -> {
            if (reply instanceof Reply.Failure failure) {
                onFailure(request, failure);
            } else {
                onSuccess.accept(reply);
                successes++;
            }
        });
    }

    private void onFailure(final String request, final Reply.Failure failure) {
        if (failure.code().equals("OOM")) {
            refusal = failure.text();
        }
        if (!caller.redirect(failure)) {
            throw new AssertionError(request + " is told " + failure.text());
        }
    }
}
