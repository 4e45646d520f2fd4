package io.quorumlog.writer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.DiskWait;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.WorkBudget;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Records writers' sequence numbers, on the leader. Nothing is appended twice, because a leader appends only numbers above
 * the last one in its own log, and every log with that entry has the same entries before it. Does not allocate.
 *
 * <p>{@link #select} chooses the writer that the other methods concern. The table must be ready.
 */
public final class Writers {
    /** Upper bound on the encoded change for one entry. */
    public static final int EFFECT_BYTES = TableEntry.EFFECT_HEADER_LENGTH + WriterRow.KEY_LENGTH + WriterRow.EPOCH;

    private static final long NONE = -1;

    private final ReplicaLog log;
    private final ReplicatedTable table;
    private final RowMap rows;
    private final Proposer proposer;
    private final WriterRegistry registry;
    private final RunReader runs;
    private final UnsafeBuffer key = new UnsafeBuffer(new byte[WriterRow.KEY_LENGTH]);
    private final UnsafeBuffer patch = new UnsafeBuffer(new byte[WriterRow.EPOCH]);
    private final Row row = new Row();
    private final WriterRow value = new WriterRow(patch);

    private long selected = NONE;
    private long selectedVersion;

    /** {@code seed} is for the IDs of new writers, and must differ at every start. */
    public Writers(final ReplicaLog log, final ReplicatedTable table, final Proposer proposer, final long seed) {
        this.log = log;
        this.table = table;
        this.proposer = proposer;
        rows = table.rows();
        registry = new WriterRegistry(log, table, proposer, seed);
        runs = new RunReader(log, new WorkBudget(table.rows(), table.limits().searchReads()));
    }

    public boolean isReady() {
        return table.isReady();
    }

    public WriterRegistry registry() {
        return registry;
    }

    /** Returns false if there is no writer with this ID. */
    public boolean select(final long writer) {
        if (writer == selected && rows.version() == selectedVersion) {
            return true;
        }
        WriterRow.putKey(key, writer);
        final boolean exists = rows.find(key, 0, WriterRow.KEY_LENGTH, row)
                && WriterRow.id(
                                key,
                                1,
                                value.wrap(row.buffer(), row.valueOffset(), row.valueLength())
                                        .epoch())
                        == writer;
        selected = exists ? writer : NONE;
        selectedVersion = rows.version();
        return exists;
    }

    /** The highest sequence number that is used or given up. */
    public long lastSeq() {
        return value.lastSeq();
    }

    /** Records that the next entry of the log has this number. {@link #EFFECT_BYTES} must be reserved. */
    public void record(final long seq) {
        final long index = log.lastIndex() + 1;
        final int length = value.runLength();
        patch.putLong(WriterRow.LAST_SEQ, seq, LITTLE_ENDIAN);
        // A batch ends with a table entry, so a run whose indexes continue is in the open batch.
        if (length > 0 && index == value.runFirstIndex() + length && seq - length == value.runFirstSeq()) {
            patch.putShort(WriterRow.RUN_LENGTH, (short) (length + 1), LITTLE_ENDIAN);
            proposer.amendPatch(row, patch, WriterRow.RUN_NUMBER);
            return;
        }
        final int number = value.runNumber() + 1;
        final int changedLinks = length == 0 ? 0 : WriterRow.height(value.runNumber());
        final int links = Math.max(changedLinks, WriterRow.height(number));
        patch.putShort(WriterRow.RUN_LENGTH, (short) 1, LITTLE_ENDIAN);
        patch.putInt(WriterRow.RUN_NUMBER, number, LITTLE_ENDIAN);
        patch.putLong(WriterRow.RUN_FIRST_SEQ, seq, LITTLE_ENDIAN);
        patch.putLong(WriterRow.RUN_FIRST_INDEX, index, LITTLE_ENDIAN);
        for (int level = 0; level < links; level++) {
            final long link = level < changedLinks ? value.runFirstIndex() : value.link(level);
            patch.putLong(WriterRow.FIRST_LINK + level * Long.BYTES, link, LITTLE_ENDIAN);
        }
        proposer.patch(row, patch, WriterRow.FIRST_LINK + links * Long.BYTES);
    }

    /** Gives up all unused numbers up to one above {@link #lastSeq}. Returns false if Raft accepts nothing now. */
    public boolean giveUp(final long seq) {
        if (!proposer.reserveSmallChange(EFFECT_BYTES)) {
            return false;
        }
        patch.putLong(WriterRow.LAST_SEQ, seq, LITTLE_ENDIAN);
        proposer.patch(row, patch, Long.BYTES);
        return true;
    }

    /**
     * Finds the entry of a number up to {@link #lastSeq}.
     *
     * @param search one connection's progress
     * @return its index, or one of the constants of {@link RunSearch}
     */
    public long find(final RunSearch search, final DiskWait disk, final long seq, final long nowNs) {
        proposer.endBatch();
        runs.time(nowNs);
        return search.find(runs, disk, selected, value, seq, log.term());
    }

    /** Appends the selected writer's entry with a new number. Returns false if Raft accepts nothing now. */
    public boolean append(final long seq, final DirectBuffer payload, final int offset, final int length) {
        if (!proposer.reserve(1, length, EFFECT_BYTES)) {
            return false;
        }
        record(seq);
        proposer.appendInBatch(payload, offset, length, true);
        return true;
    }
}
