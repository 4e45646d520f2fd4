package io.quorumlog.machines;

import static io.quorumlog.Waiting.PATIENCE;
import static io.quorumlog.Waiting.untilTrue;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assertions.fail;

import io.quorumlog.client.Election;
import io.quorumlog.client.ElectionAdmin;
import io.quorumlog.client.ElectionInfo;
import io.quorumlog.client.ElectionInfo.State;
import io.quorumlog.client.Lease;
import io.quorumlog.client.LeaseLostException;
import io.quorumlog.client.QuorumLogClient;
import io.quorumlog.client.ServerErrorException;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.libraries.Wire;
import io.quorumlog.node.InProcessNode;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.logging.Level;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** What operators do to elections, against a node in this JVM. */
@NullMarked
final class ElectionAdminTest {
    /** No such lease is renewed or expires during a test. */
    private static final Duration LONG_LEASE = Duration.ofHours(1);

    private static final Duration SHORT_LEASE = Duration.ofSeconds(2);

    @RegisterExtension
    static final InProcessNode NODE = new InProcessNode();

    @RegisterExtension
    final InProcessFixture machines = new InProcessFixture(NODE);

    private final BlockingQueue<Lease> granted = new LinkedBlockingQueue<>();
    private final String name = machines.name;
    private final String writes = "election:" + name + ":writes";
    private final String output = "output:" + name;

    private Election join(
            final QuorumLogClient client, final String candidate, final Duration duration, final Election.Work work) {
        return machines.own(Election.join(client, name, candidate, duration, lease -> {
            granted.add(lease);
            work.run(lease);
        }));
    }

    private Election join(final String candidate, final Duration duration) {
        return join(NODE.client(), candidate, duration, Lease::awaitLoss);
    }

