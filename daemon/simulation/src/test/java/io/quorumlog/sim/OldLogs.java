package io.quorumlog.sim;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.MemoryRecordStream;
import io.quorumlog.log.RecoveredLog;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.recovery.Recovery;
import io.quorumlog.raft.Membership;
import io.quorumlog.sim.invariant.ClientPayload;
import io.quorumlog.sim.invariant.ClientRequest;
import io.quorumlog.state.ClusterIdentity;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Fills the founders' disks as an older release leaves them when all members stop at once. Each member has a different part of
 * the first term's entries. The leader of a second term may have appended entries that conflict with those of longer logs.
 */
final class OldLogs {
    private static final int MAX_APPENDS = 30;
    private static final int MAX_PAYLOAD_BYTES = 500;
    private static final long AGE_MS = 10_000;

    private record Entry(long term, byte kind, UnsafeBuffer payload) {}

    private final Simulation simulation;
    private final SimRandom random;
    private final Membership founders;

    OldLogs(final Simulation simulation, final SimRandom random) {
        this.simulation = simulation;
        this.random = random;
        founders = Membership.of(simulation.plan().membership.founders().stream()
                .mapToInt(id -> id)
                .toArray());
    }

    void write() {
        final List<Entry> firstTerm = firstTerm();
        final int size = founders.size();
        // The members are ordered by the lengths of their logs, and the last one has led the first term.
        final int[] ids = Arrays.stream(random.order(size))
                .map(place -> founders.id(place - 1))
                .toArray();
        final int[] lengths =
                random.source().ints(size, 1, firstTerm.size() + 1).sorted().toArray();
        final int onMajority = lengths[(size - 1) / 2];
        final int secondLeader = random.percent(50) ? size / 2 : -1;
        for (int i = 0; i < size; i++) {
            final List<Entry> entries = new ArrayList<>(firstTerm.subList(0, lengths[i]));
            if (i == secondLeader) {
                entries.add(new Entry(2, RecordKind.NO_OP, new UnsafeBuffer(new byte[0])));
                entries.addAll(appends(2));
            }
            final long commitIndex = random.between(0, Math.min(onMajority, lengths[i]));
            if (i <= secondLeader) {
                store(ids[i], 2, ids[secondLeader], entries, commitIndex);
            } else {
                store(ids[i], 1, ids[size - 1], entries, commitIndex);
            }
        }
    }

    /** The cluster has its level from the start, or rises to it. Some logs end in a raise to the oldest level by command. */
    private List<Entry> firstTerm() {
        final int level = simulation.plan().oldLevel;
        final int initialLevel = random.percent(50) ? Level.FIRST : level;
        final List<Entry> entries = new ArrayList<>(List.of(cluster(initialLevel)));
        entries.addAll(appends(1));
        if (initialLevel < level) {
            entries.add(raise(level));
            entries.addAll(appends(1));
        }
        if (random.percent(20)) {
            entries.add(raise(Level.OLDEST));
            entries.addAll(appends(1));
        }
        return entries;
    }

    private Entry cluster(final int level) {
        final byte[] payload = new byte[ClusterIdentity.MAX_LENGTH];
        final ClusterIdentity identity = new ClusterIdentity(1, random.nextLong(), founders, level);
        final int length = identity.encode(new UnsafeBuffer(payload), 0);
        return new Entry(1, RecordKind.CLUSTER, new UnsafeBuffer(payload, 0, length));
    }

    private static Entry raise(final int level) {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[Short.BYTES]);
        payload.putShort(0, (short) level, LITTLE_ENDIAN);
        return new Entry(1, RecordKind.LEVEL, payload);
    }

    /** The invariants take these entries for requests that were never answered. */
    private List<Entry> appends(final long term) {
        final List<Entry> entries = new ArrayList<>();
        for (long left = random.betweenByMagnitude(1, MAX_APPENDS); left > 0; left--) {
            final long number = simulation.nextRequestNumber();
            final byte[] payload = ClientPayload.create(number, random.below(MAX_PAYLOAD_BYTES), random.source());
            simulation.invariants().onRequest(new ClientRequest(ClientRequest.Kind.APPEND, number, 0, payload, 0, 0));
            entries.add(new Entry(term, RecordKind.CLIENT, new UnsafeBuffer(payload)));
        }
        return entries;
    }

    private void store(
            final int id, final long term, final int votedFor, final List<Entry> entries, final long commitIndex) {
        final SimDisk disk = simulation.node(id).disk();
        final MemoryRecordStream stream = disk.stream();
        final NodeIdentity identity = new NodeIdentity(id, founders);
        final RecoveredLog empty = Recovery.recover(stream.storedFiles(), identity, Integer.MAX_VALUE);
        stream.reopen(empty);
        final ReplicaLog log = new ReplicaLog(stream, empty, identity);
        log.persistHardState(term, votedFor, false);
        final long timestampMs = simulation.node(1).clock().honestMs() - AGE_MS;
        for (final Entry entry : entries) {
            final UnsafeBuffer payload = entry.payload();
            log.appendEntry(entry.kind(), entry.term(), timestampMs, payload, 0, payload.capacity());
            log.onCommit(Math.min(commitIndex, log.lastIndex()));
        }
        log.mark();
        stream.flushed(stream.lastSeq());
        // The invariants must know every disk before the first member starts and reports what is committed.
        disk.reopen(Recovery.recover(stream.storedFiles(), identity, Integer.MAX_VALUE));
        simulation.invariants().onRestart(id, 0);
    }
}
