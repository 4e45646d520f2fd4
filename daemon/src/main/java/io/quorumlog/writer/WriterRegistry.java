package io.quorumlog.writer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.US_ASCII;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.table.Proposer;
import io.quorumlog.table.ReplicatedTable;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowMap;
import io.quorumlog.table.TableLimits;
import io.quorumlog.table.TableShare;
import java.util.SplittableRandom;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/** Creates, lists and removes writers. The table must be ready. The caller ends the batch. */
public final class WriterRegistry {
    public static final int MAX_NAME_LENGTH = 64;
    /** IDs are below this. */
    public static final long ID_LIMIT = 1L << (Integer.SIZE + WriterRow.EPOCH_BITS);

    /** The length of {@link #endAll}'s result. */
    public static final int END_ALL_LENGTH = TableEntry.EFFECTS_OFFSET + 2 * (TableEntry.EFFECT_HEADER_LENGTH + 1);

    private static final int MAX_ROW_BYTES = WriterRow.KEY_LENGTH + WriterRow.NAME + MAX_NAME_LENGTH;
    /** Upper bound on the changes of one operation: two rows. */
    private static final int EFFECT_BYTES = 2 * MAX_ROW_BYTES;

    /** Per iteration; about a millisecond. */
    private static final int MAX_SCANNED_ROWS = 64 * 1024;

    /** A full table evicts no unnamed writers below this number, because they may all be in use. */
    private static final int GUARANTEED_UNNAMED = 1024;

    private final ReplicaLog log;
    private final RowMap rows;
    private final TableLimits limits;
    private final Proposer proposer;
    /** IDs are random, because a log index could be used again after a cluster was restored from a backup. */
    private final SplittableRandom random;

