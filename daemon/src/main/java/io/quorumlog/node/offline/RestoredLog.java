package io.quorumlog.node.offline;

import io.quorumlog.backup.Batches;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.store.directory.FlushThread;
import io.quorumlog.store.directory.OpenedLog;
import java.io.IOException;
import java.security.SecureRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Runs a {@link BackupReplay} on a data directory, and flushes it as it grows. */
@NullMarked
final class RestoredLog implements AutoCloseable {
    private static final int FLUSH_BYTES = 8 << 20;

    final ReplicaLog log;
    final BackupReplay replay;

    private final FlushThread flusher;

    private volatile @Nullable StorageException failure;
    private long requestedSeq;
    private long unflushedBytes;

    RestoredLog(final OpenedLog opened, final NodeIdentity identity) {
        log = new ReplicaLog(opened.stream(), opened.recovered(), identity);
        final SecureRandom random = new SecureRandom();
        replay = new BackupReplay(
                log, new ClusterIdentity(random.nextLong() | 1, random.nextLong(), identity.membership()));
        opened.finishStart();
        final Thread self = Thread.currentThread();
        flusher = new FlushThread(opened, false, () -> LockSupport.unpark(self), e -> failure = e);
        flusher.start();
    }

    void append(final Batches batch) throws IOException {
        await(log::acceptsEntries);
        replay.append(batch);
        unflushedBytes += batch.length();
        if (unflushedBytes >= FLUSH_BYTES) {
            flush();
        }
    }

    /** Waits for the previous flush, and starts the next one. */
    private void flush() {
        await(() -> flusher.flushedSeq() >= requestedSeq);
        log.onFlushed(requestedSeq);
        log.trimming().dropTrimmed(Long.MAX_VALUE);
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

    /** Flushes everything. */
    void finish() {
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
