package io.quorumlog.machines;

import static io.quorumlog.Waiting.PATIENCE;
import static io.quorumlog.Waiting.untilTrue;
import static io.quorumlog.machines.Counter.add;
import static io.quorumlog.machines.InProcessFixture.failureOf;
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
import io.quorumlog.node.InProcessNode;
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
import java.util.logging.Level;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Elections and fenced writes, against a node in this JVM. */
@NullMarked
final class ElectionTest {
    /** No such lease is renewed or expires during a test, so every handover comes from a release. */
    private static final Duration LONG_LEASE = Duration.ofHours(1);

    private static final Duration SHORT_LEASE = Duration.ofSeconds(2);

    /** A holder keeps this lease even on a busy machine. */
    private static final Duration BUSY_LEASE = Duration.ofSeconds(5);

    @RegisterExtension
    static final InProcessNode NODE = new InProcessNode();

    @RegisterExtension
    final InProcessFixture machines = new InProcessFixture(NODE);

    private final BlockingQueue<Lease> granted = new LinkedBlockingQueue<>();
    private final String writesStream = "election:" + machines.name + ":writes";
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
        machines.call("XPROTECT", machines.leases, "OFF");
        machines.call(command.toArray());
    }

    /** Leaves what a restore from an old backup would leave. */
    private void deleteStreams() {
        machines.call("XPROTECT", machines.leases, "OFF");
        machines.call("XPROTECT", writesStream, "OFF");
        machines.call("DEL", machines.leases, writesStream);
    }

    private static byte[][] command(final String... words) {
        return Stream.of(words).map(word -> word.getBytes(UTF_8)).toArray(byte[][]::new);
    }

    @Test
    void standbyTakesOverOnlyOnceTheWorkHasEnded() throws Exception {
        handOver(LONG_LEASE, Duration.ZERO);
    }

    @Test
    @Tag("slow")
    void standbyDoesNotCountItsOwnShorterLease() throws Exception {
        handOver(SHORT_LEASE, SHORT_LEASE.plusSeconds(1));
    }

    private void handOver(final Duration standbyLease, final Duration cleanupTime) throws Exception {
        final QuorumLogClient client = machines.client();
        final Wire.Gate cleanup = new Wire.Gate();
        final Election active = join(client, "a", LONG_LEASE, lease -> {
            lease.awaitLoss();
            cleanup.pass("");
            lease.add(output, Map.of("cleanup", 1));
        });
        final Lease first = nextLease();
        final Wire wire = machines.wire();
        final Election standby = join(machines.client(wire, PATIENCE), "b", standbyLease);

        final CompletableFuture<Void> closing = CompletableFuture.runAsync(active::close);
        cleanup.awaitReached();
        wire.awaitMore("XREAD", 1);
        Thread.sleep(cleanupTime);
        wire.awaitMore("XREAD", 3);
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
    @Tag("slow")
    void holderThatIsCutOffStopsBeforeItsSuccessorStarts() throws Exception {
        final Wire wire = machines.wire();
        final CountDownLatch stopped = new CountDownLatch(1);
        // The work has a fifth of the lease to stop.
        join(machines.client(wire, PATIENCE), "a", BUSY_LEASE.multipliedBy(2), lease -> {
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

        final Wire.Gate renewals = InProcessFixture.holdBack(wire, "EXEC");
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
            deleteStreams();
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
            deleteStreams();
            final Election election = join(client, "a", LONG_LEASE);
            final Lease lease = nextLease();
            wire.once("EXEC", node -> {
                grantToSuccessor(lease);
                if (successorWrites) {
                    machines.call("XADD", writesStream, lease.token() + 1, "a", "b");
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
    @Tag("slow")
    void failedWorkIsLoggedAndItsCandidateCompetesAgain() throws Exception {
        final Wire wire = machines.wire();
        wire.once("EXEC", Wire.LOSE_REPLY);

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
    @Tag("slow")
    void closingKeepsTheLeaseForWorkThatOutlastsIt() throws Exception {
        final Wire wire = machines.wire();
        final Semaphore end = new Semaphore(0);
        final Election active = join(machines.client(wire, PATIENCE), "a", BUSY_LEASE, lease -> {
            lease.awaitLoss();
            assertTrue(end.tryAcquire(PATIENCE.toSeconds(), TimeUnit.SECONDS));
            lease.add(output, Map.of("cleanup", 1));
        });
        final Lease first = nextLease();
        join(machines.client(), "b", LONG_LEASE);

        final CompletableFuture<Void> closing = closeInBackground(active);
        wire.awaitMore("EXEC", 13);
        untilTrue(
                "the warning",
                () -> machines.logged(Level.WARNING).stream()
                        .anyMatch(line -> line.contains("until its work has ended")));

        assertFalse(closing.isDone() || first.remaining().isZero());
        assertEquals(List.of(), List.copyOf(granted));
        end.release();
        closing.join();
        assertTrue(nextLease().token() > first.token());
        assertEquals(1, machines.length(output));
        assertEquals(List.of(), machines.errors());
    }

    private static CompletableFuture<Void> closeInBackground(final Election election) {
        return CompletableFuture.runAsync(election::close, task -> new Thread(task).start());
    }

    @Test
    @Tag("slow")
    void lossWhileClosingInterruptsTheWorkAgainAndEndsTheWait() throws Exception {
        final Wire.Gate cleanup = new Wire.Gate();
        final CountDownLatch interrupted = new CountDownLatch(1);
        final Semaphore end = new Semaphore(0);
        final Election election = join(machines.client(), "a", BUSY_LEASE, lease -> {
            lease.awaitLoss();
            assertThrows(InterruptedException.class, () -> cleanup.pass(""));
            interrupted.countDown();
            end.acquireUninterruptibly();
        });
        machines.own(end::release);
        final Lease lease = nextLease();
        final CompletableFuture<Void> closing = closeInBackground(election);
        cleanup.awaitReached();

        grantToSuccessor(lease);

        assertTrue(interrupted.await(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        closing.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        machines.awaitError("has not stopped");
        assertEquals(Duration.ZERO, lease.remaining());
    }

    @Test
    @Tag("slow")
    void closingFromAThreadThatTheWorkAwaitsIsNoDeadlock() throws Exception {
        final QuorumLogClient client = machines.client();
        final CompletableFuture<Election> own = new CompletableFuture<>();

        own.complete(join(
                client,
                "a",
                BUSY_LEASE,
                lease -> closeInBackground(own.join())
                        .orTimeout(PATIENCE.toSeconds(), TimeUnit.SECONDS)
                        .join()));

        assertNull(own.join().ended().get(PATIENCE.toSeconds(), TimeUnit.SECONDS));
        machines.awaitError("seems to wait for the thread that has called close");
        assertEquals(Optional.empty(), Election.holder(client, machines.name));
    }

    @Test
    void candidateHasALeaseOnlyFromItsConfirmedGrantUntilClosing() throws Exception {
        final Wire wire = machines.wire();
        final Wire.Gate grant = InProcessFixture.holdBack(wire, "EXEC");
        final Election election = join(machines.client(wire, PATIENCE), "a", LONG_LEASE);
        grant.awaitReached();
        assertEquals(Optional.empty(), election.lease());

        grant.open();
        assertEquals(Optional.of(nextLease()), election.lease());
        untilTrue("a connected candidate", election::isConnected);

        election.close();
        assertEquals(Optional.empty(), election.lease());
        assertFalse(election.isConnected());
    }

    @Test
    @Tag("slow")
    void holderAndStandbyKnowOfAnOutageAndOfItsEnd() throws Exception {
        final Wire wire = machines.wire();
        final Election holder = join(machines.client(wire, PATIENCE), "a", LONG_LEASE);
        final Lease lease = nextLease();
        final Election standby = join(machines.client(wire, PATIENCE), "b", LONG_LEASE);
        untilTrue("both are connected", () -> holder.isConnected() && standby.isConnected());

        final Wire.Gate outage = InProcessFixture.holdBack(wire, "X");
        untilTrue("neither is connected", () -> !holder.isConnected() && !standby.isConnected());
        assertEquals(Optional.of(lease), holder.lease());
        assertEquals(Optional.empty(), standby.lease());

        outage.open();
        untilTrue("both are connected again", () -> holder.isConnected() && standby.isConnected());
    }

    @Test
    void tokenIsAtLeastTheLowestThatWasAskedFor() throws Exception {
        final QuorumLogClient client = machines.client();
        final long highest = 1L << 62;
        final Election.Work work = lease -> {
            lease.add(output, Map.of("a", "b"));
            granted.add(lease);
            lease.awaitLoss();
        };
        for (final long lowest : List.of(highest, 5L)) {
            final Election election = machines.own(Election.join(client, machines.name, "a", LONG_LEASE, lowest, work));
            assertEquals(lowest == highest ? highest : highest + 1, nextLease().token());
            election.close();
        }
        for (final long invalid : List.of(-1L, highest + 1)) {
            assertThrows(
                    IllegalArgumentException.class,
                    () -> Election.join(client, machines.name, "a", LONG_LEASE, invalid, work));
        }
    }

    @Test
    @Tag("slow")
    void standbyRemembersTheTokensOfAnElectionThatHasDisappeared() throws Exception {
        final long tomorrow = System.currentTimeMillis() + Duration.ofDays(1).toMillis();
        machines.call(
                "XADD", machines.leases, tomorrow, "quorumlog-election", 1, "holder", "a", "instance", "a", "ms", 1);
        final Wire wire = machines.wire();
        final Wire.Gate grant = InProcessFixture.holdBack(wire, "EXEC");
        join(machines.client(wire, PATIENCE), "b", BUSY_LEASE);
        grant.awaitReached();

        deleteStreams();
        grant.open();

        assertEquals(tomorrow + 1, nextLease().token());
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
        wire.always("EXEC", node -> "-NOPERM no right\r\n");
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
