package io.quorumlog.sim;

import java.util.Arrays;
import java.util.List;
import java.util.function.IntPredicate;

/** Lets happen what the plan has switched on, at random times, until everything is healed. */
final class Faults {
    private static final long RESTART_NS = 1_000_000;
    private static final int MOST_EFFECTS_BEFORE_CRASH = 12;
    private static final long YEAR_MS = 365L * 24 * 3_600_000;

    private final Simulation simulation;
    private final FaultPlan plan;
    private final SimRandom random;
    /** By member: whether it stays broken though everything else is healed. */
    private final boolean[] broken;

    Faults(final Simulation simulation, final SimRandom random) {
        this.simulation = simulation;
        plan = simulation.plan();
        this.random = random;
        broken = new boolean[plan.nodes + 1];
    }

    /** Begins. */
    void start() {
        every(plan.cutMeanNs, () -> simulation.network().cutSomething());
        every(plan.crashMeanNs, this::crash);
        every(plan.stopMeanNs, this::stop);
        every(plan.pauseMeanNs, this::pause);
        every(plan.depositionMeanNs, () -> depose(3));
        every(plan.wipeMeanNs, this::wipe);
        every(plan.copyMeanNs, this::copy);
        every(plan.flippedBitMeanNs, this::flipBit);
        every(plan.fullDiskMeanNs, this::fillDisk);
        every(plan.shortDiskMeanNs, this::shortenDisk);
        every(plan.wallJumpMeanNs, this::jump);
        every(plan.clockLieMeanNs, this::lie);
    }

    private void every(final long meanNs, final Runnable fault) {
        if (meanNs > 0) {
            simulation.queue().after(random.waitNs(meanNs), () -> {
                if (!simulation.isHealed()) {
                    fault.run();
                    every(meanNs, fault);
                }
            });
        }
    }

    private SimNode someMember() {
        return simulation.node(simulation.anyNode(random));
    }

    private void crash() {
        final SimNode victim = someMember();
        if (plan.crashesOfAll && random.percent(20)) {
            if (!simulation.happens(Fault.CRASH_OF_ALL)) {
                return;
            }
            for (int member = 1; member <= plan.nodes; member++) {
                simulation.node(member).crash("power fails everywhere");
            }
        } else if (random.percent(plan.crashWithinStepPercent)) {
            victim.crashAfterEffects(random.below(MOST_EFFECTS_BEFORE_CRASH));
        } else if (random.percent(plan.crashWithinFlushPercent)) {
            victim.crashWithinFlush();
        } else if (victim.isUp() && simulation.happens(Fault.CRASH_BETWEEN_STEPS)) {
            victim.crash("between steps");
        }
    }

    private void wipe() {
        final SimNode victim = someMember();
        if (mayLoseDisk(victim) && simulation.happens(Fault.WIPED_DISK)) {
            victim.wipe();
        }
    }

    /** Copies a member's disk, or puts the copy back that was made of it before. */
    private void copy() {
        final SimNode victim = someMember();
        if (!victim.disk().hasCopy()) {
            victim.disk().keepCopy();
        } else if (mayLoseDisk(victim) && !victim.disk().isDamaged() && simulation.happens(Fault.RESTORED_COPY)) {
            victim.restoreCopy();
        }
    }

    /** Room comes again after a while: then a start is all that is needed. */
    private void fillDisk() {
        final SimNode victim = someMember();
        if (!victim.disk().room().isFull() && simulation.happens(Fault.FULL_DISK)) {
            victim.fillDisk();
            simulation
                    .queue()
                    .after(
                            random.waitNs(plan.fullDiskLengthNs),
                            () -> victim.disk().room().make());
        }
    }

    private void shortenDisk() {
        final SimNode victim = someMember();
        if (simulation.happens(Fault.SHORT_DISK)) {
            victim.disk().room().isShort(true);
            simulation
                    .queue()
                    .after(
                            random.waitNs(plan.fullDiskLengthNs),
                            () -> victim.disk().room().isShort(false));
        }
    }

    private void flipBit() {
        final SimNode victim = someMember();
        if (!mayLoseDisk(victim)) {
            return;
        }
        if (random.percent(80)) {
            victim.disk().flipBit();
        } else if (victim.isUp() && isWhole(victim) && simulation.happens(Fault.LOST_FILE)) {
            victim.loseFile();
        }
    }

