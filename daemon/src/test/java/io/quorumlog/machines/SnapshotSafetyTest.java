package io.quorumlog.machines;

import static io.quorumlog.Waiting.PATIENCE;
import static io.quorumlog.Waiting.untilTrue;
import static io.quorumlog.machines.Counter.add;
import static io.quorumlog.machines.Counter.sumOf;
import static io.quorumlog.machines.InProcessFixture.awaitHealth;
import static io.quorumlog.machines.InProcessFixture.awaitProblem;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.Replica;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.libraries.Wire;
import io.quorumlog.node.InProcessNode;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The log is trimmed only behind a snapshot that is known to be right, and a replica that may be wrong does not answer. */
@NullMarked
final class SnapshotSafetyTest {
    @RegisterExtension
    static final InProcessNode NODE = new InProcessNode();

    @RegisterExtension
    final InProcessFixture machines = new InProcessFixture(NODE);

    /** A faulty release, which adds an amount of 10 twice. */
    private static class Doubling extends Counter {
        @Override
        public byte[] apply(final byte[] command, final Instant time) throws Exception {
            return super.apply(sumOf(command) == 10 ? add(20) : command, time);
        }
    }

    /** Leaves its sum out of the snapshot. */
    private static final class Forgetful extends Counter {
        @Override
        public void snapshot(final DataOutputStream out) throws IOException {
            out.writeLong(0);
        }
    }

    private Replica<Counter> started() {
        final Replica<Counter> replica = machines.open();
        replica.propose(add(100));
        machines.awaitFirstSnapshot();
        return replica;
    }

    /** Closing waits for any snapshot that a replica has offered. */
    private void assertNoSnapshotFrom(final List<Replica<Counter>> replicas, final Runnable awaitTwoReads) {
        final List<String> before = machines.ids(machines.snapshots);
        machines.makeSnapshotDue();
        awaitTwoReads.run();
        replicas.forEach(Replica::close);
        assertEquals(before, machines.ids(machines.snapshots));
    }

    @Test
    void fieldThatTheSnapshotLeavesOutKeepsTheLogFromWhichAReplayRecoversIt() throws IOException {
        final Replica<Counter> forgetful = machines.open(Forgetful::new);
        final String start = machines.ids(machines.log).getFirst();
        forgetful.propose(add(100));
        machines.awaitFirstSnapshot();
        forgetful.propose(add(1));

        machines.makeSnapshotDue();

        awaitProblem(forgetful, "Look for a field that snapshot leaves out");
        assertEquals(101, forgetful.read(Counter::sum));
        assertEquals(1, machines.length(machines.snapshots));
        assertEquals(start, machines.ids(machines.log).getFirst());
        forgetful.close();
        final Replica<Counter> fromTheSnapshot = machines.open();
        assertThrows(UnavailableException.class, () -> fromTheSnapshot.readLocal(Counter::sum));

        final Replica<Counter> replayed =
                machines.own(Replica.replay(machines.client(machines.wire(), PATIENCE), machines.name, Counter::new));
        assertEquals(101, replayed.read(Counter::sum));
        replayed.snapshot();
        awaitHealth(fromTheSnapshot);
        assertEquals(101, fromTheSnapshot.read(Counter::sum));
    }

    @Test
    void stateThatAQueryHasChangedIsNotSaved() {
        final Replica<Counter> replica = started();

        assertEquals(0, replica.<Long>read(counter -> counter.sum = 0));
        machines.snapshot();

        assertEquals(100, machines.open().read(Counter::sum));
    }

