package io.quorumlog.sim;

import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.MessageKind;
import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.replica.MemberSettings;
import java.util.Arrays;
import java.util.List;
import org.agrona.collections.IntIntConsumer;

/**
 * The network between members: frames that are delayed, lost, duplicated, reordered and late, ways that are cut in one
 * or both directions, and connections that break and are made anew, noticed or not. A connection here is what the
 * product's links would tell the core; what arrives does not depend on it where the plan says so, for the core claims
 * to stand that.
 */
final class SimNetwork {
    private static final long RECONNECT_NS = 50_000_000;
    private static final int MOST_STALL_TIMEOUTS = 3;
    private static final long NOTICE_NS = 1_000_000;

    private final Simulation simulation;
    private final FaultPlan plan;
    private final SimRandom random;
    private final int members;
    /** By sender and receiver: whether frames vanish. */
    private final boolean[][] cut;
    /** By sender and receiver: whether frames vanish until {@link #rejoin}, whatever else is healed. */
    private final boolean[][] severed;
    /** By pair: whether a connection stands. */
    private final boolean[][] connected;
    /** By pair: how often a connection was made or broken; frames of another one are late. */
    private final int[][] generation;
    /** By sender and receiver: when the last frame arrives, where order is kept. */
    private final long[][] lastArrivalNs;
    /** By lower and higher ID: whether an attempt to connect is scheduled. Only used where members change. */
    private final boolean[][] isConnecting;

    private int heals;

    SimNetwork(final Simulation simulation, final SimRandom random) {
        this.simulation = simulation;
        plan = simulation.plan();
        this.random = random;
        members = plan.nodes;
        cut = new boolean[members + 1][members + 1];
        severed = new boolean[members + 1][members + 1];
        connected = new boolean[members + 1][members + 1];
        generation = new int[members + 1][members + 1];
        lastArrivalNs = new long[members + 1][members + 1];
        isConnecting = new boolean[members + 1][members + 1];
        if (plan.ways.longestRoundTripNs() > 0 && !simulation.happens(Fault.LONG_WAYS)) {
            plan.ways.forget();
        }
    }

    // Frames.

    /** Whether a member's frame to another has somewhere to go now. */
    boolean takesFrame(final int from, final int to) {
        return simulation.node(from).believesConnected(to) && !befalls(Fault.FULL_QUEUE, plan.fullQueuePerMillion);
    }

    /** Sends a frame; the bytes are the network's from now on. */
    void send(final int from, final int to, final byte[] frame) {
        if (isLost(from, to)) {
            return;
        }
        deliverLater(from, to, frame);
        if (befalls(Fault.DUPLICATE, plan.duplicatesPerMillion)) {
            deliverLater(from, to, frame);
        }
    }

    private boolean isLost(final int from, final int to) {
        return !connected[from][to] || isCut(from, to) || befalls(Fault.LOSS, plan.lossPerMillion);
    }

    /** Whether something that happens so many times in a million happens now. */
    private boolean befalls(final Fault fault, final int perMillion) {
        return !simulation.isHealed() && random.perMillion(perMillion) && simulation.happens(fault);
    }

    private boolean isCut(final int from, final int to) {
        return cut[from][to] || severed[from][to];
    }

    private void deliverLater(final int from, final int to, final byte[] frame) {
        long arrivalNs = simulation.queue().nowNs()
                + plan.ways.ns(from, to)
                + random.between(plan.leastDelayNs, plan.mostDelayNs);
        if (plan.reorders && !simulation.isHealed() && random.percent(2)) {
            arrivalNs += random.between(0, plan.electionTimeoutNs);
        }
        if (befalls(Fault.STALL, plan.stallsPerMillion)) {
            arrivalNs += random.between(0, MOST_STALL_TIMEOUTS * plan.electionTimeoutNs);
        }
        // A batch needs its parts in order, as TCP delivers them. With shuffled parts, it would hardly ever arrive.
        final boolean keepsOrder = frame[PeerMessage.KIND_OFFSET] == MessageKind.BATCH_PART;
        if (arrivalNs < lastArrivalNs[from][to] && (keepsOrder || !overtakes())) {
            arrivalNs = lastArrivalNs[from][to];
        }
        lastArrivalNs[from][to] = Math.max(arrivalNs, lastArrivalNs[from][to]);
        final int sentIn = generation[from][to];
        // Until it is greeted, the sender still writes to the connection before.
        final int wipesBefore =
                simulation.node(from).wipes() + simulation.node(from).greetedWipes(to);
        final byte[] arriving = damage(frame);
        simulation.queue().at(arrivalNs, () -> {
            final boolean late = sentIn != generation[from][to];
            if (wipes(from, to) == wipesBefore
                    && (!late || (plan.lateFrames && !simulation.isHealed() && simulation.happens(Fault.LATE_FRAME)))) {
                simulation.node(to).onFrame(from, arriving, arriving != frame);
            }
        });
    }

