package io.quorumlog.sim;

import java.util.List;

/** Faults in a healed cluster that must meet a forwarded request at one moment, which random faults rarely do. */
final class ForwardingFaults {

    private static final int FILLER_BYTES = 1_900;
    private static final int MAX_FILLERS = 200;

    private final Simulation simulation;
    private final SimNode leader;
    private final SimNode origin;
    private final SimStreamClient writer;
    private final SimStreamClient client;
    private final long timeoutNs;

    ForwardingFaults(final Simulation simulation) {
        this.simulation = simulation;
        timeoutNs = simulation.plan().longestTimeoutNs();
        leader = simulation.leader();
        origin = simulation.node(simulation.members().stream()
                .filter(id -> id != leader.id())
                .findFirst()
                .orElseThrow());
        writer = simulation.streamClientAt(leader);
        client = simulation.streamClientAt(origin);
    }

    void run(final SimRandom random) {
        simulation.invariants().streams().exempt(name -> true);
        call(client, "XGROUP CREATE late own 0 MKSTREAM");
        simulation.stalls().onFault();
        switch (random.below(6)) {
            case 0 -> deliverAfter(() -> simulation.network().breakConnection(leader.id(), origin.id()));
            case 1 ->
                deliverAfter(() -> {
                    transferTo(origin);
                    transferTo(leader);
                });
            case 2 -> loseReply(() -> simulation.pass(12 * timeoutNs));
            case 3 -> loseReply(() -> releaseFiles(leader));
            case 4 -> deleteUnderReply();
            default -> askDeposedLeader();
        }
        simulation.network().rejoin();
        simulation.comeToRest();
        simulation.await("a forwarded request is not answered", client::isAnswered);
    }

    /** A session that has outlived its channel would take the message. */
    private void deliverAfter(final Runnable channelEnd) {
        client.call("XREADGROUP GROUP own c BLOCK 0 STREAMS late >", reply -> {});
        simulation.pass(timeoutNs);
        channelEnd.run();
        simulation.pass(2 * timeoutNs);
        simulation.comeToRest();
        simulation.streamClientAt(simulation.leader()).add("late", null, "9", 0);
    }

    private void transferTo(final SimNode target) {
        final SimStreamClient operator = simulation.streamClientAt(simulation.leader());
        operator.transferTo(target.id());
        simulation.await("a transfer is not answered", operator::isAnswered);
        simulation.comeToRest();
    }

    private void loseReply(final Runnable meanwhile) {
        simulation.network().sever(leader.id(), origin.id());
        client.add("late", null, "0", 0);
        simulation.pass(timeoutNs);
        meanwhile.run();
    }

    private void deleteUnderReply() {
        writer.add("late", null, "9", 0);
        simulation.await("a message is not answered", writer::isAnswered);
        final SimConnection stalled = client.connection();
        stalled.stall();
        client.call("XREADGROUP GROUP own c STREAMS late >", reply -> {});
        simulation.await("a reply does not start", stalled::isStalled);
        releaseFiles(origin);
        stalled.resume();
    }

    /** Tries to make a member delete all that it has now. */
    private void releaseFiles(final SimNode member) {
        final long end = member.log().lastIndex();
        call(writer, "FLUSHALL");
        for (int i = 1; i <= MAX_FILLERS && member.log().baseIndex() < end && writer.connection() != null; i++) {
            writer.add("filler", null, "0", FILLER_BYTES);
            if (i % 10 == 0) {
                call(writer, "TRIM " + (simulation.invariants().committed().lastIndex() + 1));
            }
        }
    }

    /** The origin stays with an idle leader, while the others elect a successor. */
    private void askDeposedLeader() {
        if (simulation.members().size() < 5) {
            return;
        }
        for (final int other : simulation.members()) {
            if (other != leader.id() && other != origin.id()) {
                for (final int inside : List.of(leader.id(), origin.id())) {
                    simulation.network().sever(inside, other);
                    simulation.network().sever(other, inside);
                    simulation.network().breakConnection(inside, other);
                }
            }
        }
        simulation.await("no successor is elected", () -> simulation.leader() != null && simulation.leader() != leader);
        final SimStreamClient other = simulation.streamClientAt(simulation.leader());
        other.add("newest", null, "9", 0);
        simulation.await("a successor does not answer", other::isAnswered);
        client.change("DEL newest");
        simulation.pass(timeoutNs);
    }

    private void call(final SimStreamClient caller, final String request) {
        caller.call(request, reply -> {});
        simulation.await(request + " is not answered", caller::isAnswered);
    }
}