    private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[MAX_ROW_BYTES]);
    private final Row row = new Row();
    private final WriterRow value = new WriterRow(scratch);
    private long iterationNs;
    private int scannedRows;

    WriterRegistry(final ReplicaLog log, final ReplicatedTable table, final Proposer proposer, final long seed) {
        this.log = log;
        this.proposer = proposer;
        rows = table.rows();
        limits = table.limits();
        random = new SplittableRandom(seed);
    }

    /** The payload of a table entry that removes all writers, for a log without a running leader. */
    public static DirectBuffer endAll(final long lastClientIndex) {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[END_ALL_LENGTH]);
        payload.putLong(0, lastClientIndex, LITTLE_ENDIAN);
        int at = TableEntry.EFFECTS_OFFSET;
        for (final byte type : new byte[] {WriterRow.TYPE, WriterRow.NAME_TYPE}) {
            payload.putByte(at, TableEntry.CLEAR);
            payload.putShort(at + TableEntry.KEY_LENGTH_OFFSET, (short) 1, LITTLE_ENDIAN);
            payload.putByte(at + TableEntry.EFFECT_HEADER_LENGTH, type);
            at += TableEntry.EFFECT_HEADER_LENGTH + 1;
        }
        return payload;
    }

    /** The writer with this ID, or the one that has taken over its name; null if there is neither. */
    public @Nullable WriterInfo holderOf(final long writer) {
        if (!findRow(writer)) {
            return null;
        }
        final WriterInfo info = info();
        return info.id() == writer || (info.isNamed() && !EndedWriters.isEnded(info.name())) ? info : null;
    }

    public @Nullable WriterInfo named(final String name) {
        return rows.find(scratch, 0, putNameKey(name), row) && findRow(WriterRow.id(row.buffer(), row.valueOffset(), 0))
                ? info()
                : null;
    }

    /** The next writer in the order of IDs; the first one after 0. */
    public @Nullable WriterInfo after(final long writer) {
        WriterRow.putKey(scratch, writer);
        return rows.findAfter(scratch, 0, WriterRow.KEY_LENGTH, row) && isWriter() ? info() : null;
    }

    public int count() {
        return rows.count(WriterRow.TYPE);
    }

    public int maxNamed() {
        return limits.namedWriters();
    }

    public boolean hasRoomForName() {
        return rows.count(WriterRow.NAME_TYPE) < limits.namedWriters();
    }

    /** Whether an unnamed writer must wait for the next iteration, because each eviction scans all writers. */
    public boolean mustWaitToEvict(final long nowNs) {
        if (nowNs != iterationNs) {
            iterationNs = nowNs;
            scannedRows = 0;
        }
        return scannedRows >= MAX_SCANNED_ROWS;
    }

    /**
     * Registers a writer. If its name is known, it takes over that writer's numbers under a new ID.
     *
     * @param name empty for none; a new name needs {@link #hasRoomForName}
     * @return null if Raft accepts nothing now
     */
    public @Nullable WriterInfo register(final String name, final long instance) {
        if (!proposer.reserveSmallChange(EFFECT_BYTES)) {
            return null;
        }
        final WriterInfo holder = name.isEmpty() ? null : named(name);
        final long id;
        if (holder == null) {
            id = create(name);
        } else {
            id = (holder.id() & ~WriterRow.EPOCH_MASK) | ((holder.id() + 1) & WriterRow.EPOCH_MASK);
            value.copyTo(scratch, WriterRow.KEY_LENGTH, WriterRow.EPOCH);
        }
        WriterRow.putKey(scratch, id);
        scratch.putInt(WriterRow.KEY_LENGTH + WriterRow.EPOCH, (int) id & WriterRow.EPOCH_MASK, LITTLE_ENDIAN);
        scratch.putLong(WriterRow.KEY_LENGTH + WriterRow.INSTANCE, instance, LITTLE_ENDIAN);
        scratch.putBytes(WriterRow.KEY_LENGTH + WriterRow.NAME, name.getBytes(US_ASCII));
        proposer.put(scratch, WriterRow.KEY_LENGTH, WriterRow.NAME + name.length());

        return holderOf(id);
    }

    /** Picks an ID, makes room for it or records its name, and prepares the value of a writer without entries. */
    private long create(final String name) {
        long id;
        do {
            id = random.nextLong(1L << WriterRow.EPOCH_BITS, ID_LIMIT);
        } while (findRow(id));
        if (!name.isEmpty()) {
            final int rowNumber = scratch.getInt(1);
            final int keyLength = putNameKey(name);
            scratch.putInt(keyLength, rowNumber);
            proposer.put(scratch, keyLength, Integer.BYTES);
        } else if (mustEvict()) {
            evictLeastRecentlyUsed();
        }
        scratch.setMemory(WriterRow.KEY_LENGTH, WriterRow.EPOCH, (byte) 0);
        scratch.putLong(WriterRow.KEY_LENGTH + WriterRow.RUN_FIRST_INDEX, log.lastIndex(), LITTLE_ENDIAN);
        return id;
    }

    private boolean mustEvict() {
        final long unnamed = (long) count() - rows.count(WriterRow.NAME_TYPE);
        final long bytes = unnamed * (RowMap.ROW_OVERHEAD + WriterRow.KEY_LENGTH + WriterRow.NAME);
        return unnamed >= limits.unnamedWriters()
                || (unnamed >= GUARANTEED_UNNAMED && bytes >= TableShare.of(rows.limitedBytes(), limits.tableBytes()));
    }

    private void evictLeastRecentlyUsed() {
        scannedRows += count();
        long oldest = 0;
        long oldestIndex = Long.MAX_VALUE;
        WriterRow.putKey(scratch, 0);
        for (boolean has = rows.findAfter(scratch, 0, WriterRow.KEY_LENGTH, row);
                has && isWriter();
                has = rows.next(row)) {
            if (!value.isNamed() && value.runFirstIndex() < oldestIndex) {
                oldestIndex = value.runFirstIndex();
                oldest = WriterRow.id(row.buffer(), row.keyOffset() + 1, 0);
            }
        }
        WriterRow.putKey(scratch, oldest);
        proposer.delete(scratch, WriterRow.KEY_LENGTH);
    }

    /** Removes a writer and its name. Returns false if Raft accepts nothing now. */
    public boolean remove(final WriterInfo writer) {
        if (!proposer.reserveSmallChange(EFFECT_BYTES)) {
            return false;
        }
        if (writer.isNamed()) {
            proposer.delete(scratch, putNameKey(writer.name()));
        }
        WriterRow.putKey(scratch, writer.id());
        proposer.delete(scratch, WriterRow.KEY_LENGTH);

        return true;
    }

    private int putNameKey(final String name) {
        scratch.putByte(0, WriterRow.NAME_TYPE);
        scratch.putBytes(1, name.getBytes(US_ASCII));
        return 1 + name.length();
    }

    private boolean findRow(final long writer) {
        WriterRow.putKey(scratch, writer);
        return rows.find(scratch, 0, WriterRow.KEY_LENGTH, row) && isWriter();
    }

    /** Also wraps {@link #value}. */
    private boolean isWriter() {
        value.wrap(row.buffer(), row.valueOffset(), row.valueLength());
        return row.buffer().getByte(row.keyOffset()) == WriterRow.TYPE;
    }

    private WriterInfo info() {
        return new WriterInfo(
                WriterRow.id(row.buffer(), row.keyOffset() + 1, value.epoch()),
                new String(value.name(), US_ASCII),
                value.lastSeq(),
                value.runLength() == 0 ? 0 : value.runFirstIndex() + value.runLength() - 1,
                value.instance());
    }
}
