package io.quorumlog.stream.plain;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.PlainRun;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.ReadPending;
import io.quorumlog.raft.Invariant;
import io.quorumlog.stream.StreamWriter;
import io.quorumlog.stream.Streams;
import io.quorumlog.stream.index.StreamId;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.stream.index.StreamTree;
import io.quorumlog.table.Proposer;
import org.agrona.ExpandableArrayBuffer;

/**
 * Makes a leader copy plain entries into {@link PlainRun}s, in the order of the log. Its only state is the stream's last ID, so a new
 * leader continues where the log ends. The table must be ready. Only the methods that write select the stream, because a
 * command may ask the others for the text of a refusal while its own stream is selected.
 *
 * <p>Entries are copied because gaps in the log or rewritten files would need new formats for replication, recovery and
 * backups.
 */
public final class PlainCarrier {
    private final ReplicaLog log;
    private final Proposer proposer;
    private final Streams streams;
    private final CarriedEntries carried;
    private final StreamRow stream;
    private final StreamWriter writer;
    private final int runBytes;
    private final EntryCursor cursor = new EntryCursor(1);
    private final LogRecord view = new LogRecord();
    private final StreamId id = new StreamId();
    private final ExpandableArrayBuffer run = new ExpandableArrayBuffer();

    // The run that is being collected.
    private int length;
    private long last;

    public PlainCarrier(
            final ReplicaLog log,
            final Proposer proposer,
            final Streams streams,
            final CarriedEntries carried,
            final int runBytes) {
        this.log = log;
        this.proposer = proposer;
        this.streams = streams;
        this.carried = carried;
        this.runBytes = runBytes;
        stream = streams.row();
        writer = streams.writer();
    }

    /** The first untrimmed plain entry that is not carried completely; above the log's last index if there is none. */
    public long next() {
        final long first = Math.max(log.nextFirstIndex(), log.firstIndex());
        final long lastCarried = carried.lastId().ms();
        if (lastCarried >= first && log.reader().recordLength(lastCarried) > carriedBytesOf(lastCarried)) {
            return lastCarried;
        }
        final long from = Math.max(first, lastCarried + 1);
        return log.lastClientIndex() < from ? log.lastIndex() + 1 : log.nextClientIndex(from);
    }

    /** How much of the {@link #next} entry is not carried yet. */
    public long bytesLeftOf(final long next) {
        return log.reader().recordLength(next) - carriedBytesOf(next);
    }

    private long carriedBytesOf(final long index) {
        return nextPieceOf(index) * runBytes;
    }

    private long nextPieceOf(final long index) {
        final StreamId lastId = carried.lastId();
        return index == lastId.ms() ? lastId.sequence() + 1 : 0;
    }

    /**
     * Appends one run, as a batch of its own. Raft must accept control entries.
     *
     * @param next the result of {@link #next}
     * @param end above that, and at most one above the commit index; the run has only entries below it
     */
    public void carry(final long next, final long end) {
        final long previous = log.lastClientIndexAtMost(next - 1);
        final long bytesBefore = carried.totalBytes();
        final long piece = nextPieceOf(next);
        collect(next, end, (int) carriedBytesOf(next));
        PlainRun.encodeHeader(run, last, piece, previous, bytesBefore);

        streams.selectRuns();
        final int payloadLength = PlainRun.RECORDS_OFFSET + length;
        final int nodes = streams.index().nodesForAdd(stream);
        final int listBytes = nodes * streams.index().maxListBytes();
        Invariant.check(
                proposer.reserveControl(1 + nodes, payloadLength + listBytes, listBytes + writer.changeBytes()),
                "Raft refuses a run");
        stream.add(last, piece, proposer.appendReferenced(RecordKind.COPY, run, payloadLength));
        streams.index().closeFullLevels(stream, false);
        writer.store();
        writer.endBatch();
    }

    /** Collects whole records, or one piece of a large one. If a later record can't be read now, the run ends before it. */
    private void collect(final long from, final long end, final int skippedBytes) {
        length = 0;
        cursor.seek(from);
        try {
            while (length < runBytes
                    && read(end, skippedBytes)
                    && (length == 0 || length + view.length() <= runBytes)) {
                final int bytes = Math.min(runBytes, view.length() - skippedBytes);
                run.putBytes(PlainRun.RECORDS_OFFSET + length, view.buffer(), skippedBytes, bytes);
                length += bytes;
                last = view.index();
                if (skippedBytes > 0) {
                    return;
                }
            }
        } catch (ReadPending | DamagedLogException e) {
            if (length == 0) {
                throw e;
            }
        }
    }

    /** Verifies a large record only for its first and its last piece, because doing so for each would take quadratic time. */
    private boolean read(final long end, final int skippedBytes) {
        final boolean isInner = skippedBytes > 0 && bytesLeftOf(cursor.index()) > runBytes;
        return isInner ? log.reader().skip(cursor, end - 1, view) : log.reader().read(cursor, end - 1, view);
    }

    /**
     * Removes the runs whose records a committed trim has deleted. Their files stay until they are cleaned, so the stream's highest deleted
     * ID notes the end of the log, as its sequence number. Raft must accept control entries.
     */
    public void dropDeleted() {
        if (!carried.hasDeletedRecord()) {
            return;
        }
        streams.selectRuns();
        final StreamTree tree = streams.tree();
        final long count = tree.rankFrom(id.set(log.plainTrimPoint(), 0)) - tree.first();
        Invariant.check(proposer.reserveControl(0, 0, writer.changeBytes()), "Raft refuses to drop runs");
        writer.trim(count);
        stream.maxDeletedId.set(0, log.lastIndex());
        writer.store();
        writer.endBatch();
    }
}
