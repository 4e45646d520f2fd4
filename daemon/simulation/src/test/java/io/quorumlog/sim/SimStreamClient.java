package io.quorumlog.sim;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.sim.invariant.ObservedStream;
import io.quorumlog.sim.invariant.ObservedStream.Message;
import io.quorumlog.sim.invariant.StreamsAreLinearizable;
import java.util.Arrays;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** Changes and reads a few streams, on the leader and on other members, and has every reply checked. */
final class SimStreamClient {
    private static final int PIPELINE = 4;
    private static final int STREAMS = 3;

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private final StreamsAreLinearizable rule;
    private final int id;
    private final boolean isReader;
    private int messages;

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
        // The first release does not know streams, but the code that stands in for it does.
        if (simulation.node(caller.member()).runsFirstRelease()) {
            caller.tryAnotherMember();
        } else if (caller.inFlight() < PIPELINE) {
            send("s" + random.below(1 + random.below(STREAMS)));
        }
    }

    boolean isAnswered() {
        return caller.isIdle();
    }

    private void send(final String name) {
        final int since = rule.now();
        final ObservedStream seen = rule.stream(since, name);
        final int choice = random.below(isReader ? 20 : 100);
        if (choice < 12) {
            read("XRANGE " + name + " - +", since, name);
        } else if (choice < 20) {
            read("XREAD BLOCK " + random.between(1, 200) + " STREAMS " + name + " " + seen.lastId(), since, name);
        } else if (choice < 22) {
            rule.onDeletion("DEL " + name);
            call("DEL " + name, reply -> {});
        } else if (choice < 35 && !seen.messages().isEmpty()) {
            delete(seen.messages().get(random.below(seen.messages().size())).id(), since, name);
        } else {
            add(choice < 50 ? seen.lastId() : null, since, name);
        }
    }

    private void add(final String expectedLast, final int since, final String name) {
        final int most = (int) random.between(random.percent(10) ? 0 : 8, 24);
        final String value = id + "." + messages++;
        final String request = "XADD " + name + (expectedLast == null ? "" : " IFLAST " + expectedLast) + " MAXLEN "
                + most + " * " + most + " " + value;
        caller.send(request, RequestWording.words(request, null), reply -> {
            if (!(reply instanceof Reply.Failure failure)) {
                rule.onAdded(value, text(reply));
                if (expectedLast != null) {

                    rule.checkPredecessor(value, expectedLast);
                }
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

    private void delete(final String messageId, final int since, final String name) {
        final String request = "XDEL " + name + " " + messageId;
        rule.onDeletion(request);
        call(request, reply -> {
            rule.checkReply(
                    since,
                    name,
                    request + " is answered",
                    stream -> stream.messages().stream()
                            .noneMatch(each -> each.id().equals(messageId)));
            if (reply.equals(new Reply.Number(1))) {
                simulation.reached(Outcome.MESSAGE_DELETED);
            }
        });
    }

    private void read(final String request, final int since, final String name) {
        final SimNode node = simulation.node(caller.member());
        final boolean isRange = request.startsWith("XRANGE");
        final String after = isRange ? "0-0" : request.substring(request.lastIndexOf(' ') + 1);
        call(request, reply -> {
            final String found = text(reply);
            rule.checkReply(since, name, request + " is told " + found, stream -> {
                final String array = stream.messages().stream()
                        .filter(each -> isAfter(each, after))
                        .map(each -> "[" + each.id() + " [" + each.maxLength() + " " + each.value() + "]]")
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

    private static boolean isAfter(final Message message, final String id) {
        return Arrays.compare(numbers(message.id()), numbers(id)) > 0;
    }

    private static long[] numbers(final String id) {
        return Arrays.stream(id.split("-")).mapToLong(Long::parseLong).toArray();
    }

    private void call(final String request, final Consumer<Reply> onSuccess) {
        caller.send(request, RequestWording.words(request, null), reply -> {
            if (reply instanceof Reply.Failure failure) {
                onFailure(request, failure);
            } else {
                onSuccess.accept(reply);
            }
        });
    }

    private void onFailure(final String request, final Reply.Failure failure) {
        if (!failure.text().startsWith("ERR the cluster is at feature level") && !caller.redirect(failure)) {
            throw new AssertionError(request + " is told " + failure.text());
        }
    }

    private static String text(final Reply reply) {
        if (reply instanceof Reply.Array array) {
            return array.values().stream().map(SimStreamClient::text).collect(Collectors.joining(" ", "[", "]"));
        }
        return reply instanceof Reply.Bulk bulk ? new String(bulk.bytes(), US_ASCII) : "null";
    }
}
