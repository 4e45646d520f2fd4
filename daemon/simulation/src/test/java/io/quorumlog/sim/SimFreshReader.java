package io.quorumlog.sim;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.sim.invariant.ClientRequest;
import java.util.List;

/**
 * Sends LAST FRESH, and READ with and without FRESH, to any member. They must show all that any member had committed when they
 * were sent.
 */
final class SimFreshReader {
    private static final int PIPELINE = 4;
    private static final List<String> READ_OPTIONS = List.of("", " BLOCK 1", " FRESH");

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;
    private SimNode node;

    SimFreshReader(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        caller = new SimCaller(simulation, id, random);
    }

    /** Takes a step, and schedules the next one. */
    void step() {
        if (simulation.isHealed()) {
            return;
        }
        simulation.queue().after(random.waitNs(simulation.plan().requestMeanNs), this::step);
        if (caller.isIdle() && random.percent(10)) {
            caller.hangUp();
        }
        if (!caller.checkConnection()) {
            node = simulation.node(caller.anyMember());
            if (!caller.connectTo(node.id())) {
                return;
            }
        }
        if (caller.inFlight() < PIPELINE) {
            read();
        }
    }

    boolean isAnswered() {
        return caller.isIdle();
    }

    private void read() {
        final long committed = simulation.invariants().committed().lastClientIndex();
        final boolean isLast = random.percent(50);
        final long from = Math.max(0, committed - random.below(5));
        final ClientRequest request = new ClientRequest(
                isLast ? ClientRequest.Kind.LAST : ClientRequest.Kind.READ,
                simulation.nextRequestNumber(),
                from,
                null,
                committed,
                RequestWording.USUAL_COUNT);
        request.seenIndex(committed);
        simulation.invariants().onRequest(request);
        final String options = isLast ? " FRESH" : READ_OPTIONS.get((int) (request.number() % READ_OPTIONS.size()));
        final String words = (isLast ? "LAST" : "READ " + from) + options;
        caller.send(request + options, RequestWording.words(words, null), reply -> onReply(request, reply));
    }

    private void onReply(final ClientRequest request, final Reply reply) {
        simulation.invariants().onReply(request, reply);
        if (reply instanceof Reply.Failure failure) {
            if (!failure.code().equals("TRIMMED") && !caller.redirect(failure)) {
                throw new AssertionError(request + " is told " + failure.text());
            }
        } else if (node.isUp() && node.role() == RoleKind.FOLLOWER) {
            simulation.reached(Outcome.FRESH_READ_ON_FOLLOWER);
        }
    }
}
