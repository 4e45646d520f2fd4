package io.quorumlog.machines;

import static io.quorumlog.machines.Counter.add;
import static io.quorumlog.machines.MachineFixture.PATIENCE;
import static io.quorumlog.machines.MachineFixture.failureOf;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.AccessException;
import io.quorumlog.client.Election;
import io.quorumlog.client.Lease;
import io.quorumlog.client.LeaseLostException;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.Replica;
import io.quorumlog.client.ServerErrorException;
import io.quorumlog.client.TooBigException;
import io.quorumlog.client.UncertainException;
import io.quorumlog.libraries.Wire;
import io.quorumlog.process.SharedCluster;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Elections and fenced writes, against one node. */
@Tag("slow")
@NullMarked
final class ElectionIT {
    /** No such lease is renewed or expires during a test, so every handover comes from a release. */
    private static final Duration LONG_LEASE = Duration.ofHours(1);

    private static final Duration SHORT_LEASE = Duration.ofSeconds(2);

    @RegisterExtension
    static final SharedCluster CLUSTER = new SharedCluster(1);

    @RegisterExtension
    final MachineFixture machines = new MachineFixture(CLUSTER);

    private final BlockingQueue<Lease> granted = new LinkedBlockingQueue<>();
    private final String output = "output:" + machines.name;

    private Election join(final QuorumLogClient client, final String candidate, final Duration duration) {
        return join(client, candidate, duration, Lease::awaitLoss);
    }

    private Election join(
            final QuorumLogClient client, final String candidate, final Duration duration, final Election.Work work) {
        return machines.own(Election.join(client, machines.name, candidate, duration, lease -> {
            granted.add(lease);
            work.run(lease);
        }));
    }

