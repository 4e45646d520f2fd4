package io.quorumlog.machines;

import static io.quorumlog.Waiting.PATIENCE;
import static io.quorumlog.Waiting.untilTrue;
import static io.quorumlog.machines.Counter.add;
import static io.quorumlog.machines.Counter.sumOf;
import static io.quorumlog.machines.InProcessFixture.failureOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.client.Subscription;
import io.quorumlog.client.TooBigException;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.client.UncertainException;
import io.quorumlog.libraries.Wire;
import io.quorumlog.node.InProcessNode;
import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Proposals and reads of replicas, against one node. */
@NullMarked
final class ReplicaTest {
    private static final Duration SHORT_TIMEOUT = Duration.ofSeconds(3);

    @RegisterExtension
    static final InProcessNode NODE = new InProcessNode();

    @RegisterExtension
    final InProcessFixture machines = new InProcessFixture(NODE);

    private final String batch = "XADD " + machines.log + " * quorumlog-machine 1 kind commands";

    @Test
    void replicasApplyTheSameCommandsInTheirOrder() {
        final Replica<Counter> first = machines.open();
        final Replica<Counter> second = machines.open();

        // Together they exceed both a batch and the room for pending proposals.
        final List<CompletableFuture<byte @Nullable []>> results = IntStream.range(0, 20_000)
                .mapToObj(i -> first.proposeAsync(add(1, 100)))
                .toList();

        for (int i = 0; i < results.size(); i++) {
            assertEquals(i + 1, sumOf(results.get(i).join()));
        }
        assertEquals(20_000, first.readLocal(Counter::sum));
        assertEquals(20_001, sumOf(second.propose(add(1))));
        assertEquals(20_001, first.read(Counter::sum));
        assertEquals(20_001, machines.open().readLocal(Counter::sum));
        assertFalse(first.hasDiverged() || second.hasDiverged());
        assertEquals(List.of(), machines.errors());
    }

    @Test
    void batchThatIsStoredTwiceIsAppliedOnce() throws IOException {
        final Wire wire = machines.wire();
        final Replica<Counter> replica = machines.open(machines.client(wire, PATIENCE), Counter::new);
        replica.propose(add(1));
        machines.awaitFirstSnapshot();
        final long before = machines.length(machines.log);
        final Wire.Gate reads = holdBackNextRead(wire);
        wire.once("EXEC", Wire.LOSE_REPLY);

        final CompletableFuture<byte @Nullable []> result = replica.proposeAsync(add(10));
        untilTrue("the repeat", () -> machines.length(machines.log) >= before + 2);
        reads.open();

        assertEquals(11, sumOf(result.join()));
        assertEquals(11, replica.read(Counter::sum));
    }

    private static Wire.Gate holdBackNextRead(final Wire wire) {
        final Wire.Gate gate = InProcessFixture.holdBack(wire, "XREAD");
        gate.awaitReached();
        return gate;
    }

    @Test
    void refusedRepeatLeavesTheOutcomeToApply() throws IOException {
        final Wire wire = machines.wire();
        final Replica<Counter> replica = machines.open(machines.client(wire, PATIENCE), Counter::new);
        final Wire.Gate reads = holdBackNextRead(wire);
        wire.once("EXEC", node -> {
            wire.once("XADD", unused -> "-OOM no room\r\n");
            return Wire.LOSE_REPLY.reply(node);
        });

        final CompletableFuture<byte @Nullable []> result = replica.proposeAsync(add(10));
        untilTrue("the repeat", () -> wire.requests(batch).size() >= 2);
        // The next batch proves that the sender has dealt with the refusal.
        final CompletableFuture<byte @Nullable []> next = replica.proposeAsync(add(1));
        untilTrue("the next batch", () -> wire.requests(batch).size() >= 3);
        reads.open();

        assertEquals(10, sumOf(result.join()));
        assertEquals(11, sumOf(next.join()));
    }