    private boolean overtakes() {
        return plan.reorders && !simulation.isHealed() && simulation.happens(Fault.OVERTAKING);
    }

    /**
     * A frame never outlives the disk of one of its ends: the product's connections end with the processes, and what a
     * member says that it is counts from when a connection is greeted on.
     */
    private int wipes(final int from, final int to) {
        return simulation.node(from).wipes() + simulation.node(to).wipes();
    }

    /** Flips a bit of an entry: those carry a checksum of their own, which the receiver must look at. */
    private byte[] damage(final byte[] frame) {
        final int entryBytes = frame.length - AppendEntries.LENGTH;
        if (frame[PeerMessage.KIND_OFFSET] != MessageKind.APPEND_ENTRIES
                || entryBytes < LogRecord.HEADER_LENGTH
                || !befalls(Fault.DAMAGED_FRAME, plan.damagedEntriesPerMillion)) {
            return frame;
        }
        final byte[] damaged = frame.clone();
        damaged[AppendEntries.LENGTH + random.below(entryBytes)] ^= (byte) (1 << random.below(8));
        return damaged;
    }

    /** Whether a frame that is sent or arrives now gets through, if no single one is lost. */
    boolean reaches(final int from, final int to) {
        return connected[from][to] && !isCut(from, to);
    }

    // Connections.

    /** A member's process has started, or its peers have changed: it and the others look for each other. */
    void lookForPeers(final int member) {
        for (int other = 1; other <= members; other++) {
            if (other != member) {
                connectLater(member, other);
            }
        }
    }

    /** A member's process is gone. */
    void onCrash(final int member) {
        for (int other = 1; other <= members; other++) {
            if (connected[member][other]) {
                disconnect(member, other, isHalfOpen());
            }
        }
    }

    /** Both ends find their connection gone; after a while they make a new one. */
    void breakConnection(final int one, final int other) {
        if (connected[one][other]) {
            disconnect(one, other, false);
            connectLater(one, other);
        }
    }

    private void disconnect(final int one, final int other, final boolean unnoticed) {
        connected[one][other] = false;
        connected[other][one] = false;
        generation[one][other]++;
        generation[other][one]++;
        if (!unnoticed) {
            tellOfEndLater(one, other);
            tellOfEndLater(other, one);
        }
    }

    private void tellOfEndLater(final int member, final int other) {
        final int ofGeneration = generation[member][other];
        simulation.queue().after(plan.ways.ns(other, member) + random.between(0, NOTICE_NS), () -> {
            if (ofGeneration == generation[member][other]) {
                simulation.node(member).onConnection(other, false);
            }
        });
    }

    private void connectLater(final int one, final int other) {
        final int lower = Math.min(one, other);
        final int higher = Math.max(one, other);
        if (isConnecting[lower][higher]) {
            return;
        }
        isConnecting[lower][higher] = plan.membership.changes();
        final long roundTripNs = plan.ways.ns(one, other) + plan.ways.ns(other, one);
        simulation.queue().after(roundTripNs + random.between(plan.leastDelayNs, RECONNECT_NS), () -> {
            isConnecting[lower][higher] = false;
            connect(one, other);
        });
    }

    private void connect(final int one, final int other) {
        if (connected[one][other]
                || !simulation.node(one).isUp()
                || !simulation.node(other).isUp()) {
            return; // Who starts later tries anew.
        }
        if (!SimAdmission.dials(simulation.node(one), simulation.node(other))
                && !SimAdmission.dials(simulation.node(other), simulation.node(one))) {
            return;
        }
        if (isCut(one, other) || isCut(other, one)) {
            connectLater(one, other);
            return;
        }
        if (!SimAdmission.admits(simulation.node(one), simulation.node(other))
                || isRefused(one, other)
                || isRefused(other, one)) {
            connectLater(one, other);
            return;
        }
        connected[one][other] = true;
        connected[other][one] = true;
        generation[one][other]++;
        generation[other][one]++;
        // An end that has not noticed that the one before is gone learns it now. Greeted is told before anything
        // arrives.
        simulation
                .node(one)
                .onReconnection(
                        other,
                        simulation.node(other).settings(),
                        simulation.node(other).wipes());
        final MemberSettings settings = simulation.node(one).settings();
        final int wipes = simulation.node(one).wipes();
        final long wayNs = plan.ways.ns(one, other);
        if (wayNs == 0) {
            simulation.node(other).onReconnection(one, settings, wipes);
            return;
        }
        final int ofGeneration = generation[other][one];
        simulation.queue().after(wayNs, () -> {
            if (ofGeneration == generation[other][one]) {
                simulation.node(other).onReconnection(one, settings, wipes);
            }
        });
    }

