package io.quorumlog.sim;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.raft.RoleKind;
import io.quorumlog.sim.invariant.BrokenInvariant;
import io.quorumlog.sim.invariant.ObservedMembership;
import io.quorumlog.warmup.FakeAddresses;
import java.util.List;
import java.util.stream.IntStream;

/** Sends ADD, REMOVE and REPLACE, to grow or shrink the cluster to a random size. Several operators work at once. */
final class SimOperator {
    private static final FakeAddresses ADDRESSES = new FakeAddresses();

    /** ADD has no {@code removed}, and REMOVE no {@code added}; they are 0 then. */
    private record Change(int removed, int added, String peerAddress) {
        @Override
        public String toString() {
            if (added == 0) {
                return "REMOVE " + removed;
            }
            return (removed == 0 ? "ADD " : "REPLACE " + removed + " ") + added + " " + peerAddress + " "
                    + ADDRESSES.clientAddress(added);
        }
    }

    private final Simulation simulation;
    private final FaultPlan plan;
    private final SimRandom random;
    private final SimCaller caller;

    private int wantedSize;
    /** The last change, while its result is unknown; otherwise null. */
    private Change open;

    SimOperator(final Simulation simulation, final int id, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        plan = simulation.plan();
        caller = new SimCaller(simulation, id, random);
        wantedSize = 1 + random.below(MembershipPlan.MAX_SIZE);
    }

    /** Takes a step, and schedules the next one. */
    void step() {
        if (simulation.isHealed()) {
            return;
        }
        simulation
                .queue()
                .after(random.waitNs(plan.electionTimeoutNs / plan.membership.requestsPerTimeout()), this::step);
        caller.checkConnection();
        if (!caller.isIdle() || simulation.leader() == null) {
            return;
        }
        final Change change = open != null && random.percent(70) ? open : next();
        if (change != null && simulation.happens(Fault.MEMBERSHIP_CHANGE)) {
            send(change, random.percent(90) ? anyLeader() : caller.anyMember());
            prepareMachines(change);
        }
    }

    /** Abandons its current request for a REMOVE. */
    void removeAnyMember() {
        if (!simulation.isHealed() && simulation.leader() != null) {
            send(new Change(anyOf(simulation.members()), 0, null), anyLeader());
        }
    }

    boolean isAnswered() {
        return caller.isIdle();
    }

    /** Corrects a wrong address once the faults are over. Returns whether there is none left. */
    boolean correctAddress() {
        final int id = plan.membership.misaddressed();
        final String address = committed().peerAddresses().get(id);
        if (address == null || address.equals(ADDRESSES.peerAddress(id))) {
            return true;
        }
        if (caller.isIdle() && simulation.leader() != null) {
            send(
                    new Change(0, id, ADDRESSES.peerAddress(id)),
                    simulation.leader().id());
        }
        return false;
    }

    private ObservedMembership committed() {
        return simulation.invariants().memberships().committed();
    }

    private Change next() {
        final List<Integer> members = simulation.members();
        if (random.percent(10)) {
            return careless();
        }
        if (members.size() > wantedSize) {
            return new Change(victim(members), 0, null);
        }
        final List<Integer> spares = allIds().filter(id -> !members.contains(id))
                .filter(id -> !committed().removed().contains(id))
                .boxed()
                .toList();
        final boolean grows = members.size() < wantedSize;
        if (spares.isEmpty() || !grows && random.percent(70)) {
            wantedSize = random.percent(20) ? 1 + random.below(MembershipPlan.MAX_SIZE) : wantedSize;
            return null;
        }
        final int spare = anyOf(spares);
        final boolean isWrong = spare == plan.membership.misaddressed() && simulation.happens(Fault.WRONG_ADDRESS);
        return new Change(
                grows ? 0 : victim(members), spare, isWrong ? "nowhere:" + spare : ADDRESSES.peerAddress(spare));
    }

    /** Any IDs, and perhaps an address that is in use: most of these are refused, or change nothing. */
    private Change careless() {
        final int one = 1 + random.below(plan.nodes);
        final int other = 1 + random.below(plan.nodes);
        final String address = random.percent(70) ? ADDRESSES.peerAddress(one) : ADDRESSES.clientAddress(one);
        return random.percent(30) ? new Change(one, 0, null) : new Change(random.percent(50) ? 0 : other, one, address);
    }

    private int victim(final List<Integer> members) {
        return random.percent(30) ? simulation.leader().id() : anyOf(members);
    }

    /** Any node that believes that it leads, so perhaps a stale leader. */
    private int anyLeader() {
        return anyOf(allIds().filter(id -> simulation.node(id).isUp())
                .filter(id -> simulation.node(id).role() == RoleKind.LEADER)
                .boxed()
                .toList());
    }

    private IntStream allIds() {
        return IntStream.rangeClosed(1, plan.nodes);
    }

    private int anyOf(final List<Integer> ids) {
        return ids.get(random.below(ids.size()));
    }

    /** A new node starts before or after its ADD, and an old one may be gone long before it is removed. */
    private void prepareMachines(final Change change) {
        if (change.added() != 0) {
            final long delayNs = random.percent(60) ? 0 : random.waitNs(2 * plan.electionTimeoutNs);
            simulation.queue().after(delayNs, simulation.node(change.added())::commission);
        }
        final boolean mayFail = committed().voters().size() > 2
                && simulation.members().stream()
                        .allMatch(id -> simulation.node(id).isUp());
        if (change.removed() != 0 && mayFail && random.percent(15) && simulation.happens(Fault.LONG_ABSENCE)) {
            simulation.node(change.removed()).goAway();
        }
    }

    private void send(final Change change, final int node) {
        caller.hangUp();
        open = change;
        if (caller.connectTo(node)) {
            caller.send(change, RequestWording.words(change.toString(), null), reply -> onReply(change, reply));
        }
    }

    private void onReply(final Change change, final Reply reply) {
        if (reply instanceof Reply.Number index) {
            open = null;
            check(change, index.value());
        } else if (reply instanceof Reply.Failure failure && failure.code().equals("ERR")) {
            open = null;
            simulation.reached(Outcome.CHANGE_REFUSED);
        } else if (!(reply instanceof Reply.Failure failure && caller.redirect(failure))) {
            throw new AssertionError(change + " is answered by " + reply);
        }
    }

    /** The reply names a committed membership in which the change has been made. */
    private void check(final Change change, final long index) {
        final ObservedMembership result = simulation.invariants().memberships().committedAt(index);
        final boolean isAdded = change.added() == 0
                || (index == 0
                        ? result.voters().contains(change.added())
                        : change.peerAddress().equals(result.peerAddresses().get(change.added())));
        final boolean isRemoved = change.removed() == 0
                || result.removed().contains(change.removed())
                || result.replacements().getOrDefault(change.added(), 0) == change.removed();
        if (result.index() != index || !isAdded || !isRemoved) {
            throw new BrokenInvariant("ToldTruth", change + " is answered " + index + ", which has " + result);
        }
    }
}