    private Lease nextLease() throws InterruptedException {
        return Objects.requireNonNull(granted.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS), "no lease was granted");
    }

    private ElectionInfo info() {
        return ElectionAdmin.list(NODE.client()).stream()
                .filter(election -> election.name().equals(name))
                .findFirst()
                .orElseThrow();
    }

    /** Writes the grant of a holder of version 0.10 that has died since. */
    private void grantToOldHolder(final long token, final Duration lease) {
        final List<Object> command = new ArrayList<>(List.of("XADD", machines.leases, "MAXLEN", 1, token));
        command.addAll(List.of("quorumlog-election", 1, "holder", "old", "instance", "old", "ms", lease.toMillis()));
        machines.call(command.toArray());
    }

    private void assertProtected(final String stream) {
        final Reply reply = NODE.client().command("DEL", stream);
        assertTrue(
                reply instanceof Reply.Failure failure && failure.text().contains("election delete"), reply::toString);
    }

    @Test
    @Tag("slow")
    void listTellsTheHolderAndWhetherItRenews() throws Exception {
        final Wire wire = machines.wire();
        final Duration duration = Duration.ofSeconds(5);
        join(machines.client(wire, PATIENCE), "a", duration, Lease::awaitLoss);
        final long token = nextLease().token();
        // The grant's own time is too old by then.
        wire.awaitMore("EXEC", 4);
        untilTrue("the holder renews", () -> info().state() == State.RENEWING);

        final Wire.Gate renewals = InProcessFixture.holdBack(wire, "EXEC");
        // An earlier renewal could otherwise still arrive.
        renewals.awaitReached();
        untilTrue("the holder is silent", () -> info().state() == State.SILENT);

        final ElectionInfo info = info();
        renewals.open();
        assertEquals(new ElectionInfo(name, State.SILENT, "a", token, duration, info.sinceRenewal(), true), info);
    }

    @Test
    void listShowsOldHoldersAndNewerFormats() {
        grantToOldHolder(7, LONG_LEASE);
        assertEquals(new ElectionInfo(name, State.UNKNOWN, "old", 7, LONG_LEASE, null, false), info());

        machines.call("XADD", machines.leases, "*", "quorumlog-election", 2);
        assertEquals(new ElectionInfo(name, State.UNKNOWN, null, 0, Duration.ZERO, null, false), info());
    }

    @Test
    @Tag("slow")
    void evictionFencesAtOnceButItsSuccessorWaitsForTheWork() throws Exception {
        final Wire.Gate cleanup = new Wire.Gate();
        final Election evicted = join(NODE.client(), "a", LONG_LEASE, lease -> {
            lease.awaitLoss();
            cleanup.pass("");
        });
        final Lease first = nextLease();
        final Wire wire = machines.wire();
        join(machines.client(wire, PATIENCE), "b", SHORT_LEASE, Lease::awaitLoss);

        assertEquals(Optional.of("a"), ElectionAdmin.evict(NODE.client(), name));

        assertFalse(machines.ids(machines.leases).contains(first.token() + "-0"));
        cleanup.awaitReached();
        assertThrows(LeaseLostException.class, () -> first.add(output, Map.of("a", "b")));
        wire.awaitMore("XREAD", 2);
        assertEquals(State.EVICTED, info().state());
        assertEquals(List.of(), List.copyOf(granted));
        cleanup.open();
        assertTrue(nextLease().token() > first.token());
        assertFalse(evicted.ended().isDone());
    }

    @Test
    @Tag("slow")
    void successorOfAnEvictedHolderThatNeverAnswersWaitsForAWholeLease() throws Exception {
        grantToOldHolder(7, SHORT_LEASE);
        final long startNs = System.nanoTime();

        ElectionAdmin.evict(NODE.client(), name);
        join("b", LONG_LEASE);

        nextLease();
        assertTrue(System.nanoTime() - startNs >= SHORT_LEASE.toNanos());
    }

    @Test
    void repeatOfAnEvictionSparesTheSuccessor() throws Exception {
        grantToOldHolder(7, LONG_LEASE);
        final Wire wire = machines.wire();
        wire.once("EXEC", node -> {
            node.call();
            grantToOldHolder(8, LONG_LEASE);
            return null;
        });

        assertEquals(Optional.of("old"), ElectionAdmin.evict(machines.client(wire, PATIENCE), name));

        assertEquals(List.of("8-0"), machines.ids(machines.leases));
    }

    @Test
    void newElectionIsProtectedUntilItIsDeletedOnPurpose() throws Exception {
        final Election election = join("a", LONG_LEASE);
        final Lease lease = nextLease();
        lease.add(output, Map.of("a", "b"));
        election.close();
        assertProtected(machines.leases);
        assertProtected(writes);
        assertEquals(new ElectionInfo(name, State.FREE, null, lease.token(), Duration.ZERO, null, true), info());
        assertEquals(Optional.empty(), ElectionAdmin.evict(NODE.client(), name));

        assertEquals(lease.token(), ElectionAdmin.delete(NODE.client(), name, wait -> fail("it was released")));

        assertEquals(0L, machines.call("EXISTS", machines.leases, writes));
        assertThrows(NoSuchElementException.class, () -> ElectionAdmin.evict(NODE.client(), name));
    }

    @Test
    void streamOfWritesIsDeletedEvenWithoutALease() {
        machines.call("XADD", writes, "7-1", "quorumlog-election", 1);
        machines.call("XPROTECT", writes, "ON");

        ElectionAdmin.delete(NODE.client(), name, wait -> fail("there is no lease"));

        assertEquals(0L, machines.call("EXISTS", machines.leases, writes));
    }

    @Test
    @Tag("slow")
    void electionWithALiveHolderIsNotDeleted() throws Exception {
        join("a", Duration.ofSeconds(10));
        final Lease lease = nextLease();

        assertThrows(IllegalStateException.class, () -> ElectionAdmin.delete(NODE.client(), name, wait -> {}));

        lease.add(output, Map.of("still", "held"));
    }

    @Test
    void deletionWaitsForADeadHoldersLeaseAndYieldsToALateGrant() throws Exception {
        final Duration lease = Duration.ofMillis(300);
        grantToOldHolder(7, lease);
        final Wire wire = machines.wire();
        final QuorumLogClient client = machines.client(wire, PATIENCE);
        wire.once("EXEC", node -> {
            grantToOldHolder(8, lease);
            return node.call();
        });
        assertThrows(IllegalStateException.class, () -> ElectionAdmin.delete(client, name, wait -> {}));
        final long startNs = System.nanoTime();

        wire.once("EXEC", Wire.LOSE_REPLY);
        assertEquals(8, ElectionAdmin.delete(client, name, wait -> assertEquals(lease, wait)));

        assertTrue(System.nanoTime() - startNs >= lease.toNanos());
        assertEquals(0L, machines.call("EXISTS", machines.leases));
    }

    @Test
    void standbyProtectsAnElectionThatAnEarlierReleaseHasStored() {
        grantToOldHolder(7, LONG_LEASE);
        machines.call("XADD", writes, "7-1", "quorumlog-election", 1);

        join("a", LONG_LEASE);

        untilTrue("the protection", () -> info().isProtected());
        assertProtected(machines.leases);
        assertProtected(writes);
        assertEquals("old", info().holder());
    }

    @Test
    void operatorProtectsAnElectionWithoutCandidatesOrWrites() {
        grantToOldHolder(7, LONG_LEASE);

        ElectionAdmin.protect(NODE.client(), name);

        assertProtected(machines.leases);
    }

    @Test
    void electionWhoseWritesExpireIsNotProtected() {
        grantToOldHolder(7, LONG_LEASE);
        machines.call("XADD", writes, "7-1", "quorumlog-election", 1);
        machines.call("EXPIRE", writes, 3600);

        assertThrows(ServerErrorException.class, () -> ElectionAdmin.protect(NODE.client(), name));

        assertFalse(info().isProtected());
        assertEquals(1L, machines.call("PERSIST", writes));
    }

    @Test
    void electionThatCannotBeProtectedWholeStaysUnprotectedAndWorks() throws Exception {
        grantToOldHolder(7, Duration.ofMillis(1));
        machines.call("XGROUP", "CREATE", writes, "audit", 0, "MKSTREAM");

        join("a", LONG_LEASE);

        nextLease().add(output, Map.of("a", "b"));
        assertFalse(info().isProtected());
        final List<String> warnings = machines.logged(Level.WARNING);
        assertEquals(1, warnings.size(), warnings::toString);
        assertTrue(warnings.getFirst().endsWith("first send XGROUP DESTROY"), warnings::toString);
    }
}
