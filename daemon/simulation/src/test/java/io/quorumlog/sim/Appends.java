package io.quorumlog.sim;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.ClientPayload;
import io.quorumlog.sim.invariant.ClientRequest;
import io.quorumlog.sim.invariant.Invariants;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/** One append of a writer, or one MULTI batch: what is sent, and repeated, as a whole. */
final class Appends {
    private static final int MOST_IN_BATCH = 5;

    private final Invariants invariants;
    private final List<ClientRequest> entries = new ArrayList<>();
    private final boolean isBatch;
    private ClientRequest lastNumbered;
    private boolean mayBeSkipped;

    /**
     * @param writer 0 for a plain batch
     * @param lastSeq the numbers start above it
     */
    Appends(final Simulation simulation, final SimRandom random, final long writer, final long lastSeq) {
        invariants = simulation.invariants();
        isBatch = writer == 0 || random.percent(25);
        final FaultPlan plan = simulation.plan();
        final int count = isBatch ? 1 + random.below(MOST_IN_BATCH) : 1;
        // Simulated files have room for only two entries of the largest size, and a batch must fit in one.
        final int mostBytes = Math.min(plan.payloadBytes, plan.maxEntryBytes / count);
        // A condition that was true once, so that a conflict is final.
        final long told = invariants.committed().greatestToldIndex();
        final boolean isConditional = random.percent(15);
        mayBeSkipped = isConditional;
        final int surelyNumbered = random.below(count);
        long seq = lastSeq;
        for (int i = 0; i < count; i++) {
            final long number = simulation.nextRequestNumber();
            final ClientRequest entry = new ClientRequest(
                    isConditional && i == 0 ? ClientRequest.Kind.APPENDIF : ClientRequest.Kind.APPEND,
                    number,
                    told,
                    ClientPayload.create(number, random.below(mostBytes + 1), random.source()),
                    told,
                    0);
            if (writer != 0 && (i == surelyNumbered || random.percent(85))) {
                seq += random.percent(10) ? random.between(2, 4) : 1;
                entry.numbered(writer, seq);
                lastNumbered = entry;
            }
            entry.continued(i < count - 1);
            invariants.onRequest(entry);
            entries.add(entry);
        }
    }

    /** The entry with the highest sequence number. */
    ClientRequest lastNumbered() {
        return lastNumbered;
    }

    boolean isBatch() {
        return isBatch;
    }

    /** Whether the protocol allows a later number of the writer to pass this one. */
    boolean mayBeSkipped() {
        return mayBeSkipped;
    }

    void allowSkipping() {
        mayBeSkipped = true;
    }

    /** The handler gets the reply to the append, or to EXEC. */
    void send(final SimCaller caller, final long writer, final Consumer<Reply> handler) {
        if (isBatch) {
            caller.send("MULTI", RequestWording.words("MULTI", null), reply -> {});
        }
        for (final ClientRequest entry : entries) {
            final boolean isConditional = entry.kind() == ClientRequest.Kind.APPENDIF;
            final String words = entry.kind()
                    + (entry.seq() == 0 ? "" : "ONCE " + writer + " " + entry.seq())
                    + (isConditional ? " " + entry.argument() : "");
            caller.send(
                    "#" + entry.number() + " " + words,
                    RequestWording.words(words, entry.payload()),
                    isBatch ? reply -> {} : handler);
        }
        if (isBatch) {
            caller.send("EXEC", RequestWording.words("EXEC", null), handler);
        }
    }

    /** The reply has the indexes of all entries. */
    void onAppended(final Reply reply) {
        final List<Reply> indexes = isBatch ? ((Reply.Array) reply).values() : List.of(reply);
        if (indexes.size() != entries.size()) {
            throw new AssertionError(entries + " is answered by " + reply);
        }
        for (int i = 0; i < entries.size(); i++) {
            invariants.onReply(entries.get(i), indexes.get(i));
        }
    }

    /** The reply says that no entry is in the log, and none ever will be. */
    void onRefused(final Reply reply) {
        if (reply instanceof Reply.Failure failure && failure.code().equals("CONFLICT")) {
            invariants.onReply(entries.get(0), reply);
        }
        entries.forEach(entry -> invariants.onRefused(entry, reply));
    }

    @Override
    public String toString() {
        return entries.toString();
    }
}
