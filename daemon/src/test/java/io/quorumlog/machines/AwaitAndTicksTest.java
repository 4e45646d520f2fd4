package io.quorumlog.machines;

import static io.quorumlog.Waiting.PATIENCE;
import static io.quorumlog.Waiting.untilTrue;
import static io.quorumlog.machines.Counter.add;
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
import io.quorumlog.libraries.Wire;
import io.quorumlog.node.InProcessNode;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

@NullMarked
final class AwaitAndTicksTest {
    private static final Duration INTERVAL = Duration.ofMillis(50);

    @RegisterExtension
    static final InProcessNode NODE = new InProcessNode();

    @RegisterExtension
    final InProcessFixture machines = new InProcessFixture(NODE);

    /** Each tick takes one from the sum, until that is 0. */
    private static class Countdown extends Counter {
        @Override
        public @Nullable Duration tickInterval() {
            return sum > 0 ? INTERVAL : null;
        }

        @Override
        public void tick() {
            sum--;
        }
    }

    /** Starts to wait in another thread, and returns once the condition has been tested. */
    private static CompletableFuture<Optional<Long>> awaitSum(final Replica<Counter> replica, final long least) {
        final AtomicBoolean isTested = new AtomicBoolean();
        final CompletableFuture<Optional<Long>> result = CompletableFuture.supplyAsync(() -> replica.await(
                counter -> {
                    isTested.set(true);
                    return counter.sum >= least;
                },
                Counter::sum,
                PATIENCE));
        untilTrue("the first test", isTested::get);
        return result;
    }

    @Test
    void awaitReturnsTheStateThatMeetsItsConditionOrNothing() {
        final Replica<Counter> watcher = machines.open();
        final Replica<Counter> writer = machines.open();
        final CompletableFuture<Optional<Long>> watch = awaitSum(watcher, 10);

        writer.propose(add(1));
        writer.propose(add(10));

        assertEquals(Optional.of(11L), watch.join());
        assertEquals(Optional.of(11L), watcher.await(counter -> counter.sum > 0, Counter::sum, Duration.ZERO));
        assertEquals(Optional.empty(), watcher.await(counter -> counter.sum > 11, Counter::sum, INTERVAL));
        assertThrows(IllegalArgumentException.class, () -> watcher.await(_ -> true, counter -> counter, INTERVAL));
        assertThrows(
                IllegalStateException.class, () -> watcher.read(_ -> watcher.await(_ -> true, Counter::sum, INTERVAL)));
    }

    @Test
    void closingEndsAWaitAndTheHealth() {
        final Replica<Counter> replica = machines.open();
        final CompletableFuture<Optional<Long>> watch = awaitSum(replica, 1);

        replica.close();

        assertInstanceOf(IllegalStateException.class, failureOf(watch));
        assertTrue(replica.health().toString().endsWith("is closed"));
    }

    @Test
    void ticksOfSeveralReplicasCountOnceAndContinueAfterASnapshot() {
        final Replica<Counter> first = machines.open(Countdown::new);
        final Replica<Counter> second = machines.open(Countdown::new);
        final long startNs = System.nanoTime();

        first.propose(add(10));

        assertEquals(Optional.of(0L), first.await(counter -> counter.sum <= 0, Counter::sum, PATIENCE));
        assertTrue(System.nanoTime() - startNs >= 10 * INTERVAL.toNanos());
        machines.awaitFirstSnapshot();
        machines.snapshot();
        assertEquals(0, second.read(Counter::sum));
        first.close();
        second.close();
        final Replica<Counter> third = machines.open(Countdown::new);
        third.propose(add(2));
        assertEquals(Optional.of(0L), third.await(counter -> counter.sum <= 0, Counter::sum, PATIENCE));
        assertTrue(
                machines.call("XRANGE", machines.log, "-", "+").toString().contains("tick, version, 0, number, 12]"));
    }

    @Test
    @Tag("slow")
    void outageIsUnhealthyAndTicksContinueAfterIt() throws IOException {
        final Wire wire = machines.wire();
        final Replica<Counter> replica = machines.open(machines.client(wire, PATIENCE), Countdown::new);
        replica.propose(add(1_000_000));
        wire.always("", node -> null);
        awaitProblem(replica, "has not read its log");
        final long before = replica.readLocal(Counter::sum);

        wire.heal();

        assertTrue(replica.await(counter -> counter.sum <= before - 5, Counter::sum, PATIENCE)
                .isPresent());
        awaitHealth(replica);
    }

    @Test
    void tickThatArrivesAfterTheStateHasEndedItsTicksIsSkipped() throws IOException {
        final Wire wire = machines.wire();
        final Replica<Counter> writer = machines.open(() -> new Countdown() {
            @Override
            public @Nullable Duration tickInterval() {
                return sum > 0 ? Duration.ofDays(1) : null;
            }
        });
        final Wire.Gate ticking =
                InProcessFixture.holdBack(wire, "XADD " + machines.log + " * quorumlog-machine 2 kind tick");
        machines.open(machines.client(wire, PATIENCE), Countdown::new);
        writer.propose(add(1));
        ticking.awaitReached();

        writer.propose(add(-1));
        ticking.open();

        untilTrue(
                "the late tick",
                () -> machines.call("XRANGE", machines.log, "-", "+").toString().contains("kind, tick"));
        assertEquals(0, writer.read(Counter::sum));
    }

    @Test
    void commandThatLeadsToAnInvalidIntervalFailsAlone() {
        final Replica<Counter> replica = machines.open(() -> new Counter() {
            @Override
            public Duration tickInterval() {
                return Duration.ofDays(1 + sum);
            }
        });

        assertThrows(CommandFailedException.class, () -> replica.propose(add(-1)));

        replica.propose(add(1));
        assertEquals(1, replica.read(Counter::sum));
    }

    @Test
    void exceptionInATickStopsTheReplica() {
        final Replica<Counter> replica = machines.open(() -> new Countdown() {
            @Override
            public void tick() {
                throw new IllegalArgumentException("planted");
            }
        });

        replica.propose(add(1));

        assertEquals("planted", failureOf(replica.ended()).getMessage());
        assertFalse(replica.health().isHealthy());
    }
}
