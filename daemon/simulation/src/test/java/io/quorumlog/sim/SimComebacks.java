package io.quorumlog.sim;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.StreamsAreLinearizable;
import java.util.Comparator;

/**
 * Has a leader that was just cut off change its streams, and later transfers leadership back to it. Whatever it still
 * remembers of the replaced entries, such as cached nodes or the oldest live message, is then wrong.
 */
final class SimComebacks {
    private static final int BURST = 12;
    private static final int TRANSFER_ATTEMPTS = 6;

    private final Simulation simulation;
    private final SimRandom random;
    private final SimStreamClient client;
    private final SimCaller operator;

    SimComebacks(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        client = new SimStreamClient(simulation, id, false, random.split());
        operator = new SimCaller(simulation, id, random.split());
    }

    void onCutOff(final SimNode leader, final long lengthNs) {
        if (client.connectTo(leader) == null) {
            return;
        }
        final StreamsAreLinearizable rule = simulation.invariants().streams();
        final String oldest = SimStreamClient.NAMES.stream()
                .min(Comparator.comparing(name -> rule.stream(rule.now(), name).lowestIndex()))
                .orElseThrow();
        client.change("DEL " + oldest);
        for (int i = 0; i < BURST; i++) {
            client.add("s0", null, "24", 0);
        }
        // This search reads the new nodes.
        client.change("XDEL s0 " + rule.stream(rule.now(), "s0").lastId());
        final long pauseNs = simulation.plan().electionTimeoutNs / TRANSFER_ATTEMPTS;
        for (int i = 1; i <= TRANSFER_ATTEMPTS; i++) {
            simulation.queue().after(lengthNs + i * pauseNs + random.between(0, pauseNs), () -> transferTo(leader));
        }
    }

    private void transferTo(final SimNode former) {
        final SimNode leader = simulation.leader();
        final long leftNs = simulation.plan().durationNs - simulation.queue().nowNs();
        // A transfer that outlasted the faults would look like a leader that is deposed without a reason.
        if (leader == null || leader == former || leftNs < simulation.plan().electionTimeoutNs) {
            return;
        }
        operator.hangUp();
        if (operator.connectTo(leader.id()) && simulation.happens(Fault.TRANSFER)) {
            final String request = "TRANSFER " + former.id();
            operator.send(request, RequestWording.words(request, null), reply -> {
                if (!(reply instanceof Reply.Failure)) {
                    simulation.reached(Outcome.DEPOSED_LEADER_RETURNED);
                }
            });
        }
    }
}
