package io.quorumlog.machines;

import static io.quorumlog.Waiting.PATIENCE;
import static io.quorumlog.Waiting.untilTrue;
import static io.quorumlog.machines.Counter.add;
import static io.quorumlog.machines.Counter.sumOf;
import static io.quorumlog.machines.InProcessFixture.awaitHealth;
import static io.quorumlog.machines.InProcessFixture.awaitProblem;
import static io.quorumlog.machines.InProcessFixture.failureOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.CommandFailedException;
import io.quorumlog.client.Replica;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.libraries.Wire;
import io.quorumlog.node.InProcessNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.LongStream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Commands for which apply throws, also beside another version that can apply them. */
@NullMarked
final class FailedCommandTest {
    @RegisterExtension
    static final InProcessNode NODE = new InProcessNode();

    @RegisterExtension
    final InProcessFixture machines = new InProcessFixture(NODE);

    private final String refusal = "XADD " + machines.log + " * quorumlog-machine 2 kind refusal";
    private final String acceptance = "XADD " + machines.log + " * quorumlog-machine 2 kind acceptance";

    /** Throws for a negative amount, after it has added it. */
    private static final class Strict extends Counter {
        @Override
        public byte[] apply(final byte[] command, final Instant time) throws Exception {
            final byte[] result = super.apply(command, time);
            if (sumOf(command) < 0) {
                throw new IOException("negative");
            }
            return result;
        }
    }

    /** The next release, which takes any amount. */
    private static final class Lenient extends Counter {
        @Override
        public int version() {
            return 1;
        }
    }

    @Test
    void badCommandsFailAloneAndLeaveNoTrace() {
        final Replica<Counter> proposer = machines.open(Strict::new);
        final Replica<Counter> other = machines.open(Strict::new);

        final List<CompletableFuture<byte @Nullable []>> results = LongStream.of(1, 10, -1000, 100, -2000, 1000)
                .mapToObj(amount -> proposer.proposeAsync(add(amount)))
                .toList();

        for (final int bad : List.of(2, 4)) {
            final Throwable failure = assertInstanceOf(CommandFailedException.class, failureOf(results.get(bad)));
            assertInstanceOf(IOException.class, failure.getCause());
        }
        assertEquals(111, sumOf(results.get(3).join()));
        assertEquals(1111, sumOf(results.get(5).join()));
        assertThrows(CommandFailedException.class, () -> other.propose(add(-1)));
        machines.awaitFirstSnapshot();
        machines.snapshot();
        assertEquals(1111, other.read(Counter::sum));
        assertEquals(1111, proposer.read(Counter::sum));
        assertEquals(List.of(), machines.errors());
    }

    @Test
    void laterReleasesSkipAllRefusedCommandsWithOneRebuild() {
        final Replica<Counter> first = machines.open(Strict::new);
        first.propose(add(1));
        machines.awaitFirstSnapshot();
        // They take more than one read of the log.
        for (int i = 0; i < 20; i++) {
            assertThrows(CommandFailedException.class, () -> first.propose(add(-1000)));
        }
        final AtomicInteger instances = new AtomicInteger();

        final Replica<Counter> withoutNewVersion = machines.open(() -> {
            instances.incrementAndGet();
            return new Counter();
        });

        // Two instances serve the check of the factory.
        assertEquals(4, instances.get());
        assertEquals(1, withoutNewVersion.read(Counter::sum));
        assertEquals(1, machines.open(Lenient::new).read(Counter::sum));
        assertEquals(1, machines.open(Strict::new).read(Counter::sum));
        assertFalse(withoutNewVersion.hasDiverged());
    }

    @Test
    void refusalWhoseReplyIsLostStillCounts() throws IOException {
        final Wire wire = machines.wire();
        final Replica<Counter> replica = machines.open(machines.client(wire, PATIENCE), Strict::new);
        wire.once(refusal, node -> {
            wire.once("EXEC", Wire.LOSE_REPLY);
            return node.call();
        });

        assertThrows(CommandFailedException.class, () -> replica.propose(add(-1)));

        assertEquals(1, sumOf(replica.propose(add(1))));
    }

    @Test
    @Tag("slow")
    void anotherVersionShowsNothingBeforeTheVerdictAndUndoesARefusedCommand() throws IOException {
        final Replica<Counter> old = machines.open(Strict::new);
        final Wire wire = machines.wire();
        final Replica<Counter> next = machines.open(machines.client(wire, PATIENCE), Lenient::new);
        final Wire.Gate accepting = InProcessFixture.holdBack(wire, acceptance);

        assertThrows(CommandFailedException.class, () -> old.propose(add(-1)));
        old.propose(add(10));
        accepting.awaitReached();
        final CompletableFuture<Optional<Long>> seen =
                CompletableFuture.supplyAsync(() -> next.await(counter -> counter.sum != 0, Counter::sum, PATIENCE));
        awaitProblem(next, "waits for an acceptance");
        assertFalse(seen.isDone());
        accepting.open();

        assertEquals(Optional.of(10L), seen.join());
        assertEquals(11, sumOf(next.propose(add(1))));
        assertEquals(11, old.read(Counter::sum));
        assertEquals(List.of(), machines.errors());
    }

    @Test
    void acceptanceThatComesFirstStopsTheVersionThatHasThrown() throws IOException {
        final Wire wire = machines.wire();
        final Replica<Counter> old = machines.open(machines.client(wire, PATIENCE), Strict::new);
        final Replica<Counter> next = machines.open(Lenient::new);
        final Wire.Gate refusing = InProcessFixture.holdBack(wire, refusal);

        final CompletableFuture<byte @Nullable []> result = old.proposeAsync(add(-1));
        assertEquals(Optional.of(-1L), next.await(counter -> counter.sum != 0, Counter::sum, PATIENCE));
        refusing.open();

        assertTrue(String.valueOf(failureOf(old.ended()).getMessage()).contains("another version has accepted"));
        assertFalse(failureOf(result) instanceof CommandFailedException);
        assertEquals(9, sumOf(next.propose(add(10))));
    }