    /** A log that has lost entries can't tell whether its first ones were trimmed, and must be believed. */
    private boolean isWhole(final SimNode victim) {
        return !victim.disk().isDamaged()
                && !victim.disk().isLossUnderWay()
                && !simulation.invariants().member(victim.id()).isBlank();
    }

    /** Whether those that have lost their disks, or soon may for what is damaged, or are new, stay a minority with a member. */
    private boolean mayLoseDisk(final SimNode victim) {
        final IntPredicate keepsData = member -> member != victim.id()
                && !simulation.invariants().member(member).isBlank()
                && !simulation.node(member).disk().isDamaged();
        return simulation.invariants().memberships().thatMayCount().allMatch(each -> each.hasMajority(keepsData));
    }

    private void stop() {
        final SimNode node = someMember();
        if (node.isUp() && simulation.happens(Fault.STOP)) {
            node.stop();
        }
    }

    private void jump() {
        if (simulation.happens(Fault.WALL_CLOCK_JUMP)) {
            someMember().clock().jump(random.between(-10_000, 10_000));
        }
    }

    private void lie() {
        final SimNode liar = random.percent(50) && simulation.leader() != null ? simulation.leader() : someMember();
        int liars = 1;
        for (int member = 1; member <= plan.nodes; member++) {
            liars += simulation.node(member).clock().isLying() ? 1 : 0;
        }
        if (liars <= (plan.nodes - 1) / 2 && simulation.happens(Fault.CLOCK_LIE)) {
            liar.clock().lie(random.between(1, 70) * YEAR_MS + random.between(0, YEAR_MS));
            simulation
                    .queue()
                    .after(
                            random.waitNs(plan.clockLieLengthNs),
                            () -> liar.clock().lie(0));
        }
    }

    private void pause() {
        final SimNode node = someMember();
        if (node.isUp() && simulation.happens(Fault.PAUSE)) {
            pause(node, random.waitNs(plan.pauseLengthNs));
        }
    }

    private void pause(final SimNode node, final long lengthNs) {
        node.pause();
        simulation.queue().after(lengthNs, () -> {
            if (!broken[node.id()]) {
                node.resume();
            }
        });
    }

    /**
     * Cuts the leader off, or pauses it, for about as long as the others need to elect. When it comes back, with
     * entries that nobody else has, or believing that it leads, the same is done to its successor: whoever is elected
     * then had better have the right log, and whoever reads from the first the right answer.
     */
    private void depose(final int rounds) {
        final SimNode leader = simulation.leader();
        if (leader == null || rounds == 0 || simulation.isHealed() || !simulation.happens(Fault.DEPOSITION)) {
            return;
        }
        final long lengthNs = random.between(plan.electionTimeoutNs, 4 * plan.electionTimeoutNs);
        if (random.percent(50)) {
            simulation.network().isolate(leader.id(), lengthNs);
        } else {
            pause(leader, lengthNs);
        }
        simulation.queue().after(lengthNs, () -> depose(rounds - 1));
    }

    /** A leader has written that the level rises, and nobody has heard of it yet. */
    void onRaise(final int leader) {
        if (!simulation.isHealed() && random.percent(50) && simulation.happens(Fault.UPGRADE_BROKEN_OFF)) {
            final boolean hitsLeader = random.percent(30);
            simulation.queue().after(1, () -> {
                for (int member = 1; member <= plan.nodes; member++) {
                    if ((member == leader) == hitsLeader) {
                        simulation.node(member).crash("its upgrade is broken off");
                    }
                }
            });
        }
    }

    /** A leader has written a membership entry, and nobody has heard of it yet. */
    void onChange(final SimNode leader) {
        if (!disrupts()) {
            return;
        }
        final long lengthNs = random.between(plan.electionTimeoutNs / 4, 3 * plan.electionTimeoutNs);
        switch (random.below(5)) {
            case 0 -> simulation.network().isolate(leader.id(), lengthNs);
            case 1 -> simulation.network().cutSomething();
            case 2 -> leader.crashAfterEffects(random.below(plan.nodes));
            case 3 -> delayFlushes(lengthNs / 2);
            default ->
                simulation.queue().after(random.waitNs(plan.mostDelayNs), () -> {
                    if (!simulation.isHealed()) {
                        wipe();
                    }
                });
        }
    }

    /** A new leader may have a change to finish. Its first entry is slow to commit. */
    void onElected() {
        if (!simulation.invariants().memberships().committed().isFinal() && disrupts()) {
            delayFlushes(plan.electionTimeoutNs / 2);
        }
    }

