package io.quorumlog.node.offline;

import io.quorumlog.backup.Batches;
import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.state.SnapshotWriter;
import io.quorumlog.store.directory.FlushThread;
import io.quorumlog.store.directory.OpenedLog;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Replays a backup as a follower would, but under a new identity, and without any address of the original cluster. */
@NullMarked
final class RestoredLog implements AutoCloseable {
    private static final int FLUSH_BYTES = 8 << 20;

    final ReplicaLog log;
    int largestPayload;

    private final FlushThread flusher;
    private final ClusterIdentity cluster;
    private volatile @Nullable StorageException failure;
    private long requestedSeq;
    private long unflushedBytes;

    RestoredLog(final OpenedLog opened, final NodeIdentity identity) {
        log = new ReplicaLog(opened.stream(), opened.recovered(), identity);
        final SecureRandom random = new SecureRandom();
        cluster = new ClusterIdentity(random.nextLong() | 1, random.nextLong(), identity.membership());
        opened.finishStart();
        final Thread self = Thread.currentThread();
        flusher = new FlushThread(opened, false, () -> LockSupport.unpark(self), e -> failure = e);
        flusher.start();
    }

    void append(final Batches batch) throws IOException {
        await(log::acceptsEntries);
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
        unflushedBytes += batch.length();
        if (unflushedBytes >= FLUSH_BYTES) {
            flush();
        }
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

    /** Waits for the previous flush, and starts the next one. */
    private void flush() {
        await(() -> flusher.flushedSeq() >= requestedSeq);
        log.onFlushed(requestedSeq);
        log.dropTrimmed(Long.MAX_VALUE);
        requestedSeq = log.lastRecordSeq();
        flusher.request(requestedSeq, true);
        unflushedBytes = 0;
    }

    private void await(final BooleanSupplier condition) {
        while (failure == null && !condition.getAsBoolean()) {
            LockSupport.parkNanos(1_000_000);
        }
        final StorageException failed = failure;
        if (failed != null) {
            throw failed;
        }
    }

    /** Commits and flushes everything, and lets the member vote. */
    void finish() {
        log.onCommit(log.lastIndex());
        log.persistHardState(log.term(), log.votedFor(), false);
        flush();
        await(() -> flusher.flushedSeq() >= requestedSeq);
        log.onFlushed(requestedSeq);
        log.lastMark();
    }

    @Override
    public void close() {
        if (!flusher.stop(log.lastRecordSeq(), TimeUnit.MINUTES.toNanos(10))) {
            throw new StorageException("the restored log could not be flushed");
        }
    }
}
