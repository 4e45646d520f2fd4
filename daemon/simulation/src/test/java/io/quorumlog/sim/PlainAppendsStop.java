package io.quorumlog.sim;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.BrokenInvariant;
import java.util.ArrayList;
import java.util.List;

/** Appends plain entries to a healed cluster that refuses messages. They must be refused too, before the leader's disk is full. */
final class PlainAppendsStop {
    private static final int MOST_BATCHES = 300;
    /** No setting lets appends leave less than this fraction of a disk free. */
    private static final int LEAST_FREE_SHARE = 32;
    /** The cleaner's copies may take that space for a moment. */
    private static final int TOLERATED_BATCHES = 3;

    private static final long POLL_NS = 2_000_000;
    private static final long PATIENCE_NS = 40_000_000_000L;

    private final Simulation simulation;
    private final SimRandom random;
    private final SimCaller caller;

    PlainAppendsStop(final Simulation simulation, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        caller = simulation.newCaller();
    }

    void check() {
        final SimNode leader = simulation.leader();
        if (leader == null || !caller.connectTo(leader.id())) {
            return;
        }
        final SimRoom room = leader.disk().room();
        int excess = 0;
        for (int i = 0; i < MOST_BATCHES && append(); i++) {
            excess = room.freeBytes() < room.totalBytes() / LEAST_FREE_SHARE ? excess + 1 : 0;
            if (excess > TOLERATED_BATCHES) {
                throw new BrokenInvariant(
                        "PlainAppendsStop",
                        "member " + leader.id() + " accepts appends with " + room.freeBytes() + " bytes free");
            }
        }
        caller.hangUp();
    }

    /** Returns whether the leader has accepted a batch, or refused it only for its condition. */
    private boolean append() {
        final Appends batch = new Appends(simulation, random, 0, 0);
        final List<Reply> replies = new ArrayList<>();
        batch.send(caller, 0, replies::add);
        for (long waitedNs = 0; !caller.isIdle() && waitedNs < PATIENCE_NS; waitedNs += POLL_NS) {
            simulation.pass(POLL_NS);
        }
        if (replies.isEmpty()) {
            return false;
        }
        if (!(replies.get(0) instanceof Reply.Failure failure)) {
            batch.onAppended(replies.get(0));
            return caller.checkConnection();
        }
        if (!failure.code().equals("UNCERTAIN")) {
            batch.onRefused(failure);
        }
        return failure.code().equals("CONFLICT") && caller.checkConnection();
    }
}
