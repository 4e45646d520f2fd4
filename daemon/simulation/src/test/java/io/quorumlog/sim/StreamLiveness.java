package io.quorumlog.sim;

import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.sim.invariant.StreamsAreLinearizable;
import java.util.List;

/**
 * A healed cluster wakes its blocked readers, expires streams, releases the files of deleted messages, and completes a
 * reply whose files were released meanwhile.
 */
final class StreamLiveness {
    private static final String AWAITED = "awaited";
    private static final String OLD = SimStreamClient.NAMES.get(0);
    private static final int FILLER_BYTES = 1_900;

    private final Simulation simulation;
    private final StreamsAreLinearizable rule;
    private final List<SimNode> members;
    private final SimStreamClient writer;

    StreamLiveness(final Simulation simulation) {
        this.simulation = simulation;
        rule = simulation.invariants().streams();
        members = simulation.members().stream().map(simulation::node).toList();
        writer = simulation.streamClientAt(simulation.leader());
    }

    /** @param fillsAFrame whether more than a peer frame lies between a checkpoint and the deletion of what it names */
    void check(final boolean fillsAFrame) {
        write(() -> writer.change("PERSIST " + OLD));
        write(() -> writer.add(OLD, null, "24", 0));
        final SimStreamClient slowReader = simulation.streamClientAt(members.get(0));
        final SimConnection stalled = slowReader.connection();
        stalled.stall();
        slowReader.range(OLD);
        simulation.await("a reply does not start", stalled::isStalled);

        wakeReaders();
        final long kept = rule.stream(rule.now(), AWAITED).lowestIndex();
        final long end = simulation.invariants().committed().lastIndex() + 1;
        write(() -> writer.call("TRIM " + end, reply -> {}));
        for (int bytes = 0; fillsAFrame && bytes < PeerLimits.MAX_BATCH_BYTES; bytes += FILLER_BYTES) {
            write(() -> writer.add("filler", null, "0", FILLER_BYTES));
        }
        // Otherwise the faults may have made the leader distrust its clock.
        if (simulation.plan().wallJumpMeanNs == 0 && simulation.plan().clockLieMeanNs == 0) {
            write(() -> writer.change("PEXPIRE " + OLD + " 1"));
        } else {
            write(() -> writer.change("DEL " + OLD));
        }
        for (final String name : rule.names()) {
            if (!name.equals(OLD) && !name.equals(AWAITED)) {
                write(() -> writer.change("DEL " + name));
            }
        }
        simulation.await(
                "the entries before " + kept + " are not released",
                () -> members.stream().allMatch(node -> node.log().releasedBefore() >= kept));

        simulation.pass(simulation.plan().electionTimeoutNs);
        stalled.resume();
        simulation.await("a reply that had started is not completed", () -> slowReader.successes() == 1);
    }

    private void wakeReaders() {
        final List<SimStreamClient> readers =
                members.stream().map(simulation::streamClientAt).toList();
        readers.forEach(reader -> reader.readAfter(AWAITED, "0-0", 0));
        simulation.pass(simulation.plan().electionTimeoutNs);
        write(() -> writer.add(AWAITED, null, "1", 0));
        simulation.await(
                "a blocked reader is not woken", () -> readers.stream().allMatch(reader -> reader.successes() == 1));
    }

    private void write(final Runnable request) {
        final int before = writer.successes();
        request.run();
        simulation.await("a change of a stream does not succeed", () -> writer.successes() > before);
    }
}
