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
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.client.HistoryChangedException;
import io.quorumlog.client.Replica;
import io.quorumlog.client.UnavailableException;
import io.quorumlog.client.UncertainException;
import io.quorumlog.codec.resp.Reply;
import io.quorumlog.libraries.Wire;
import io.quorumlog.node.InProcessNode;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Snapshots, and what replicas do if their log is trimmed, damaged or replaced. */
@NullMarked
final class ReplicaHistoryTest {
    @RegisterExtension
    static final InProcessNode NODE = new InProcessNode();

    @RegisterExtension
    final InProcessFixture machines = new InProcessFixture(NODE);

    /** Returns a replica with the sum 1, whose first snapshot is stored. */
    private Replica<Counter> started() {
        final Replica<Counter> replica = machines.open();
        replica.propose(add(1));
        machines.awaitFirstSnapshot();
        return replica;
    }

    private String chunksOf(final String snapshot) {
        return "machine:" + machines.name + ":snapshot:" + snapshot;
    }

    @Test
    void overtakenReplicaLoadsASnapshotAndThenProposes() throws IOException {
        final Replica<Counter> ahead = started();
        final Wire wire = machines.wire();
        final Replica<Counter> lagging = machines.open(machines.client(wire, PATIENCE), Counter::new);
        final Wire.Gate reads = InProcessFixture.holdBack(wire, "XREAD");
        reads.awaitReached();
        for (int i = 0; i < 2; i++) {
            ahead.propose(add(10));
            machines.snapshot();
        }

        final CompletableFuture<byte @Nullable []> result = lagging.proposeAsync(add(100));
        wire.awaitMore("EXEC", 2);
        wire.once("XRANGE", node -> "-OOM too many long replies\r\n");
        reads.open();

        assertEquals(121, sumOf(result.join()));
        assertEquals(121, ahead.read(Counter::sum));
        assertEquals(2, ((List<?>) machines.call("KEYS", chunksOf("*"))).size());
        assertEquals(
                -1L,
                machines.call("TTL", chunksOf(machines.ids(machines.snapshots).get(1))));
        assertFalse(ahead.hasDiverged() || lagging.hasDiverged());
        assertEquals(List.of(), machines.errors());
    }

    @Test
    void closingSavesTheSnapshotThatTheReplicaHasOffered() throws IOException {
        final Wire wire = machines.wire();
        final Replica<Counter> replica = machines.open(machines.client(wire, PATIENCE), Counter::new);
        final Wire.Gate mark =
                InProcessFixture.holdBack(wire, "XADD " + machines.log + " * quorumlog-machine 1 kind mark");
        replica.propose(add(1));
        mark.awaitReached();

        final Thread closer = new Thread(replica::close);
        closer.start();
        untilTrue("the closer's wait or end", () -> closer.getState() != Thread.State.RUNNABLE);
        mark.open();

        assertNull(replica.ended().join());
        assertEquals(1, machines.length(machines.snapshots));
    }

    @Test
    void damagedSnapshotIsSkippedForTheOlderOne() {
        final Replica<Counter> replica = started();
        replica.propose(add(10));
        machines.snapshot();
        final String chunks = chunksOf(machines.ids(machines.snapshots).get(1));
        final byte[] data = lastValueOf(machines.client().command("XRANGE", chunks, "-", "+"));
        // Only the checksum can show this change, which is to the sum.
        data[data.length - 1]++;
        machines.callAsOwner("DEL", chunks);
        machines.callAsOwner("XADD", chunks, "0-1", "data", data);

        assertEquals(11, machines.open().read(Counter::sum));
        machines.awaitError("can't restore the snapshot");
    }

    private static byte[] lastValueOf(final Reply reply) {
        return reply instanceof Reply.Array array
                ? lastValueOf(array.values().get(array.values().size() - 1))
                : ((Reply.Bulk) reply).bytes();
    }