    @Test
    void readsAndProposalsContinueWhileASnapshotIsWritten() {
        final Wire.Gate writing = new Wire.Gate();
        final Replica<Counter> replica = machines.open(() -> new Counter() {
            @Override
            public void snapshot(final DataOutputStream out) throws IOException {
                try {
                    writing.pass("");
                } catch (InterruptedException e) {
                    throw new InterruptedIOException();
                }
                super.snapshot(out);
            }
        });
        replica.propose(add(1));
        writing.awaitReached();

        assertEquals(11, sumOf(replica.propose(add(10))));
        assertEquals(11, replica.read(Counter::sum));
        assertEquals(0, machines.length(machines.snapshots));

        writing.open();
        machines.awaitFirstSnapshot();
        assertEquals(11, machines.open().read(Counter::sum));
    }

    @Test
    void olderVersionSavesNoSnapshotUntilItIsToldTo() throws IOException {
        started().close();
        try (Replica<Counter> next = machines.open(() -> new Counter() {
            @Override
            public int version() {
                return 1;
            }
        })) {
            next.propose(add(1));
            // From here on, only the snapshot has the version.
            machines.snapshot();
        }
        final Wire wire = machines.wire();
        final Replica<Counter> old = machines.open(machines.client(wire, PATIENCE), Counter::new);

        assertNoSnapshotFrom(List.of(old), () -> wire.awaitMore("XREAD", 2));

        final Replica<Counter> rolledBack = machines.openWithShortReads(Counter::new);
        rolledBack.snapshot();
        machines.snapshot();
        assertEquals(101, rolledBack.read(Counter::sum));
    }

    @Test
    void replicaThatDisagreesWithTheLogStopsAnsweringAndNobodyTrims() throws IOException {
        started().close();
        final Wire wire = machines.wire();
        final Replica<Counter> right = machines.open(machines.client(wire, PATIENCE), Counter::new);
        final Replica<Counter> wrong = machines.open(Doubling::new);

        right.propose(add(10));
        right.propose(add(0));

        awaitProblem(wrong, "has diverged, so it does not answer");
        awaitProblem(right, "another replica");
        assertThrows(UnavailableException.class, () -> wrong.read(Counter::sum));
        assertThrows(UnavailableException.class, () -> wrong.readLocal(Counter::sum));
        assertThrows(UnavailableException.class, () -> wrong.propose(add(1)));
        assertEquals(110, right.read(Counter::sum));
        assertNoSnapshotFrom(List.of(right, wrong), () -> wire.awaitMore("XREAD", 2));
        assertEquals(110, machines.open().read(Counter::sum));
    }

    @Test
    void rightReplicaThatDisagreesKeepsApplyingAndItsSnapshotMakesAllEqual() throws IOException {
        started().close();
        final Replica<Counter> wrong = machines.open(Doubling::new);
        assertEquals(120, sumOf(wrong.propose(add(10))));
        wrong.propose(add(1));
        final Replica<Counter> right = machines.openWithShortReads(Counter::new);
        awaitProblem(right, "has diverged, so it does not answer");
        wrong.propose(add(2));

        right.snapshot();

        assertEquals(113, right.read(Counter::sum));
        assertEquals(114, sumOf(wrong.propose(add(1))));
        assertFalse(right.hasDiverged() || wrong.hasDiverged());
        machines.snapshot();
        final Replica<Counter> restarted = machines.open();
        assertEquals(114, restarted.read(Counter::sum));
        assertFalse(restarted.hasDiverged());
    }

    @Test
    void snapshotThatWasPublishedBeforeTheDissentIsNotTrusted() throws IOException {
        started().close();
        final Wire wire = machines.wire();
        final Replica<Counter> lagging = machines.open(machines.client(wire, PATIENCE), Counter::new);
        final Wire.Gate reads = InProcessFixture.holdBack(wire, "XREAD");
        reads.awaitReached();
        final Replica<Counter> wrong = machines.open(Doubling::new);
        wrong.propose(add(10));
        machines.snapshot();
        reads.open();
        awaitProblem(wrong, "another replica");
        wrong.close();
        lagging.close();

        final Replica<Counter> rolledBack = machines.openWithShortReads(Counter::new);

        assertThrows(UnavailableException.class, () -> rolledBack.read(Counter::sum));
        rolledBack.snapshot();
        assertEquals(110, rolledBack.read(Counter::sum));
    }