    @Test
    @Tag("slow")
    void readWaitsForCommandsThatReadLocalLacks() throws IOException {
        final Wire wire = machines.wire();
        final Replica<Counter> lagging = machines.open(machines.client(wire, SHORT_TIMEOUT), Counter::new);
        final Wire.Gate reads = holdBackNextRead(wire);
        machines.open().propose(add(5));

        assertEquals(0, lagging.readLocal(Counter::sum));
        assertThrows(UnavailableException.class, () -> lagging.read(Counter::sum));
        reads.open();
        assertEquals(5, lagging.read(Counter::sum));
    }

    @Test
    @Tag("slow")
    void timeoutSaysWhetherTheCommandMayBeApplied() throws IOException {
        final Wire wire = machines.wire();
        final Replica<Counter> replica = machines.open(machines.client(wire, SHORT_TIMEOUT), Counter::new);
        final Wire.Gate reads = holdBackNextRead(wire);
        assertThrows(UncertainException.class, () -> replica.propose(add(1)));

        wire.always("", node -> null);
        reads.open();
        assertThrows(UnavailableException.class, () -> replica.read(Counter::sum));
        assertThrows(UnavailableException.class, () -> replica.propose(add(100)));
        wire.heal();

        assertEquals(1, machines.open().read(Counter::sum));
        assertFalse(replica.ended().isDone());
    }

    @Test
    void commandThatIsTooLargeFailsAlone() {
        final Replica<Counter> replica = machines.open();

        final List<CompletableFuture<byte @Nullable []>> results = Stream.of(8, 2 << 20, 900 << 10, 8)
                .map(size -> replica.proposeAsync(add(1, size)))
                .toList();

        assertInstanceOf(TooBigException.class, failureOf(results.get(1)));
        assertEquals(3, sumOf(results.get(3).join()));
        assertThrows(TooBigException.class, () -> replica.propose(add(1, 17 << 20)));
    }

    @Test
    void batchIsSplitIfTheNodeRefusesItsSize() throws IOException {
        final Wire wire = machines.wire();
        final Replica<Counter> replica = machines.open(machines.client(wire, PATIENCE), Counter::new);
        final Wire.Gate first = InProcessFixture.holdBack(wire, "EXEC");
        final CompletableFuture<byte @Nullable []> alone = replica.proposeAsync(add(1));
        first.awaitReached();
        final List<CompletableFuture<byte @Nullable []>> together =
                List.of(replica.proposeAsync(add(1)), replica.proposeAsync(add(1)));

        wire.once(batch, node -> "-TOOBIG too large\r\n");
        first.open();

        assertEquals(1, sumOf(alone.join()));
        assertEquals(2, sumOf(together.get(0).join()));
        assertEquals(3, sumOf(together.get(1).join()));
    }

    @Test
    void callbacksAndQueriesCannotWaitForTheReplica() throws IOException {
        final Wire wire = machines.wire();
        final Replica<Counter> replica = machines.open(machines.client(wire, PATIENCE), Counter::new);
        final Wire.Gate reads = holdBackNextRead(wire);
        final CompletableFuture<byte @Nullable []> result = replica.proposeAsync(add(1));
        final List<CompletableFuture<?>> refused = List.of(
                result.thenRun(() -> replica.propose(add(100))),
                result.thenRun(() -> replica.read(Counter::sum)),
                result.thenRun(() -> replica.ended().join()));
        final CompletableFuture<Long> allowed = result.thenCompose(unused -> {
                    Thread.currentThread().interrupt();
                    return replica.proposeAsync(add(1));
                })
                .thenApply(unused -> replica.readLocal(Counter::sum));
        reads.open();

        // A waiting thread can run a future's callbacks itself, so this one only polls.
        untilTrue("the callbacks", allowed::isDone);
        refused.forEach(callback -> assertInstanceOf(IllegalStateException.class, failureOf(callback)));
        assertEquals(2, allowed.join());
        assertThrows(IllegalStateException.class, () -> replica.read(counter -> replica.proposeAsync(add(100))));
        assertThrows(IllegalArgumentException.class, () -> replica.read(counter -> counter));
        assertEquals(2, replica.read(Counter::sum));
    }