    /** A blank voter has connected to the leader. Before it is readmitted, there is an election or a change. */
    void onBlankVoter(final SimNode leader) {
        if (!disrupts()) {
            return;
        }
        if (random.percent(50)) {
            pause(leader, 3 * plan.electionTimeoutNs);
        } else {
            delayFlushes(plan.electionTimeoutNs / 4);
            simulation.queue().after(1, simulation.anyOperator(random)::removeAnyMember);
        }
    }

    /** Iterations are a microsecond apart, so without a pause, hardly any request or fault would meet a staged batch. */
    void onSuspendedTransaction(final SimNode leader) {
        if (simulation.isHealed() || !random.percent(30) || !simulation.happens(Fault.DISRUPTED_TRANSACTION)) {
            return;
        }
        switch (random.below(30)) {
            case 0 -> leader.crashAfterEffects(random.below(10));
            case 1, 2 -> pause(leader, 3 * plan.electionTimeoutNs);
            default -> pause(leader, random.between(1, plan.heartbeatNs));
        }
    }

    private boolean disrupts() {
        return plan.membership.changes()
                && !simulation.isHealed()
                && random.percent(plan.membership.disruptedPercent())
                && simulation.happens(Fault.DISRUPTED_CHANGE);
    }

    private void delayFlushes(final long delayNs) {
        simulation.members().forEach(id -> simulation.node(id).disk().delayNextFlush(delayNs));
    }

    /** A member is down: it comes back after a while; at once if it was asked to stop before everything was healed. */
    void onDown(final int member) {
        simulation.queue().after(simulation.isHealed() ? RESTART_NS : random.waitNs(plan.downNs), () -> {
            if (!broken[member]) {
                simulation.node(member).start();
            }
        });
    }

    // What stays when everything else is healed.

    /** Removed members that are down return only with {@link #mend}, when there is a leader that they must not depose. */
    void keepRemovedMembersAway() {
        for (final int id : simulation.invariants().memberships().committed().removed()) {
            broken[id] = !simulation.node(id).isUp();
        }
    }

    /** Breaks what the plan says stays broken. */
    void breakMinority() {
        final List<Integer> members = simulation.members();
        final int size = members.size();
        if (size < 3 || size > MembershipPlan.MAX_SIZE) {
            return; // No member may fail, or a ring would leave no majority.
        }
        final SimNode leader = simulation.leader();
        final int first = leader != null && plan.leaderStaysBroken && members.contains(leader.id())
                ? members.indexOf(leader.id())
                : random.below(size);
        if (plan.remainder == FaultPlan.Remainder.PAIR_CUT) {
            final int other = members.get((first + 1) % size);
            simulation.network().sever(members.get(first), other);
            simulation.network().sever(other, members.get(first));
        } else if (plan.remainder == FaultPlan.Remainder.BRIDGE) {
            simulation.network().sever(Shape.BRIDGE);
        } else if (plan.remainder == FaultPlan.Remainder.RING) {
            simulation.network().sever(Shape.RING);
        } else if (plan.remainder != FaultPlan.Remainder.NOTHING) {
            final int count = 1 + random.below((size - 1) / 2);
            for (int i = 0; i < count; i++) {
                breakMember(members.get((first + i) % size));
            }
        }
    }

    /** Ends a member's process until {@link #mend}. */
    void takeAway(final int member) {
        broken[member] = true;
        simulation.node(member).crash("for good");
    }

    private void breakMember(final int member) {
        broken[member] = true;
        switch (plan.remainder) {
            case MINORITY_DOWN -> simulation.node(member).crash("for long");
            case MINORITY_PAUSED -> simulation.node(member).pause();
            default -> {
                for (int other = 1; other <= plan.nodes; other++) {
                    if (plan.remainder != FaultPlan.Remainder.MINORITY_MUTE) {
                        simulation.network().sever(other, member);
                    }
                    if (plan.remainder != FaultPlan.Remainder.MINORITY_DEAF) {
                        simulation.network().sever(member, other);
                    }
                }
            }
        }
    }

    /** Whether something stays broken. */
    boolean isAnyBroken() {
        return simulation.members().stream().anyMatch(this::isBroken);
    }

    /** Whether a member stays broken. */
    boolean isBroken(final int member) {
        return broken[member];
    }

    /** Mends all of it. */
    void mend() {
        Arrays.fill(broken, false);
        simulation.network().rejoin();
    }
}