    private Lease nextLease() throws InterruptedException {
        return Objects.requireNonNull(granted.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS), "no lease was granted");
    }

    /** Does what a candidate with a fast clock would do. */
    private void grantToSuccessor(final Lease lease) {
        final List<Object> command = new ArrayList<>(List.of("XADD", machines.leases, "MAXLEN", 1, lease.token() + 1));
        command.addAll(List.of("quorumlog-election", 1, "holder", "b", "instance", "b", "ms", LONG_LEASE.toMillis()));
        machines.call(command.toArray());
    }

    private static byte[][] command(final String... words) {
        return Stream.of(words).map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new);
    }

    @Test
    @Tag("core")
    void standbyTakesOverOnlyOnceTheWorkHasEnded() throws Exception {
        final QuorumLogClient client = machines.client();
        final Wire.Gate cleanup = new Wire.Gate();
        final Election active = join(client, "a", LONG_LEASE, lease -> {
            lease.awaitLoss();
            cleanup.pass("");
            lease.add(output, Map.of("cleanup", 1));
        });
        final Lease first = nextLease();
        final Wire wire = machines.wire();
        final Election standby = join(machines.client(wire, PATIENCE), "b", SHORT_LEASE);

        final CompletableFuture<Void> closing = CompletableFuture.runAsync(active::close);
        cleanup.awaitReached();
        // That takes longer than the standby's own lease, which must not count.
        wire.awaitMore("XREAD", 4);
        assertFalse(first.isHeld() || closing.isDone());
        assertEquals(Optional.of("a"), Election.holder(client, machines.name));
        cleanup.open();

        assertTrue(nextLease().token() > first.token());
        closing.join();
        assertEquals(1, machines.length(output));
        assertThrows(LeaseLostException.class, () -> first.add(output, Map.of("late", "write")));
        standby.close();
        assertEquals(Optional.empty(), Election.holder(client, machines.name));
        assertNull(active.ended().join());
        assertEquals(List.of(), machines.errors());
    }

    @Test
    void holderThatIsCutOffStopsBeforeItsSuccessorStarts() throws Exception {
        final Wire wire = machines.wire();
        final CountDownLatch stopped = new CountDownLatch(1);
        join(machines.client(wire, PATIENCE), "a", Duration.ofSeconds(5), lease -> {
            try {
                new CountDownLatch(1).await();
            } finally {
                stopped.countDown();
            }
        });
        final Lease first = nextLease();
        join(machines.client(), "b", LONG_LEASE);
        wire.awaitMore("EXEC", 12);
        assertTrue(first.isHeld());
        assertTrue(machines.length(machines.leases) <= 2);

        final Wire.Gate renewals = MachineFixture.holdBack(wire, "EXEC");
        final Lease second = nextLease();

        assertEquals(0, stopped.getCount());
        assertFalse(first.isHeld());
        renewals.open();
        wire.awaitMore("XREAD", 1);
        assertTrue(second.isHeld());
        assertFalse(first.isHeld());
        assertEquals(List.of(), machines.errors());
    }

    @Test
    void clusterFencesEachKindOfWriteBeforeTheHolderNotices() throws Exception {
        final QuorumLogClient client = machines.client();
        final Replica<Counter> replica = machines.open();
        final byte[] payload = machines.name.getBytes(UTF_8);
        final List<Consumer<Lease>> writes = List.of(
                lease -> lease.add(output, Map.of("text", "a", "bytes", payload)),
                lease -> lease.transaction(List.<byte[][]>of(command("XADD", output, "*", "a", "b"))),
                lease -> lease.append(payload),
                lease -> replica.propose(add(1), lease));
        final long lastBefore = client.last();
        for (final Consumer<Lease> write : writes) {
            machines.call("DEL", machines.leases, "election:" + machines.name + ":writes");
            final Election election = join(client, "a", LONG_LEASE);
            final Lease lease = nextLease();
            write.accept(lease);
            grantToSuccessor(lease);
            assertTrue(lease.isHeld());

            assertThrows(LeaseLostException.class, () -> write.accept(lease));

            assertFalse(lease.isHeld());
            election.close();
            assertEquals(Optional.of("b"), Election.holder(client, machines.name));
        }
        assertEquals(2, machines.length(output));
        assertEquals(1, client.read(lastBefore + 1, 10).size());
        assertEquals(1, replica.read(Counter::sum));
    }

    @Test
    void lostReplyNeitherDuplicatesNorHidesAWrite() throws Exception {
        final Wire wire = machines.wire();
        join(machines.client(wire, PATIENCE), "a", LONG_LEASE);
        final Lease lease = nextLease();

        wire.once("EXEC", Wire.LOSE_REPLY);
        lease.add(output, Map.of("lost", "reply"));
        wire.once("EXEC", node -> null);
        lease.add(output, Map.of("lost", "request"));
        wire.once("EXEC", node -> {
            node.call();
            grantToSuccessor(lease);
            return null;
        });
        lease.add(output, Map.of("lost", "reply and lease"));

        assertEquals(3, machines.length(output));
        assertFalse(lease.isHeld());
    }

    @Test
    void lostRequestUnderALostLeaseIsCertainUnlessASuccessorHasWritten() throws Exception {
        final Wire wire = machines.wire();
        final QuorumLogClient client = machines.client(wire, PATIENCE);
        for (final boolean successorWrites : List.of(false, true)) {
            machines.call("DEL", machines.leases);
            final Election election = join(client, "a", LONG_LEASE);
            final Lease lease = nextLease();
            wire.once("EXEC", node -> {
                grantToSuccessor(lease);
                if (successorWrites) {
                    machines.call("XADD", "election:" + machines.name + ":writes", lease.token() + 1, "a", "b");
                }
                return null;
            });

            final Class<? extends Exception> expected =
                    successorWrites ? UncertainException.class : LeaseLostException.class;
            assertThrows(expected, () -> lease.add(output, Map.of("a", "b")));
            election.close();
        }
        assertEquals(0, machines.length(output));
    }

    @Test
    void transactionRunsWholeOrNotAtAllAndCannotLeaveItsFence() throws Exception {
        join(machines.client(), "a", LONG_LEASE);
        final Lease lease = nextLease();
        final byte[][] valid = command("XADD", output, "5-0", "a", "b");

        final ServerErrorException refusal =
                assertThrows(ServerErrorException.class, () -> lease.transaction(List.of(valid, valid)));
        assertThrows(IllegalArgumentException.class, () -> lease.transaction(List.of(command("exec"), valid)));
        assertThrows(IllegalArgumentException.class, () -> lease.add(output, Map.of("a", List.of())));
        assertThrows(TooBigException.class, () -> lease.add(output, Map.of("a", new byte[2 << 20])));

        assertEquals(ServerErrorException.class, refusal.getClass());
        assertEquals(0, machines.length(output));
        assertTrue(lease.isHeld());
    }

    @Test
    void failedWorkIsLoggedAndItsCandidateCompetesAgain() throws Exception {
        final Wire wire = machines.wire();
        wire.once("XADD " + machines.leases + " IFLAST", Wire.LOSE_REPLY);

        join(machines.client(wire, PATIENCE), "a", LONG_LEASE, lease -> {
            throw new AssertionError("planted");
        });

        assertTrue(nextLease().token() < nextLease().token());
        machines.awaitError("planted");
    }

    @Test
    void refusedWriteOfTheCleanupIsLogged() throws Exception {
        final Election election = join(machines.client(), "a", LONG_LEASE, lease -> {
            lease.awaitLoss();
            lease.add(output, Map.of("a", new byte[2 << 20]));
        });
        nextLease();

        election.close();

        machines.awaitError("TOOBIG");
    }

    @Test
    void workThatIgnoresClosingKeepsItsLeaseUnreleased() throws Exception {
        final QuorumLogClient client = machines.client();
        final Semaphore end = new Semaphore(0);
        final Election election = join(client, "a", SHORT_LEASE, lease -> end.acquireUninterruptibly());
        final Lease lease = nextLease();

        election.close();

        machines.awaitError("has not stopped");
        assertEquals(Optional.of("a"), Election.holder(client, machines.name));
        assertThrows(LeaseLostException.class, () -> lease.add(output, Map.of("a", "b")));
        end.release();
    }

    @Test
    void workMayCloseItsOwnElection() throws Exception {
        final QuorumLogClient client = machines.client();
        final CompletableFuture<Election> own = new CompletableFuture<>();

        own.complete(join(client, "a", LONG_LEASE, lease -> own.join().close()));

        assertNull(own.join().ended().get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        assertEquals(Optional.empty(), Election.holder(client, machines.name));
    }

    @Test
    void candidateStopsForANewerFormatOrAMissingRight() throws IOException {
        final Wire wire = machines.wire();
        wire.always("XADD", node -> "-NOPERM no right\r\n");
        assertInstanceOf(
                AccessException.class,
                failureOf(join(machines.client(wire, PATIENCE), "a", LONG_LEASE).ended()));

        machines.call("XADD", machines.leases, "*", "quorumlog-election", 2);
        assertInstanceOf(
                IllegalStateException.class,
                failureOf(join(machines.client(), "a", LONG_LEASE).ended()));

        machines.awaitError("newer quorumlog-client");
        assertEquals(List.of(), List.copyOf(granted));
    }
}
