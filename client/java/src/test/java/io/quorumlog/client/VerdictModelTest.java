package io.quorumlog.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.seeds.Seeds;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;

/**
 * Runs the real {@link Applier} of three replicas with two versions on a log in memory. Replicas lag and crash, and a failover loses,
 * delays and repeats their writes.
 */
@NullMarked
final class VerdictModelTest {
    private static final int STEPS = 400;
    private static final StreamId START = new StreamId(0, 1);

    /** Keeps its commands, which are single bytes. Whether one fails depends on the state, and for some also on the version. */
    private static final class Journal implements StateMachine {
        final List<Byte> commands = new ArrayList<>();
        private final int version;

        Journal(final int version) {
            this.version = version;
        }

        @Override
        public byte[] apply(final byte[] command, final Instant time) {
            commands.add(command[0]);
            final int kind = Math.floorMod(commands.hashCode(), 11);
            if (kind == 0 || kind == 3 || kind == version) {
                throw new IllegalArgumentException("planted");
            }
            return new byte[] {(byte) commands.size()};
        }

        @Override
        public void snapshot(final DataOutputStream out) throws IOException {
            for (final byte command : commands) {
                out.write(command);
            }
        }

        @Override
        public void restore(final DataInputStream in) throws IOException {
            for (final byte command : in.readAllBytes()) {
                commands.add(command);
            }
        }

        @Override
        public int version() {
            return version;
        }
    }

    private record Snapshot(StreamId position, ByteArrayOutputStream bytes) {}

    private static final class World {
        final SplittableRandom random;
        final List<MachineMessage> log = new ArrayList<>();
        final List<MachineMessage> inFlight = new ArrayList<>();
        final List<Snapshot> snapshots = new ArrayList<>();

        /** The longest state that any replica has shown. */
        final List<Byte> shown = new ArrayList<>();

        final Set<Byte> failed = new HashSet<>();
        int commands;
        int processes;

        World(final SplittableRandom random) {
            this.random = random;
        }

        StreamId end() {
            return new StreamId(log.size(), 1);
        }

        void deliver(final int index) {
            // A write whose reply is lost is stored, and stays in flight as its repeat.
            log.add(random.nextInt(8) == 0 ? inFlight.get(index) : inFlight.remove(index));
        }

        void onShown(final List<Byte> state) {
            final int common = Math.min(state.size(), shown.size());
            assertEquals(
                    shown.subList(0, common), state.subList(0, common), "two replicas have shown different states");
            shown.addAll(state.subList(common, state.size()));
            assertEquals(shown.size(), Set.copyOf(shown).size(), "a command was applied twice");
            assertFalse(shown.stream().anyMatch(failed::contains), "a failed command has left a trace");
        }
    }

    private static final class Member {
        final World world;
        final int version;
        final String id;
        final Applier<Journal> applier;
        final Map<Long, List<byte[]>> batches = new HashMap<>();
        boolean hasStopped;

        Member(final World world, final int version) {
            this.world = world;
            this.version = version;
            id = "replica-" + world.processes++;
            applier = new Applier<>(id, version, StreamId.NONE);
            applier.open();
        }

        /** Takes one step, as the follower would, and returns whether there was one. */
        boolean follow(final boolean mayLag) throws Exception {
            if (applier.state() == null && !(mayLag && world.random.nextBoolean())) {
                load(mayLag ? world.random.nextInt(world.snapshots.size() + 1) - 1 : world.snapshots.size() - 1);
                return true;
            }
            final boolean applies = applier.canApply() && !(mayLag && world.random.nextInt(4) == 0);
            final StreamId after =
                    applies ? state().position().id() : applier.verdicts().lastRead();
            if (after.equals(StreamId.NONE) || after.equals(world.end())) {
                return false;
            }
            final StreamId next = new StreamId(after.ms() + 1, 1);
            final MachineMessage message = world.log.get((int) after.ms());
            try {
                applier.read(next, message);
                if (applies && applier.canApply()) {
                    applier.apply(next, message);
                }
            } catch (IllegalStateException e) {
                assertTrue(String.valueOf(e.getMessage()).contains("another version has accepted"), e::toString);
                hasStopped = true;
                return false;
            }
            show();
            return true;
        }

        MachineState<Journal> state() {
            return Objects.requireNonNull(applier.state());
        }

        /** A negative index stands for the empty machine. */
        void load(final int index) throws IOException {
            final MachineState<Journal> state = new MachineState<>(new Journal(version), START);
            if (index >= 0) {
                final Snapshot snapshot = world.snapshots.get(index);
                final SnapshotStore.Label label = new SnapshotStore.Label(snapshot.position(), START, 0, 0, false);
                state.restore(new ByteArrayInputStream(snapshot.bytes().toByteArray()), label, 0);
            }
            applier.start(state);
            show();
        }

