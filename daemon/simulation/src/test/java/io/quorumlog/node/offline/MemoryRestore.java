package io.quorumlog.node.offline;

import io.quorumlog.backup.Batches;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.log.MemoryRecordStream;
import io.quorumlog.log.RecoveredLog;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.recovery.Recovery;
import io.quorumlog.raft.Membership;
import io.quorumlog.state.ClusterIdentity;
import java.io.IOException;
import java.io.Writer;
import java.util.ArrayList;
import java.util.List;

/** Runs the product's {@code --list} and {@code --restore} on a chain and a disk that are both in memory. */
public final class MemoryRestore {
    private static final NodeIdentity IDENTITY = new NodeIdentity(1, Membership.of(1));
    private static final MembersEntry MEMBERS =
            new MembersEntry(0, List.of(new MembersEntry.Member(1, false, 0, "peer:1", "client:1")), List.of());

    private final byte[] chain;

    public MemoryRestore(final byte[] chain) {
        this.chain = chain;
    }

    /** The last entry of each point that {@code --list} offers, in ascending order. */
    public List<Long> points() throws IOException {
        final RestoreRange range = new RestoreRange();
        final List<Long> points = new ArrayList<>();
        for (final Batches batch = batches(); batch.next(); ) {
            if (!points.isEmpty() || !range.visit(batch)) {
                points.add(batch.lastIndex());
            }
        }
        return points;
    }

    /** Restores a point, and returns the log as the new member finds it at its start. */
    public ReplicaLog restore(final long lastIndex, final int fileBytes) throws IOException {
        final MemoryRecordStream disk = new MemoryRecordStream(fileBytes);
        final ReplicaLog log = open(disk);
        final BackupReplay replay = new BackupReplay(log, new ClusterIdentity(1, 2, IDENTITY.membership()));
        for (final Batches batch = batches(); batch.next() && batch.lastIndex() <= lastIndex; ) {
            replay.append(batch);
        }
        replay.finish(IDENTITY.nodeId(), MEMBERS, false, Writer.nullWriter());
        disk.flushed(disk.lastSeq());
        log.onFlushed(log.lastRecordSeq());
        log.trimming().dropTrimmed(Long.MAX_VALUE);
        log.lastMark();
        disk.crash(MemoryRecordStream.CrashFate.ALL_SURVIVES);
        return open(disk);
    }

    private static ReplicaLog open(final MemoryRecordStream disk) {
        final RecoveredLog recovered = Recovery.recover(disk.storedFiles(), IDENTITY, Integer.MAX_VALUE);
        disk.reopen(recovered);
        return new ReplicaLog(disk, recovered, IDENTITY);
    }

    private Batches batches() throws IOException {
        final Batches batches = new Batches(0);
        batches.add(chain, chain.length);
        return batches;
    }
}
