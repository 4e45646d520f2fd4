package io.quorumlog.stream.plain;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.PlainRun;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamReader;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.stream.index.StreamTree;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.WorkBudget;
import org.agrona.DirectBuffer;
import org.agrona.collections.Long2LongHashMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Finds plain entries in this member's {@link PlainRun}s. Even an uncommitted run holds only committed entries, so no leader is needed.
 * All readers of a node share one instance, and its position holds only until the caller returns. Every search needs {@link #isReady},
 * and may read the log.
 */
public final class CarriedEntries {
    private static final int MAX_KNOWN_TIMES = 1024;
    private static final long NO_TIME = Long.MIN_VALUE;
    private static final int RECORDS = LogRecord.HEADER_LENGTH + PlainRun.RECORDS_OFFSET;

    private final ReplicaLog log;
    private final Streams streams;
    private final RowMap rows;
    private final int runBytes;
    private final StreamReader reader;
    private final StreamTree tree;
    private final StreamRow stream = new StreamRow();
    private final Row row = new Row();
    private final StreamId id = new StreamId();
    private final LogRecord record = new LogRecord();
    private final UnsafeBuffer piece = new UnsafeBuffer(0, 0);

    /** Timestamps by index. A search by time starts again after each disk read, and the caches may not hold all its runs. */
    private final Long2LongHashMap times = new Long2LongHashMap(NO_TIME);

    // A copy of the last run, so that its checksum is verified once for all its records. Of a large record, it is the
    // first piece.
    private final UnsafeBuffer records;
    private long loadedVersion = -1;
    private long runPrevious;
    private long runLast;
    private long runBytesBefore;

    // The position in that run.
    private int offset;
    private long previous;

    public CarriedEntries(
            final ReplicaLog log, final ReplicatedTable table, final Proposer proposer, final Streams streams) {
        this.log = log;
        this.streams = streams;
        rows = table.rows();
        runBytes = table.limits().runBytes();
        reader = new StreamReader(
                log, proposer, new WorkBudget(rows, table.limits().streamSeeks()), 0);
        tree = new StreamTree(reader);
        records = new UnsafeBuffer(new byte[runBytes]);
    }

    /** Whether plain entries that are not deleted have left the log, or are about to. It needs no table. */
    public boolean exist() {
        return log.keepsPlainBelow(log.nextFirstIndex());
    }

    public boolean isReady() {
        return streams.isReady();
    }

    /** Moves to the first whole record from an index on. Returns false if there is none. */
    public boolean seek(final long index) {
        final boolean isLoaded = loadedVersion == rows.version() && index > runPrevious && index <= runLast;
        if (!isLoaded && !load(index)) {
            return false;
        }
        if (index <= previous) {
            rewind();
        }
        while (PlainRun.recordIndex(records, offset) < index) {
            previous = PlainRun.recordIndex(records, offset);
            offset += PlainRun.recordLength(records, offset);
        }
        record.wrap(records, offset, Math.min(runBytes, PlainRun.recordLength(records, offset)));
        return true;
    }

    /** The record that {@link #seek} has found. It covers only the first piece of a large one. */
    public LogRecord record() {
        return record;
    }

    /** The index of the plain entry before {@link #record()}. If that is not below the index that was sought, entries are missing. */
    public long previousIndex() {
        return previous;
    }

    private void rewind() {
        offset = 0;
        previous = runPrevious;
    }

    /** Passes over a large record that lacks pieces, because it is still being carried or a recovery has lost them. */
    private boolean load(final long index) {
        readTree();
        for (long rank = tree.rankFrom(id.set(index, 0)); rank < tree.end(); ) {
            final long runIndex = tree.find(rank);
            final long last = tree.id().ms();
            final boolean isFirstPiece = tree.id().sequence() == 0;
            final long end = tree.rankFrom(id.set(last + 1, 0));
            final LogRecord run = reader.message(runIndex, true);
            if (isFirstPiece && (end - rank) * runBytes >= PlainRun.recordLength(run.buffer(), RECORDS)) {
                records.putBytes(0, run.buffer(), RECORDS, PlainRun.recordBytes(run));
                runPrevious = PlainRun.previousIndex(run);
                runBytesBefore = PlainRun.bytesBefore(run);
                runLast = last;
                loadedVersion = rows.version();
                rewind();
                return true;
            }
            rank = end;
        }
        return false;
    }

    private void readTree() {
        stream.findRuns(rows, row);
        streams.index().readRoot(stream, tree.root);
        tree.withTrimmed(stream.trimmed);
    }

    /** The bytes of a whole record from an offset to the end of their piece. They are valid until the log is used again. */
    public DirectBuffer bytesOf(final long index, final int from) {
        if (from < runBytes) {
            seek(index);
            piece.wrap(record.buffer(), from, record.length() - from);
        } else {
            readTree();
            final LogRecord run = reader.message(tree.indexOf(id.set(index, from / runBytes)), true);
            piece.wrap(run.buffer(), RECORDS + from % runBytes, PlainRun.recordBytes(run) - from % runBytes);
        }
        return piece;
    }

    /** The index of the first carried entry that is not deleted and has at least this timestamp; otherwise {@link Long#MAX_VALUE}. */
    public long firstIndexAt(final long timestampMs) {
        readTree();
        final long first = tree.rankFrom(id.set(log.plainTrimPoint(), 0));
        long low = first;
        for (long high = tree.end(); low < high; ) {
            final long middle = (low + high) >>> 1;
            if (timestampOf(lastIndexOf(middle)) < timestampMs) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        for (long index = low == first ? log.plainTrimPoint() : lastIndexOf(low - 1) + 1; seek(index); ) {
            if (record.timestampMs() >= timestampMs) {
                return record.index();
            }
            index = record.index() + 1;
        }
        return Long.MAX_VALUE;
    }

    private long lastIndexOf(final long rank) {
        tree.find(rank);
        return tree.id().ms();
    }

    private long timestampOf(final long index) {
        if (!times.containsKey(index)) {
            if (!seek(index)) {
                return Long.MAX_VALUE;
            }
            if (times.size() == MAX_KNOWN_TIMES) {
                times.clear();
            }
            times.put(index, record.timestampMs());
        }
        return times.get(index);
    }

    /** The size of the records that are not deleted; {@link Long#MAX_VALUE} if damage hides it. */
    public long liveBytes() {
        try {
            return seek(log.plainTrimPoint()) ? totalBytes() - runBytesBefore - offset : 0;
        } catch (DamagedLogException e) {
            return Long.MAX_VALUE;
        }
    }

    /** The ID of the newest run, even if that was dropped. It holds until the next call. */
    StreamId lastId() {
        stream.findRuns(rows, row);
        return stream.lastId;
    }

    /** See {@link PlainRun#bytesBefore}. This is its value for the next run. */
    long totalBytes() {
        readTree();
        if (stream.length == 0) {
            return 0;
        }
        final LogRecord last = reader.message(tree.find(tree.end() - 1), true);
        return PlainRun.bytesBefore(last) + PlainRun.recordBytes(last);
    }

    /** Whether the stream still has a record that a committed trim has deleted. */
    boolean hasDeletedRecord() {
        readTree();
        try {
            return stream.length > 0
                    && (lastIndexOf(tree.first()) < log.plainTrimPoint()
                            || (seek(1) && record.index() < log.plainTrimPoint()));
        } catch (DamagedLogException e) {
            return true;
        }
    }

    /** Whether the log's files may hold a run with a deleted record. See {@link PlainCarrier#dropDeleted}. */
    public boolean mayKeepDeletedRecords() {
        if (log.plainTrimPoint() == 1) {
            return false;
        }
        return !isReady() || hasDeletedRecord() || stream.maxDeletedId.sequence() > log.baseIndex();
    }
}