        void show() {
            final List<Proposals.Outcome> outcomes = applier.show();
            final Applier.View<Journal> view = applier.view();
            assertNull(view.divergence());
            for (final Proposals.Outcome outcome : outcomes) {
                final List<byte[]> batch = Objects.requireNonNull(batches.remove(outcome.number()), "a second outcome");
                outcome.refusals().keySet().forEach(index -> world.failed.add(batch.get(index)[0]));
                assertEquals(
                        batch.size(),
                        outcome.results().size() + outcome.refusals().size());
            }
            if (view.machine() != null) {
                world.onShown(view.machine().commands);
            }
        }

        void propose() {
            final List<byte[]> batch = new ArrayList<>();
            for (int left = 1 + world.random.nextInt(2); left > 0; left--) {
                batch.add(new byte[] {(byte) world.commands++});
            }
            batches.put((long) world.commands, batch);
            world.inFlight.add(new MachineMessage.Commands(
                    id, world.commands, version, applier.view().position(), batch));
        }

        void saveSnapshot() throws IOException {
            final StreamId position = applier.view().position().id();
            if (applier.view().machine() != null
                    && (world.snapshots.isEmpty()
                            || position.isAfter(world.snapshots.getLast().position()))) {
                final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
                state().save(bytes);
                world.snapshots.add(new Snapshot(position, bytes));
            }
        }

        /** An operator refuses a command for which the proposer's own version waits. */
        void callOperator() {
            final Applier.Failure failure = applier.view().failure();
            if (failure != null
                    && applier.verdict().isEmpty()
                    && world.log.get((int) failure.command().batch().ms() - 1).version() == version) {
                world.inFlight.add(new MachineMessage.Refusal(failure.command()));
            }
        }
    }

    @Test
    void replicasShowOneHistoryWithoutFailedCommandsAndOneVersionCanAlwaysContinue() {
        final int[] totals = new int[2];
        Seeds.run(1000, random -> {
            final World world = new World(random);
            run(world);
            heal(world);
            totals[0] += world.shown.size();
            totals[1] += world.failed.size();
        });

        assertTrue(totals[0] > 0 && totals[1] > 0, "the model must have both outcomes");
    }

    private static void run(final World world) throws Exception {
        final SplittableRandom random = world.random;
        final List<Member> members =
                new ArrayList<>(List.of(new Member(world, 1), new Member(world, 1), new Member(world, 2)));
        for (int step = 0; step < STEPS; step++) {
            final int index = random.nextInt(members.size());
            final Member member = members.get(index);
            final int dice = random.nextInt(100);
            if (member.hasStopped || dice < 1) {
                members.set(index, new Member(world, 1 + random.nextInt(2)));
            } else if (dice < 7) {
                member.propose();
            } else if (dice < 8) {
                member.saveSnapshot();
            } else if (dice < 10) {
                member.callOperator();
            } else if (dice < 20) {
                member.applier.verdict().ifPresent(world.inFlight::add);
            } else if (dice < 21 && !world.inFlight.isEmpty()) {
                world.inFlight.remove(random.nextInt(world.inFlight.size()));
            } else if (dice < 35 && !world.inFlight.isEmpty()) {
                world.deliver(random.nextInt(world.inFlight.size()));
            } else {
                member.follow(true);
            }
        }
    }

    /** All processes have died. New ones must get to the log's end, with at most an operator's help. */
    private static void heal(final World world) throws Exception {
        final List<Member> members = new ArrayList<>(List.of(new Member(world, 1), new Member(world, 2)));
        for (int round = 0; round < STEPS; round++) {
            world.log.addAll(world.inFlight);
            world.inFlight.clear();
            for (final Member member : members) {
                boolean hasWork = !member.hasStopped;
                while (hasWork) {
                    hasWork = member.follow(false);
                }
                if (!member.hasStopped && member.applier.view().position().id().equals(world.end())) {
                    return;
                }
                if (!member.hasStopped) {
                    member.applier.verdict().ifPresent(world.inFlight::add);
                }
            }
            if (world.inFlight.isEmpty()) {
                // Each version may wait for a command of the other. No replica can have shown the later one.
                members.stream()
                        .filter(member -> !member.hasStopped)
                        .map(member -> Objects.requireNonNull(
                                        member.applier.view().failure())
                                .command())
                        .max(Comparator.comparingLong(command -> command.batch().ms()))
                        .ifPresent(command -> world.inFlight.add(new MachineMessage.Refusal(command)));
            }
        }
        throw new AssertionError("no version can apply the log " + world.log);
    }
}