    @Test
    void snapshotThatCannotBeRestoredIsNotPublished() {
        final Replica<Counter> replica = machines.open(machines.client(), () -> new Counter() {
            @Override
            public void restore(final DataInputStream in) {}
        });

        replica.propose(add(1));

        machines.awaitError("restore has not read all");
        InProcessFixture.awaitProblem(replica, "restore has not read all");
        assertEquals(List.of(), machines.call("KEYS", "machine:" + machines.name + ":snapshot*"));
        assertEquals(2, sumOf(replica.propose(add(1))));
    }

    @Test
    @Tag("slow")
    void deletedMessageIsRepairedEvenIfTheFirstSnapshotFails() {
        final AtomicInteger failuresLeft = new AtomicInteger();
        final Replica<Counter> replica = machines.open(machines.client(), () -> new Counter() {
            @Override
            public void snapshot(final DataOutputStream out) throws IOException {
                if (failuresLeft.getAndSet(0) > 0) {
                    throw new StackOverflowError("planted");
                }
                super.snapshot(out);
            }
        });
        replica.propose(add(1));
        machines.awaitFirstSnapshot();
        replica.propose(add(10));
        final List<String> ids = machines.ids(machines.log);
        replica.propose(add(100));

        failuresLeft.set(1);
        machines.callAsOwner("XDEL", machines.log, ids.get(ids.size() - 1));

        machines.awaitError("planted");
        untilTrue("the repair", () -> machines.length(machines.snapshots) == 2);
        assertEquals(111, machines.open().read(Counter::sum));
    }

    @Test
    void gapThatNoSnapshotCoversIsNeverSkipped() throws IOException {
        final Replica<Counter> ahead = started();
        final Wire wire = machines.wire();
        final Replica<Counter> lagging = machines.open(machines.client(wire, PATIENCE), Counter::new);
        final Wire.Gate reads = InProcessFixture.holdBack(wire, "XREAD");
        reads.awaitReached();
        ahead.propose(add(10));
        ahead.propose(add(100));
        ahead.close();
        final List<String> ids = machines.ids(machines.log);

        machines.callAsOwner("XDEL", machines.log, ids.get(ids.size() - 2));
        reads.open();

        assertInstanceOf(HistoryChangedException.class, failureOf(lagging.ended()));
        final IllegalStateException refusal = assertThrows(IllegalStateException.class, () -> machines.open());
        assertInstanceOf(HistoryChangedException.class, refusal.getCause());
    }

    @Test
    void logThatIsDeletedAloneIsNotCreatedAgain() {
        final Replica<Counter> replica = started();

        machines.callAsOwner("DEL", machines.log);

        assertThrows(IllegalStateException.class, () -> replica.read(Counter::sum));
        assertInstanceOf(HistoryChangedException.class, failureOf(replica.ended()));
        assertThrows(IllegalStateException.class, () -> machines.open());
        assertEquals(0L, machines.call("EXISTS", machines.log));
    }

    @Test
    void replicaNeitherWritesNorReadsANewMachineWithItsName() throws IOException {
        started().close();
        final Wire wire = machines.wire();
        final Replica<Counter> old = machines.open(machines.client(wire, PATIENCE), Counter::new);
        final Wire.Gate reads = InProcessFixture.holdBack(wire, "XREAD");
        reads.awaitReached();
        machines.callAsOwner("DEL", machines.snapshots);
        machines.callAsOwner("DEL", machines.log);
        final Replica<Counter> fresh = started();

        final CompletableFuture<byte @Nullable []> result = old.proposeAsync(add(100));
        wire.awaitMore("EXEC", 2);
        reads.open();

        assertTrue(String.valueOf(failureOf(old.ended()).getMessage()).contains("created again"));
        assertTrue(
                failureOf(result) instanceof UnavailableException || failureOf(result) instanceof UncertainException);
        assertEquals(1, fresh.read(Counter::sum));
    }

    @Test
    void newerFormatStopsTheReplica() {
        final Replica<Counter> replica = started();

        machines.callAsOwner("XADD", machines.log, "*", "quorumlog-machine", 3, "kind", "commands");

        assertTrue(String.valueOf(failureOf(replica.ended()).getMessage()).contains("newer quorumlog-client"));
    }
}
