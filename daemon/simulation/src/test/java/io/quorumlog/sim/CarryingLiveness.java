package io.quorumlog.sim;

import io.quorumlog.codec.resp.Reply;
import io.quorumlog.sim.invariant.BrokenInvariant;
import io.quorumlog.sim.invariant.CommittedLog;
import io.quorumlog.sim.invariant.PlainRead;
import io.quorumlog.sim.invariant.RunsHoldTheirEntries;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;

/** In a healed cluster, plain entries do not stop an erasure, and a member that was wiped afterward gets them back. */
@NullMarked
final class CarryingLiveness {
    /** Of one run. A second step may follow if the members' files end at different indexes. */
    private static final int MOST_COPIES = 4;

    private static final int BLOCK_MS = 3_000;

    /** A backup that was broken off keeps its files this long. */
    private static final long BACKUP_PIN_NS = 10_000_000_000L;

    private final Simulation simulation;
    private final RunsHoldTheirEntries runs;
    private final List<SimNode> members;
    private final List<SimCaller> callers;
    private final long lastIndex;
    private long trimIndex;

    CarryingLiveness(final Simulation simulation) {
        this.simulation = simulation;
        runs = simulation.invariants().runs();
        members = simulation.members().stream().map(simulation::node).toList();
        callers = Stream.generate(simulation::newCaller).limit(members.size()).toList();
        lastIndex = simulation.invariants().committed().lastIndex();
    }

    void check(final SimRandom random) {
        simulation.await("the runs of deleted entries stay", () -> !runs.hasDeadRun());
        // A finite disk may lack the room for the copies, and the settings that trim by size allow few.
        final FaultPlan plan = simulation.plan();
        final boolean mayCarryAll = !plan.disks.isFinite() && plan.retainBytes == 0 && plan.retainFreeBytes == 0;
        if (mayCarryAll) {
            erase();
        }
        if (members.size() > 2 && !plan.disks.isFinite() && random.percent(70)) {
            final SimNode follower = members.get((members.indexOf(simulation.leader()) + 1) % members.size());
            simulation.stalls().onFault();
            follower.wipe();
            follower.start();
            readWhileCatchingUp(follower);
            simulation.comeToBeWhole();
        }
        simulation.comeToRest();
        PlainLiveness.check(simulation);
    }

    /** The read is tried after each frame, so it also meets a log that has a table but not yet the runs. */
    private void readWhileCatchingUp(final SimNode member) {
        final CommittedLog committed = simulation.invariants().committed();
        final PlainRead.Start start =
                new PlainRead.Start(committed.plainTrimmedBefore(committed.lastIndex()), false, false);
        final PlainRead read = new PlainRead(start, simulation.invariants().member(member.id()));
        final String words = "READ " + start + " COUNT 1 BLOCK " + BLOCK_MS + " STALE";
        final SimCaller caller = simulation.newCaller();
        if (!caller.connectTo(member.id())) {
            return;
        }
        caller.send(words, RequestWording.words(words, null), reply -> {
            if (reply instanceof Reply.Array page) {
                simulation.invariants().plainEntries().onPage(read, page.values(), 1, 0);
            } else if (reply instanceof Reply.Failure failure && failure.code().equals("TRIMMED")) {
                simulation.invariants().plainEntries().onTrimmed(read, failure);
            }
        });
    }

    /** Repeats the commands of the CLI. Each step takes bounded time, but their number depends on the log. */
    private void erase() {
        if (simulation.has(Feature.BACKUPS)) {
            simulation.pass(BACKUP_PIN_NS);
        }
        final long pieces = simulation.leader().log().bytes()
                / simulation.writerPlan().limits().runBytes();
        final long mostRuns = runs.count() + MOST_COPIES * (pieces + lastIndex);
        while (!isErased()) {
            final long before = progress();
            simulation.await("an erasure up to " + lastIndex + " stops", () -> {
                for (int i = 0; i < members.size(); i++) {
                    ask(members.get(i), callers.get(i));
                }
                return isErased() || progress() > before;
            });
            if (runs.count() > mostRuns) {
                throw new BrokenInvariant("Liveness", "an erasure copies its runs without end");
            }
        }
        callers.forEach(SimCaller::hangUp);
    }

    private boolean isErased() {
        return members.stream().allMatch(member -> member.log().baseIndex() >= lastIndex);
    }

    private long progress() {
        return runs.count()
                + members.stream()
                        .mapToLong(member ->
                                member.log().baseIndex() + member.log().releasedBefore())
                        .sum();
    }

    private void ask(final SimNode member, final SimCaller caller) {
        if (!(caller.checkConnection() || caller.connectTo(member.id())) || !caller.isIdle()) {
            return;
        }
        final String close = "ERASE CLOSE " + lastIndex;
        if (member.log().baseIndex() < lastIndex) {
            caller.send(
                    close, RequestWording.words(close, null), reply -> trimIndex = Math.max(trimIndex, number(reply)));
        }
        final String trim = "ERASE TRIM " + trimIndex;
        if (member == simulation.leader() && trimIndex > 0) {
            caller.send(trim, RequestWording.words(trim, null), CarryingLiveness::number);
        }
    }

    private static long number(final Reply reply) {
        if (reply instanceof Reply.Number number) {
            return number.value();
        }
        throw new BrokenInvariant("Liveness", "an erasure is told " + reply);
    }
}
