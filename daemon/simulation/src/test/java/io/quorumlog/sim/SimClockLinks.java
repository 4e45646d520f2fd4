package io.quorumlog.sim;

import io.quorumlog.clock.ClockNews;
import io.quorumlog.clock.ClockWatch;
import io.quorumlog.clock.ClusterClock;
import io.quorumlog.codec.peer.ClockReading;
import io.quorumlog.codec.peer.FrameReader;
import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.membership.PeerTransport;
import io.quorumlog.replica.Replica;
import java.util.BitSet;
import java.util.stream.IntStream;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * One process' share in the comparison of clocks, as the event loop drives it. What members say about their clocks
 * takes the network's least delay, and draws nothing: so runs without lying clocks are what they would be without it.
 */
final class SimClockLinks implements PeerTransport, ClockNews {
    /** How far ahead of all honest clocks a stamp may be: these differ among themselves, too. */
    private static final long BOUND_MS = 120_000;
    /** Within this time a clock that has leapt does not count, whoever is there to tell. */
    private static final long HELD_NS = 4_900_000_000L;

    private final Simulation simulation;
    private final SimNode node;
    private final Replica replica;
    private final ClusterClock clock;
    private final ClockWatch watch;
    private final FrameReader reader = new FrameReader(new PeerLimits(1));
    private final UnsafeBuffer claimed = new UnsafeBuffer(new byte[ClockReading.LENGTH]);
    private int claimedFor;

    // What the own clock did, as the simulation sees it.
    private boolean wasLying;
    private boolean liesSinceStart;
    private long changedNs;
    private final BitSet heardSince = new BitSet();

    SimClockLinks(final Simulation simulation, final SimNode node, final Replica replica) {
        this.simulation = simulation;
        this.node = node;
        this.replica = replica;
        final int[] others = IntStream.rangeClosed(1, simulation.plan().nodes)
                .filter(member -> member != node.id())
                .toArray();
        clock = new ClusterClock(node.id(), others, this);
        watch = new ClockWatch(clock, replica, this);
        wasLying = node.clock().isLying();
        liesSinceStart = wasLying;
        changedNs = node.clock().nowNs();
        clock.time(node.clock().nowNs(), node.clock().wallClockMs());
    }

    // A turn.

    /** Moves the replica's clocks. */
    void time() {
        if (node.clock().isLying() != wasLying) {
            wasLying = !wasLying;
            liesSinceStart = false;
            changedNs = node.clock().nowNs();
            heardSince.clear();
        }
        clock.time(node.clock().nowNs(), node.clock().wallClockMs());
        stamp();
    }

    private void stamp() {
        final long stampMs =
                simulation.defect().stampMs(clock.stampMs(), node.clock().wallClockMs());
        node.onStamp(stampMs);
        replica.time(node.clock().nowNs(), stampMs);
        simulation.invariants().member(node.id()).latestStampMs(mayStampWrongly() ? Long.MAX_VALUE : latestStampMs());
    }

    private long latestStampMs() {
        long latestMs = 0;
        for (int member = 1; member <= simulation.plan().nodes; member++) {
            latestMs = Math.max(latestMs, simulation.node(member).clock().honestMs());
        }
        return latestMs + BOUND_MS;
    }

    /** With fewer than two to compare a member goes by its own clock: at once if nobody told it anything, else later. */
    private boolean mayStampWrongly() {
        return heardSince.cardinality() < 2
                && (liesSinceStart && heardSince.isEmpty() || node.clock().nowNs() - changedNs >= HELD_NS);
    }

    void fireTimers() {
        clock.fireTimers();
        final boolean wasTransferring = replica.isTransferring();
        watch.onIteration(node.clock().nowNs());
        if (replica.isTransferring() && !wasTransferring) {
            simulation.reached(Outcome.CLOCK_DEPOSED_ITS_LEADER);
        }
    }

    void onConnection(final int member, final boolean up) {
        clock.onConnection(member, up);
    }

    /** @param isHonest whether the sender's clock did not lie */
    void onFrame(final int from, final byte[] frame, final boolean isHonest) {
        final ClockReading reading = (ClockReading) reader.message(new UnsafeBuffer(frame), 0, frame.length);
        if (reading.isAnswer() && isHonest) {
            heardSince.set(from);
        }
        clock.onReading(from, reading);
        stamp();
    }

    // Sending.

    @Override
    public MutableDirectBuffer claim(final int member, final int maxLength) {
        claimedFor = member;
        return node.believesConnected(member) ? claimed : null;
    }

    @Override
    public int claimedOffset() {
        return 0;
    }

    @Override
    public void commit(final int length) {
        final int from = node.id();
        final int to = claimedFor;
        final boolean isHonest = !node.clock().isLying();
        final byte[] frame = new byte[length];
        claimed.getBytes(0, frame);
        if (simulation.network().reaches(from, to)) {
            simulation.queue().after(simulation.plan().leastDelayNs, () -> {
                if (simulation.network().reaches(from, to)) {
                    simulation.node(to).onClockFrame(from, frame, isHonest);
                }
            });
        }
    }

    // What is said.

    @Override
    public void onTrouble(final String line) {
        simulation.trace(node.id(), "says " + line, 0, 0, 0, null);
        if (line.startsWith("clock=wrong")) {
            simulation.reached(Outcome.CLOCK_CONTRADICTED);
        }
    }

    @Override
    public void onRelief(final String line) {
        simulation.trace(node.id(), "says " + line, 0, 0, 0, null);
    }
}
