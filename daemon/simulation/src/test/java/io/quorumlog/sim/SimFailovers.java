package io.quorumlog.sim;

import io.quorumlog.sim.invariant.ClientPayload;
import io.quorumlog.sim.invariant.ClientRequest;

/**
 * Cuts leaders off so that a successor is elected at once, and is a client that always finds the newest leader. The
 * successor thus commits entries while the old leader still believes that it leads, which other clients are too slow to
 * cause. The client also trims the whole log, so that the trim point overtakes the table's checkpoints.
 */
final class SimFailovers {
    private static final int TIMEOUTS_BETWEEN_CUTS = 3;
    private static final int REQUESTS_PER_TIMEOUT = 10;
    private static final int TRIM_PERCENT = 25;
    private static final int PIPELINE = 4;

    private final Simulation simulation;
    private final FaultPlan plan;
    private final SimRandom random;
    private final SimCaller caller;
    private final RequestWording wording;

    SimFailovers(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        plan = simulation.plan();
        caller = new SimCaller(simulation, id, random);
        wording = new RequestWording(random);
    }

    /** Takes a step, and schedules the next one. */
    void step() {
        if (simulation.isHealed()) {
            caller.hangUp();
            return;
        }
        simulation.queue().after(random.waitNs(plan.electionTimeoutNs / REQUESTS_PER_TIMEOUT), this::step);
        final SimNode leader = simulation.leader();
        if (leader == null) {
            return;
        }
        if (random.below(TIMEOUTS_BETWEEN_CUTS * REQUESTS_PER_TIMEOUT) == 0 && simulation.happens(Fault.DEPOSITION)) {
            cutOff(leader.id());
        }
        if (!caller.checkConnection() || caller.member() != leader.id()) {
            caller.hangUp();
            caller.connectTo(leader.id());
        }
        if (caller.inFlight() < PIPELINE) {
            send(random.percent(TRIM_PERCENT) && simulation.happens(Fault.TRIM) ? trim() : append());
        }
    }

    /** A follower campaigns as soon as its connection breaks, but the leader steps down only after a timeout. */
    private void cutOff(final int leader) {
        simulation.network().isolate(leader, random.between(plan.electionTimeoutNs, 2 * plan.electionTimeoutNs));
        for (int other = 1; other <= plan.nodes; other++) {
            simulation.network().breakConnection(leader, other);
        }
    }

    private ClientRequest trim() {
        final long told = simulation.invariants().committed().greatestToldIndex();
        simulation.diskRules().onCommand("TRIM " + (told + 1));
        return new ClientRequest(ClientRequest.Kind.TRIM, simulation.nextRequestNumber(), told + 1, null, told, 0);
    }

    private ClientRequest append() {
        final long told = simulation.invariants().committed().greatestToldIndex();
        final long number = simulation.nextRequestNumber();
        final byte[] payload = ClientPayload.create(number, random.below(plan.payloadBytes + 1), random.source());
        return new ClientRequest(ClientRequest.Kind.APPEND, number, 0, payload, told, 0);
    }

    private void send(final ClientRequest request) {
        simulation.invariants().onRequest(request);
        caller.send(
                request,
                wording.bytes(request),
                reply -> simulation.invariants().onReply(request, reply));
    }
}
