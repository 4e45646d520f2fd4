package io.quorumlog.bench;

import io.quorumlog.bench.cluster.LocalCluster;
import io.quorumlog.bench.cluster.ProcessGuard;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.raft.Membership;
import io.quorumlog.store.directory.FlushThread;
import io.quorumlog.store.directory.LogDirectory;
import io.quorumlog.store.directory.OpenedLog;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A node's log on real files, without a node. Durability is {@code page-cache}, because this measures what the event
 * loop does. Only the thread that makes it uses and closes it.
 */
final class BenchLog implements AutoCloseable {
    private static final int MAX_RECORD_BYTES = 1024 * 1024;
    private static final long SPACE_PAUSE_NS = 50_000;
    private static final long STOP_TIMEOUT_NS = TimeUnit.SECONDS.toNanos(60);
    private static final long TERM = 1;

    private final ProcessGuard guard;
    private final OpenedLog opened;
    private final FlushThread flushThread;
    private final ReplicaLog log;
    private final UnsafeBuffer payload;
    private volatile StorageException failure;

    /** @param payloadBytes payload of each entry */
    BenchLog(final int payloadBytes) throws IOException {
        final Path directory = LocalCluster.newDirectory("log");
        guard = new ProcessGuard(directory);
        final NodeIdentity identity = new NodeIdentity(1, Membership.of(1));
        opened = LogDirectory.open(directory, identity, MAX_RECORD_BYTES);
        flushThread = new FlushThread(opened, true, () -> {}, e -> failure = e);
        flushThread.start();
        log = new ReplicaLog(opened.stream(), opened.recovered(), identity);
        log.persistHardState(TERM, 1, false);
        payload = new UnsafeBuffer(ByteBuffer.allocateDirect(payloadBytes));
        final byte[] bytes = new byte[payloadBytes];
        new Random(payloadBytes).nextBytes(bytes);
        payload.putBytes(0, bytes);
    }

    ReplicaLog log() {
        return log;
    }

    /** Appends entries as a turn of the loop would. */
    void append(final int entries) {
        while (!log.acceptsEntries()) {
            if (failure != null) {
                throw failure;
            }
            LockSupport.parkNanos(SPACE_PAUSE_NS);
        }
        for (int i = 0; i < entries; i++) {
            log.appendEntry(RecordKind.CLIENT, TERM, 0, payload, 0, payload.capacity());
        }
        flushThread.request(log.lastRecordSeq(), false);
        log.onFlushed(flushThread.flushedSeq());
    }

    @Override
    public void close() {
        flushThread.stop(0, STOP_TIMEOUT_NS);
        opened.close();
        guard.close();
    }
}