    @Test
    @Tag("slow")
    void closingWaitsForTheRefusalsThatOnlyThisReplicaCanWrite() throws Exception {
        final Wire wire = machines.wire();
        final Replica<Counter> closing = machines.open(machines.client(wire, PATIENCE), Strict::new);
        final Wire.Gate refusing = InProcessFixture.holdBack(wire, refusal);
        final CompletableFuture<byte @Nullable []> result = closing.proposeAsync(add(-1));
        refusing.awaitReached();

        // Other pending proposals get only one second.
        assertFalse(Thread.ofPlatform().start(closing::close).join(Duration.ofMillis(1500)));
        refusing.open();

        assertInstanceOf(CommandFailedException.class, failureOf(result));
        assertEquals(1, sumOf(machines.open(Strict::new).propose(add(1))));
    }

    /** Leaves the sum 1 and a failed command without a verdict, and returns the ID of that command. */
    private String failWithoutRefusal() throws IOException {
        final Wire wire = machines.wire();
        final Replica<Counter> dying = machines.open(machines.client(wire, PATIENCE), Strict::new);
        dying.propose(add(1));
        machines.awaitFirstSnapshot();
        wire.always(refusal, node -> null);
        final CompletableFuture<byte @Nullable []> lost = dying.proposeAsync(add(-1000));
        untilTrue("the attempt to refuse", () -> !wire.requests(refusal).isEmpty());
        // An interrupted thread closes without waiting for the refusal.
        Thread.currentThread().interrupt();
        dying.close();
        assertTrue(Thread.interrupted());
        assertFalse(failureOf(lost) instanceof CommandFailedException);
        return machines.ids(machines.log).getLast() + "/0";
    }

    @Test
    @Tag("slow")
    void healthNamesTheCommandOfADeadProposerUntilItIsRefused() throws IOException {
        final String command = failWithoutRefusal();
        final Replica<Counter> waiting = machines.open(Strict::new);
        final CompletableFuture<byte @Nullable []> held = waiting.proposeAsync(add(10));

        awaitProblem(waiting, "machine refuse " + machines.name);

        assertEquals(Optional.of(command), waiting.health().failedCommand());
        assertEquals(1, waiting.readLocal(Counter::sum));
        Replica.refuse(NODE.client(), machines.name, command);
        assertEquals(11, sumOf(held.join()));
        awaitHealth(waiting);
    }

    @Test
    void operatorRefusesTheCommandOfADeadProposer() throws IOException {
        final String command = failWithoutRefusal();
        final Replica<Counter> waiting = machines.open(Strict::new);
        final CompletableFuture<byte @Nullable []> held = waiting.proposeAsync(add(10));
        assertEquals(1, waiting.readLocal(Counter::sum));
        assertThrows(IllegalArgumentException.class, () -> Replica.refuse(NODE.client(), machines.name, command + "1"));
        assertThrows(IllegalArgumentException.class, () -> Replica.refuse(NODE.client(), machines.name, "command"));
        Replica.refuse(NODE.client(), machines.name, command);

        assertEquals(11, sumOf(held.join()));
        awaitHealth(waiting);
        Replica.refuse(NODE.client(), machines.name, command);
    }

    @Test
    void operatorCannotRefuseWhatTheLogShowsAsApplied() {
        final Replica<Counter> replica = machines.open();
        replica.propose(add(1));
        replica.propose(add(1));
        final String first = machines.ids(machines.log).get(1) + "/0";

        assertThrows(IllegalStateException.class, () -> Replica.refuse(NODE.client(), machines.name, first));

        assertEquals(2, replica.read(Counter::sum));
    }

    @Test
    void correctionWithoutANewVersionReportsThatItHasDiverged() throws IOException {
        final Wire wire = machines.wire();
        final Replica<Counter> old = machines.open(machines.client(wire, PATIENCE), Strict::new);
        final Replica<Counter> corrected = machines.open();
        corrected.propose(add(1));
        machines.awaitFirstSnapshot();
        final Wire.Gate refusing = InProcessFixture.holdBack(wire, refusal);

        final CompletableFuture<byte @Nullable []> result = old.proposeAsync(add(-10));
        assertEquals(Optional.of(-9L), corrected.await(counter -> counter.sum < 0, Counter::sum, PATIENCE));
        refusing.open();

        assertInstanceOf(CommandFailedException.class, failureOf(result));
        awaitProblem(corrected, "which was refused afterward");
        assertThrows(UnavailableException.class, () -> corrected.await(_ -> true, Counter::sum, Duration.ZERO));
        assertEquals(1, old.read(Counter::sum));
    }

    @Test
    void oneVersionWithoutFailuresWritesOnlyTheFirstFormat() throws IOException {
        final Replica<Counter> replica = machines.openWithShortReads(Lenient::new);
        replica.propose(add(1));
        machines.awaitFirstSnapshot();
        machines.open(Lenient::new).propose(add(1));
        replica.snapshot();

        for (final String stream : List.of(machines.log, machines.snapshots)) {
            for (final Object message : (List<?>) machines.call("XRANGE", stream, "-", "+")) {
                assertEquals(List.of("quorumlog-machine", "1"), ((List<?>) ((List<?>) message).get(1)).subList(0, 2));
            }
        }
    }
}
