package io.quorumlog.sim;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.sim.invariant.StreamsAreLinearizable;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A healed cluster wakes its blocked readers, expires streams, releases the files of deleted messages, and completes a
 * reply whose files were released meanwhile.
 */
final class StreamLiveness {
    private static final String AWAITED = "awaited";
    private static final String OLD = SimStreamClient.NAMES.get(0);
    private static final int FILLER_BYTES = 1_900;

    /** A leader visits its streams once per second, and the first visit may come just too early. */
    private static final long JANITOR_NS = 2_500_000_000L;

    private final Simulation simulation;
    private final StreamsAreLinearizable rule;
    private final Supplier<SimStreamClient> clients;
    private final List<SimNode> members;
    private final SimStreamClient writer;

    StreamLiveness(final Simulation simulation, final Supplier<SimStreamClient> clients) {
        this.simulation = simulation;
        this.clients = clients;
        rule = simulation.invariants().streams();
        members = simulation.members().stream().map(simulation::node).toList();
        writer = connect(simulation.leader());
    }

    /** @param fillsAFrame whether more than a peer frame lies between a checkpoint and the deletion of what it names */
    void check(final boolean fillsAFrame) {
        write(() -> writer.change("PERSIST " + OLD));
        write(() -> writer.add(OLD, null, "24", 0));
        final SimStreamClient slowReader = clients.get();
        final SimConnection stalled = slowReader.connectTo(members.get(0));
        stalled.stall();
        slowReader.range(OLD);
        await("a reply does not start", stalled::isStalled);

        wakeReaders();
        final long kept = rule.stream(rule.now(), AWAITED).lowestIndex();
        final long end = simulation.invariants().committed().lastIndex() + 1;
        write(() -> writer.call("TRIM " + end, reply -> {}));
        await("a trim causes no checkpoint", () -> simulation.leader().log().checkpointStart() >= end);
        for (int bytes = 0; fillsAFrame && bytes < PeerLimits.MAX_BATCH_BYTES; bytes += FILLER_BYTES) {
            write(() -> writer.add("filler", null, "0", FILLER_BYTES));
        }
        // Otherwise the faults may have made the leader distrust its clock.
        if (simulation.plan().wallJumpMeanNs == 0 && simulation.plan().clockLieMeanNs == 0) {
            write(() -> writer.change("PEXPIRE " + OLD + " 1"));
        } else {
            write(() -> writer.change("DEL " + OLD));
        }
        write(() -> writer.change("DEL " + String.join(" ", SimStreamClient.NAMES.subList(1, 3))));
        await(
                "the entries before " + kept + " are not released",
                () -> members.stream().allMatch(node -> node.log().releasedBefore() >= kept));

        simulation.pass(simulation.plan().electionTimeoutNs);
        stalled.resume();
        await("a reply that had started is not completed", () -> slowReader.successes() == 1);
    }

    private void wakeReaders() {
        final List<SimStreamClient> readers = members.stream().map(this::connect).toList();
        readers.forEach(reader -> reader.readAfter(AWAITED, "0-0", 0));
        simulation.pass(simulation.plan().electionTimeoutNs);
        write(() -> writer.add(AWAITED, null, "1", 0));
        await("a blocked reader is not woken", () -> readers.stream().allMatch(reader -> reader.successes() == 1));
    }

    private SimStreamClient connect(final SimNode node) {
        final SimStreamClient client = clients.get();
        client.connectTo(node);
        return client;
    }

    private void write(final Runnable request) {
        final int before = writer.successes();
        request.run();
        await("a change of a stream does not succeed", () -> writer.successes() > before);
    }

    private void await(final String otherwise, final BooleanSupplier condition) {
        final long sinceNs = simulation.queue().nowNs() + JANITOR_NS;
        while (!condition.getAsBoolean()) {
            simulation.lookAgain(sinceNs, otherwise);
        }
    }
}
