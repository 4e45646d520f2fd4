package io.quorumlog.sim;

import io.quorumlog.raft.Membership;
import io.quorumlog.sim.invariant.BrokenInvariant;
import io.quorumlog.warmup.FakeAddresses;
import java.util.List;

/** Scripted mistakes in a healthy cluster with two spares. The seed chooses the mistake, the timing and the sizes. */
final class OperatorMistakes {

    static final MembershipPlan NODES = new MembershipPlan(5, List.of(1, 2, 3), 1, 0, 0);

    private static final int SPARE = 4;
    private static final int OTHER_SPARE = 5;
    private static final int LOG_FILES = 4;
    private static final int WAIT_TIMEOUTS = 10;

    private final Simulation simulation;
    private final SimClient client;
    private final SimCaller operator;

    OperatorMistakes(final Simulation simulation, final SimClient client, final SimCaller operator) {
        this.simulation = simulation;
        this.client = client;
        this.operator = operator;
    }

    void run(final SimRandom random) {
        simulation.await(
                "the founders do not bootstrap",
                () -> simulation.leader() != null && NODES.founders().stream().allMatch(this::votes));
        final SimNode leader = simulation.leader();
        while (leader.log().newestFile() < LOG_FILES) {
            client.appendTo(leader.id());
            simulation.await("an append is not answered", client::isAnswered);
        }
        final SimNode follower = simulation.node(leader.id() % NODES.founders().size() + 1);
        switch (random.below(4)) {
            case 0 -> addLearnerWithSmallDisk(leader);
            case 1 -> wipeOntoSmallDisk(follower);
            case 2 -> wipeFollowersWithoutLeader(leader);
            default -> startSparesWithoutJoin(follower);
        }
    }

    private void addLearnerWithSmallDisk(final SimNode leader) {
        final SimNode learner = simulation.node(SPARE);
        learner.disk().room().isShort(true);
        learner.commission();
        final FakeAddresses addresses = new FakeAddresses();
        final String add = "ADD " + SPARE + " " + addresses.peerAddress(SPARE) + " " + addresses.clientAddress(SPARE);
        operator.connectTo(leader.id());
        operator.send(add, RequestWording.words(add, null), reply -> {});
        passTimeouts();
        learner.disk().room().isShort(false);
        checkNothingIsTrimmedFor(SPARE);
    }

    /** A member that votes again may ask for space, so the shortage ends with the blank state. */
    private void wipeOntoSmallDisk(final SimNode member) {
        member.wipe();
        member.disk().room().isShortWhile(() -> !votes(member.id()));
        checkNothingIsTrimmedFor(member.id());
    }

    /** These seeds have no other cause for a trim. */
    private void checkNothingIsTrimmedFor(final int id) {
        simulation.await("node " + id + " does not become a voter", () -> votes(id));
        final long first = simulation.leader().log().nextFirstIndex();
        if (first > 1) {
            throw new BrokenInvariant(
                    "OnlyVotersCauseTrims", "entries before " + first + " are trimmed for the disk of node " + id);
        }
    }

    /** The leader has the only log, and is down. The others are a majority, but must wait for it. */
    private void wipeFollowersWithoutLeader(final SimNode leader) {
        final List<SimNode> followers = NODES.founders().stream()
                .filter(id -> id != leader.id())
                .map(simulation::node)
                .toList();
        simulation.faults().takeAway(leader.id());
        followers.forEach(SimNode::wipeWithoutJoin);
        passTimeouts();
    }

    /** The spares list each other and one member, so they are a majority of their own. That member refuses them, and then stops. */
    private void startSparesWithoutJoin(final SimNode member) {
        for (final int spare : List.of(SPARE, OTHER_SPARE)) {
            simulation.node(spare).startWithoutJoin(Membership.of(member.id(), SPARE, OTHER_SPARE));
        }
        passTimeouts();
        simulation.faults().takeAway(member.id());
        passTimeouts();
    }

    private void passTimeouts() {
        simulation.pass(WAIT_TIMEOUTS * simulation.plan().electionTimeoutNs);
    }

    private boolean votes(final int id) {
        return simulation.invariants().memberships().committed().voters().contains(id)
                && !simulation.invariants().member(id).isBlank();
    }
}