    @Test
    @Tag("slow")
    void listenerOfATailWaitsForRoom() throws IOException {
        final Wire wire = machines.wire();
        final Replica<Counter> replica = machines.open(machines.client(wire, PATIENCE), Counter::new);
        final Wire.Gate reads = holdBackNextRead(wire);
        final QuorumLogClient client = machines.client();
        final CompletableFuture<Thread> listener = new CompletableFuture<>();
        final int count = 17_000;

        final Subscription tail = machines.own(client.tail(client.append(add(1)), entry -> {
            listener.complete(Thread.currentThread());
            IntStream.range(0, count)
                    .forEach(i ->
                            assertFalse(replica.proposeAsync(entry.payload()).isCancelled()));
        }));
        untilTrue(
                "the listener's wait",
                () -> tail.ended().isDone() || listener.join().getState() == Thread.State.TIMED_WAITING);
        reads.open();

        assertEquals(List.of(), machines.errors());
        untilTrue("all commands", () -> replica.readLocal(Counter::sum) == count);
    }

    @Test
    void errorInApplyStopsTheReplicaUntilItIsCorrected() {
        final Supplier<Counter> faulty = () -> new Counter() {
            @Override
            public byte[] apply(final byte[] command, final Instant time) throws Exception {
                final byte[] result = super.apply(command, time);
                if (sum > 1) {
                    throw new AssertionError("planted");
                }
                return result;
            }
        };
        final Replica<Counter> replica = machines.open(machines.client(), faulty);
        replica.propose(add(1));

        assertThrows(UncertainException.class, () -> replica.propose(add(1)));

        assertEquals("planted", failureOf(replica.ended()).getMessage());
        machines.awaitError("planted");
        assertThrows(IllegalStateException.class, () -> replica.readLocal(Counter::sum));
        assertThrows(IllegalStateException.class, () -> replica.proposeAsync(add(1)));
        assertThrows(IllegalStateException.class, () -> machines.open(machines.client(), faulty));
        assertEquals(2, machines.open().read(Counter::sum));
    }

    @Test
    @Tag("slow")
    void closingFailsWhatIsStillPendingAndOutlivesTheClient() throws IOException {
        final Wire wire = machines.wire();
        final QuorumLogClient client = machines.client(wire, PATIENCE);
        final Replica<Counter> replica = machines.open(client, Counter::new);
        client.close();
        assertEquals(1, sumOf(replica.propose(add(1))));
        machines.awaitFirstSnapshot();
        final Wire.Gate writes = InProcessFixture.holdBack(wire, "EXEC");
        final CompletableFuture<byte @Nullable []> sent = replica.proposeAsync(add(1));
        writes.awaitReached();
        final CompletableFuture<byte @Nullable []> unsent = replica.proposeAsync(add(1));

        replica.close();

        assertInstanceOf(UncertainException.class, failureOf(sent));
        assertInstanceOf(UnavailableException.class, failureOf(unsent));
        assertNull(replica.ended().join());
        assertThrows(IllegalStateException.class, () -> replica.propose(add(1)));
        assertEquals(List.of(), machines.errors());
        writes.open();
        untilTrue(
                "the end of its threads",
                () -> Thread.getAllStackTraces().keySet().stream()
                        .noneMatch(thread -> thread.getName().contains(machines.name)));
    }

    @Test
    void invalidArgumentsCreateNothing() {
        final QuorumLogClient client = machines.client();
        final Counter shared = new Counter();

        assertThrows(IllegalArgumentException.class, () -> Replica.open(client, "a:b", Counter::new));
        assertThrows(IllegalArgumentException.class, () -> machines.open(client, () -> shared));

        assertEquals(0L, machines.call("EXISTS", machines.log, "machine:a:b:log"));
    }
}
