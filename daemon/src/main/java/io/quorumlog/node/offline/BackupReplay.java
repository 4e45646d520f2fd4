package io.quorumlog.node.offline;

import io.quorumlog.backup.Batches;
import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.MembersEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.state.SnapshotWriter;
import java.io.IOException;
import java.io.Writer;
import java.util.Objects;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/** Replays a backup as a follower would, but under a new identity, and without any address of the original cluster. */
@NullMarked
final class BackupReplay {
    private final ReplicaLog log;
    private final ClusterIdentity cluster;
    private int largestPayload;

    BackupReplay(final ReplicaLog log, final ClusterIdentity cluster) {
        this.log = log;
        this.cluster = cluster;
    }

    /** The log must accept entries. */
    void append(final Batches batch) throws IOException {
        RestoreRange.forEach(batch, entry -> {
            if (entry.term() > log.term()) {
                log.persistHardState(entry.term(), 0, true);
            }
            if (entry.hasMore() && entry.index() == batch.firstIndex()) {
                log.reserveBatch(batch.length());
            }
            append(entry);
        });
        log.onCommit(log.lastIndex());
    }

    private void append(final LogRecord entry) {
        largestPayload = Math.max(largestPayload, entry.payloadLength());
        switch (entry.kind()) {
            case RecordKind.FILE_STATE -> installSnapshot(entry);
            case RecordKind.CLUSTER -> appendIdentity(entry);
            case RecordKind.MEMBERS ->
                log.appendEntry(
                        RecordKind.NO_OP, entry.hasMore(), entry.term(), entry.timestampMs(), entry.buffer(), 0, 0);
            default -> log.appendReplicated(entry);
        }
    }

    private void installSnapshot(final LogRecord original) {
        final SnapshotWriter snapshot = new SnapshotWriter().copy(RestoreRange.snapshot(original), cluster);
        final UnsafeBuffer bytes = new UnsafeBuffer(snapshot.buffer(), 0, snapshot.recordLength());
        LogRecord.encodeHeader(
                bytes,
                0,
                RecordKind.FILE_STATE,
                original.index(),
                original.term(),
                original.timestampMs(),
                bytes,
                LogRecord.HEADER_LENGTH,
                bytes.capacity() - LogRecord.HEADER_LENGTH,
                new Crc32c());
        log.installSnapshot(new LogRecord().wrap(bytes, 0, bytes.capacity()));
    }

    private void appendIdentity(final LogRecord original) {
        final int level = Objects.requireNonNull(
                        ClusterIdentity.decode(original.buffer(), LogRecord.HEADER_LENGTH, original.payloadLength()))
                .level();
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[ClusterIdentity.MAX_LENGTH]);
        final int length =
                new ClusterIdentity(cluster.high(), cluster.low(), cluster.membership(), level).encode(payload, 0);
        // An odd length means that the compaction mode follows.
        payload.putByte(length, original.buffer().getByte(original.length() - 1));
        log.appendEntry(
                RecordKind.CLUSTER,
                original.hasMore(),
                original.term(),
                original.timestampMs(),
                payload,
                0,
                length + original.payloadLength() % 2);
    }

    /** Appends and commits what the new cluster needs after the last batch, and lets the member vote. */
    void finish(final int nodeId, final MembersEntry members, final boolean clearsExpiry, final Writer report)
            throws IOException {
        log.persistHardState(log.term() + SurvivorBatch.TERM_JUMP, nodeId, true);
        RestoredTable.adjust(log, clearsExpiry, report);
        log.reserveBatch(SurvivorBatch.FIXED_BYTES);
        SurvivorBatch.appendLevelAndTrim(log, true, 0);
        final byte[] payload = members.encode();
        log.appendEntry(RecordKind.MEMBERS, log.term(), 0, new UnsafeBuffer(payload), 0, payload.length);
        log.onCommit(log.lastIndex());
        log.persistHardState(log.term(), log.votedFor(), false);
    }

    int largestPayload() {
        return largestPayload;
    }
}