    /** Whether a member is refused for its old program. Sooner or later somebody starts the newer one there. */
    private boolean isRefused(final int member, final int other) {
        if (!simulation.node(other).refuses(simulation.node(member).settings().speaks())) {
            return false;
        }
        simulation.reached(Outcome.OLD_MEMBER_REFUSED);
        if (simulation.isHealed() || random.percent(10)) {
            simulation.node(member).upgrade();
        }
        return true;
    }

    // Cuts.

    /** Cuts some ways for a time, as the plan has it. */
    void cutSomething() {
        if (plan.partialCuts && random.percent(50)) {
            final int one = simulation.anyNode(random);
            final int other = simulation.anyNode(random);
            if (one != other && simulation.happens(Fault.PARTIAL_CUT)) {
                cutWay(one, other, random.waitNs(plan.cutLengthNs));
            }
        } else if (plan.shapes && random.percent(50)) {
            // Of three members a ring reaches all, and a star is a bridge.
            final Shape shape = simulation.members().size() <= 3
                    ? Shape.BRIDGE
                    : Shape.values()[random.below(Shape.values().length)];
            if (simulation.happens(shape.fault())) {
                final long lengthNs = random.waitNs(plan.cutLengthNs);
                separate(shape, (one, other) -> cutWay(one, other, lengthNs));
            }
        } else {
            final int group = 1 + random.below((1 << members) - 2);
            if (simulation.happens(Fault.PARTITION)) {
                cutGroup(group);
            }
        }
    }

    private void separate(final Shape shape, final IntIntConsumer cutter) {
        final List<Integer> ids = simulation.members();
        final int[] places = random.order(ids.size());
        for (int one = 0; one < places.length; one++) {
            for (int other = one + 1; other < places.length; other++) {
                if (!shape.joins(one, other, places.length)) {
                    cutter.accept(ids.get(places[one] - 1), ids.get(places[other] - 1));
                }
            }
        }
    }

    /** Leaves only a shape until {@link #rejoin}. */
    void sever(final Shape shape) {
        separate(shape, (one, other) -> {
            sever(one, other);
            sever(other, one);
        });
    }

    private void cutGroup(final int group) {
        for (int one = 1; one <= members; one++) {
            for (int other = one + 1; other <= members; other++) {
                if ((group >> (one - 1) & 1) != (group >> (other - 1) & 1)) {
                    cutWay(one, other, random.waitNs(plan.cutLengthNs));
                }
            }
        }
    }

    /** Cuts a member off from all others. */
    void isolate(final int member, final long lengthNs) {
        for (int other = 1; other <= members; other++) {
            cutWay(member, other, lengthNs);
        }
    }

    private void cutWay(final int one, final int other, final long lengthNs) {
        if (one == other) {
            return;
        }
        final boolean oneWay = plan.oneWayCuts && random.percent(50) && simulation.happens(Fault.ONE_WAY_CUT);
        cut[one][other] = true;
        cut[other][one] |= !oneWay;
        noticeLater(one, other);
        final int healsBefore = heals;
        simulation.queue().after(lengthNs, () -> {
            // Once it was healed, this cut must not end a later one.
            if (heals == healsBefore) {
                cut[one][other] = false;
                cut[other][one] = false;
            }
        });
    }

    private void noticeLater(final int one, final int other) {
        if (!isHalfOpen()) {
            simulation.queue().after(random.between(0, plan.electionTimeoutNs), () -> {
                if (isCut(one, other) || isCut(other, one)) {
                    breakConnection(one, other);
                }
            });
        }
    }

    /** Whether nobody is told of a connection's end. */
    private boolean isHalfOpen() {
        return random.percent(plan.halfOpenPercent) && simulation.happens(Fault.HALF_OPEN);
    }

    /** Cuts the way from one member to another until {@link #rejoin}. */
    void sever(final int from, final int to) {
        if (from != to) {
            severed[from][to] = true;
            noticeLater(from, to);
        }
    }

    /** Ends what {@link #sever} has begun. */
    void rejoin() {
        for (final boolean[] ways : severed) {
            Arrays.fill(ways, false);
        }
    }

    /** Joins everything that was cut for a time. */
    void heal() {
        heals++;
        for (int one = 1; one <= members; one++) {
            for (int other = 1; other <= members; other++) {
                cut[one][other] = false;
            }
        }
    }
}
