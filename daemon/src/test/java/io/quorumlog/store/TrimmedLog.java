package io.quorumlog.store;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.raft.Membership;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.store.directory.LogDirectory;
import io.quorumlog.store.directory.OpenedLog;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A log of small files, written through the real store. Its cluster is of the level at which logs may be trimmed. Each
 * entry names its index.
 */
public final class TrimmedLog implements AutoCloseable {
    public static final NodeIdentity IDENTITY = WrittenLog.IDENTITY;

    private static final int RECORD_BYTES_A_FILE = 4 * 1024;
    private static final UnsafeBuffer PAYLOAD = new UnsafeBuffer(new byte[ClusterIdentity.MAX_LENGTH]);

    public final OpenedLog opened;
    public final ReplicaLog log;

    /** Opens a directory. If it is empty, founds a cluster. */
    public TrimmedLog(final Path directory) {
        this(LogDirectory.open(directory, IDENTITY, StoreLayout.MIB));
    }

    TrimmedLog(final OpenedLog opened) {
        this.opened = opened;
        log = new ReplicaLog(new SmallFiles(opened.stream(), RECORD_BYTES_A_FILE), opened.recovered(), IDENTITY);
        if (log.lastIndex() == 0) {
            log.persistHardState(1, 2, false);
            final int length = new ClusterIdentity(1, 2, Membership.of(1, 2, 3), Level.RETENTION).encode(PAYLOAD, 0);
            log.appendEntry(RecordKind.CLUSTER, 1, 0, PAYLOAD, 0, length);
            commitAll();
        }
    }

    /** Appends entries, each committed at once, until the log is in this file. */
    public TrimmedLog fillTo(final int file) {
        while (opened.stream().currentFile() < file) {
            append();
        }
        return this;
    }

    public void append() {
        final byte[] payload = ("entry " + (log.lastIndex() + 1)).getBytes(US_ASCII);
        log.appendEntry(RecordKind.CLIENT, log.term(), 1000, new UnsafeBuffer(payload), 0, payload.length);
        commitAll();
    }

    /** Trims all entries before an index, and has the disk know. */
    public TrimmedLog trim(final long first) {
        PAYLOAD.putLong(0, first, LITTLE_ENDIAN);
        log.appendEntry(RecordKind.TRIM, log.term(), 1000, PAYLOAD, 0, Long.BYTES);
        commitAll();
        settle();
        return this;
    }

    /** Counts everything as flushed, as a flush thread would, and writes a mark about it. */
    public void settle() {
        log.mark();
        commitAll();
    }

    private void commitAll() {
        opened.records().write();
        log.onFlushed(log.lastRecordSeq());
        log.onCommit(log.lastIndex());
    }

    /** The client entries that readers may have. */
    public List<String> entries() {
        final List<String> entries = new ArrayList<>();
        final EntryCursor cursor = new EntryCursor(log.firstIndex());
        final LogRecord record = new LogRecord();
        while (log.reader().read(cursor, log.lastIndex(), record)) {
            final byte[] payload = new byte[record.payloadLength()];
            record.buffer().getBytes(LogRecord.HEADER_LENGTH, payload);
            entries.add(new String(payload, US_ASCII));
        }
        return entries;
    }

    @Override
    public void close() {
        opened.close();
    }
}
