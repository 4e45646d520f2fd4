package io.quorumlog.sim;

/**
 * Cuts off the leader of a healed cluster, lets it change its streams, and transfers leadership back to it after a
 * successor has replaced those entries. What it remembers of them, such as index nodes or the oldest live message, is then
 * wrong. Random faults rarely cause this within the second for which a leader remembers the oldest message.
 */
final class StreamComeback {
    private static final String CONTESTED = "contested";
    private static final int MESSAGES = 12;
    private static final long UNTIL_HEALED_NS = Long.MAX_VALUE / 2;

    /** After this, the leader visits its streams as soon as one changes. */
    private static final long JANITOR_PAUSE_NS = 1_200_000_000L;

    private final Simulation simulation;
    private final SimNode former;

    StreamComeback(final Simulation simulation) {
        this.simulation = simulation;
        former = simulation.leader();
    }

    void run() {
        final SimStreamClient client = simulation.streamClientAt(former);
        client.add(SimStreamClient.NAMES.get(0), null, "24", 0);
        client.add("newer", null, "1", 0);
        simulation.await("a message is not answered", client::isAnswered);
        client.call("TRIM " + (simulation.invariants().committed().lastIndex() + 1), reply -> {});
        simulation.pass(JANITOR_PAUSE_NS);

        final long term = former.term();
        simulation.stalls().onFault();
        simulation.network().isolate(former.id(), UNTIL_HEALED_NS);
        simulation.members().forEach(other -> simulation.network().breakConnection(former.id(), other));
        client.change("DEL " + String.join(" ", SimStreamClient.NAMES));
        fillAndSearch(client);
        simulation.await(
                "no successor is elected",
                () -> simulation.leader() != null && simulation.leader().term() > term);
        final SimStreamClient successors = simulation.streamClientAt(simulation.leader());
        fillAndSearch(successors);
        simulation.await("a successor does not answer", successors::isAnswered);
        simulation.network().heal();
        simulation.comeToRest();

        final SimStreamClient operator = simulation.streamClientAt(simulation.leader());
        operator.transferTo(former.id());
        simulation.await("a transfer is not answered", operator::isAnswered);
        simulation.comeToRest();
        final SimStreamClient reader = simulation.streamClientAt(former);
        reader.range(CONTESTED);
        simulation.await("a read is not answered", reader::isAnswered);
    }

    /** Each XDEL finds nothing, but reads the nodes above a message. */
    private static void fillAndSearch(final SimStreamClient client) {
        for (int ms = 1; ms <= MESSAGES; ms++) {
            client.addWithId(CONTESTED, ms + "-1");
        }
        for (int ms = 1; ms <= MESSAGES; ms++) {
            client.change("XDEL " + CONTESTED + " " + ms + "-0");
        }
    }
}