    @Test
    void digestThatWasInFlightDoesNotSilenceTheReplicasThatAgreeWithTheFirst() throws IOException {
        final Replica<Counter> right = started();
        final Wire wire = machines.wire();
        final Replica<Counter> wrong = machines.open(machines.client(wire, PATIENCE), Doubling::new);
        right.propose(add(10));
        assertEquals(120, wrong.read(Counter::sum));
        final Wire.Gate sending = InProcessFixture.holdBack(wire, "EXEC");
        final CompletableFuture<byte @Nullable []> late = wrong.proposeAsync(add(1));
        sending.awaitReached();

        right.propose(add(2));
        sending.open();

        untilTrue("the late command", () -> right.read(Counter::sum) == 113);
        assertTrue(String.valueOf(InProcessFixture.failureOf(late).getMessage()).contains("diverged"));
        assertEquals(114, sumOf(right.propose(add(1))));
    }

    @Test
    void releaseThatChangesResultsOnPurposeTakesOverWithASnapshot() throws IOException {
        try (Replica<Counter> old = started()) {
            old.propose(add(10));
            old.propose(add(1));
        }
        final Replica<Counter> next = machines.openWithShortReads(() -> new Doubling() {
            @Override
            public int version() {
                return 1;
            }
        });

        next.snapshot();

        assertEquals(141, sumOf(next.propose(add(10))));
        awaitHealth(next);
    }

    @Test
    void explicitSnapshotsNeitherTrimNorPileUp() throws IOException {
        started().close();
        final Replica<Counter> replica = machines.openWithShortReads(Counter::new);
        final String start = machines.ids(machines.log).getFirst();

        for (int i = 0; i < 3; i++) {
            replica.snapshot();
        }

        assertEquals(3, machines.length(machines.snapshots));
        assertEquals(start, machines.ids(machines.log).getFirst());
    }

    @Test
    void anotherApplicationCannotOpenTheMachineUnlessItAsksForAReplay() {
        started().close();
        final class Other extends Counter {
            @Override
            public void restore(final DataInputStream in) throws IOException {
                throw new IOException("not my format");
            }
        }
        final long length = machines.length(machines.log);

        final IllegalStateException refusal =
                assertThrows(IllegalStateException.class, () -> machines.open(Other::new));

        assertTrue(String.valueOf(refusal.getMessage()).contains("Replica.replay"), refusal.getMessage());
        assertEquals(length, machines.length(machines.log));
        assertEquals(
                100,
                machines.own(Replica.replay(NODE.client(), machines.name, Other::new))
                        .read(Counter::sum));
    }

    @Test
    @Tag("slow")
    void failingSnapshotIsUnhealthyUntilARetrySucceeds() {
        final AtomicBoolean isReadOnly = new AtomicBoolean(true);
        final Replica<Counter> replica = machines.open(() -> new Counter() {
            @Override
            public void snapshot(final DataOutputStream out) throws IOException {
                if (isReadOnly.get()) {
                    throw new IOException("Read-only file system");
                }
                super.snapshot(out);
            }
        });
        replica.propose(add(1));

        awaitProblem(replica, "Read-only file system");
        assertThrows(IllegalStateException.class, replica::snapshot);
        isReadOnly.set(false);

        awaitHealth(replica);
        assertEquals(1, machines.length(machines.snapshots));
    }

    @Test
    void allStreamsOfANewMachineAreProtected() {
        started();
        final String chunks = "machine:" + machines.name + ":snapshot:"
                + machines.ids(machines.snapshots).getFirst();

        for (final String stream : List.of(machines.log, machines.snapshots, chunks)) {
            assertTrue(NODE.client().command("DEL", stream).toString().contains("is protected"), stream);
        }
    }
}
