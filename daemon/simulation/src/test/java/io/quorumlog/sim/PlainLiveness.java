package io.quorumlog.sim;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.BrokenInvariant;
import io.quorumlog.sim.invariant.PlainRead;
import java.util.List;
import org.jspecify.annotations.NullMarked;

/** Each running member of a healed cluster returns all untrimmed plain entries that it knows to be committed. */
@NullMarked
final class PlainLiveness {
    private static final int PAGE_ENTRIES = 50;

    private final Simulation simulation;
    private final SimCaller caller;
    private final int member;
    private long from;
    private boolean isDone;

    private PlainLiveness(final Simulation simulation, final int member) {
        this.simulation = simulation;
        this.member = member;
        caller = simulation.newCaller();
    }

    static void check(final Simulation simulation) {
        List<PlainLiveness> readers = simulation.members().stream()
                .filter(member -> simulation.node(member).isUp())
                .map(member -> new PlainLiveness(simulation, member))
                .toList();
        while (!readers.isEmpty()) {
            readers.forEach(PlainLiveness::readPage);
            for (final PlainLiveness reader : readers) {
                simulation.await(
                        "member " + reader.member + " does not answer READ " + reader.from, reader.caller::isIdle);
            }
            readers = readers.stream().filter(reader -> !reader.isDone).toList();
        }
    }

    private void readPage() {
        if (!caller.checkConnection() && !caller.connectTo(member)) {
            throw new BrokenInvariant("Liveness", "member " + member + " has ended during READ " + from);
        }
        final PlainRead read = new PlainRead(
                new PlainRead.Start(from, false, false), simulation.invariants().member(member));
        final long endIndex = simulation.invariants().member(member).commitIndex();
        final String words = "READ " + from + " COUNT " + PAGE_ENTRIES + " STALE";
        caller.send(words, RequestWording.words(words, null), reply -> onReply(read, endIndex, reply));
    }

    private void onReply(final PlainRead read, final long endIndex, final Reply reply) {
        if (reply instanceof Reply.Array page) {
            simulation.invariants().plainEntries().onPage(read, page.values(), PAGE_ENTRIES, endIndex);
            from = read.nextIndex();
            isDone = page.values().isEmpty();
        } else if (reply instanceof Reply.Failure failure && failure.code().equals("TRIMMED")) {
            // Retention goes on.
            simulation.invariants().plainEntries().onTrimmed(read, failure);
            from = 0;
        } else {
            throw new BrokenInvariant("Liveness", read + " is told " + reply);
        }
    }
}
