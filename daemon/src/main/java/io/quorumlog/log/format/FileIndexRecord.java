package io.quorumlog.log.format;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.agrona.BitUtil.SIZE_OF_INT;
import static org.agrona.BitUtil.SIZE_OF_LONG;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.raft.TermIndex;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * View of a {@code FILE_INDEX}, the last record of a closed file, which locates the file's entries. The record is
 * searched in place, so closed files need no memory.
 *
 * <pre>
 *   0             8               16              24         36              44          48       52           56
 *  +-------------+---------------+---------------+----------+---------------+-----------+--------+------------+
 *  | crc, length |   lastIndex   |   lastTerm    | 0, kind… |  firstIndex   | slotCount |runCount|nonClientCnt|
 *  +-------------+---------------+---------------+----------+---------------+-----------+--------+------------+
 *
 *   56                       then                      then                        then
 *  +------------------------+-------------------------+---------------------------+----------------------------+
 *  | slotCount × index (8 B)| slotCount × offset (4 B)| runCount × (first, term)  | nonClientCount × index     |
 *  +------------------------+-------------------------+---------------------------+----------------------------+
 * </pre>
 *
 * {@code firstIndex} to {@code lastIndex} are the file's entries that were live when it was closed;
 * {@code firstIndex == lastIndex + 1} if there are none. Offsets are unsigned. A run is a sequence of entries with the
 * same term; the first run is clipped to start at {@code firstIndex}.
 */
public final class FileIndexRecord {
    static final int FIRST_INDEX_OFFSET = LogRecord.HEADER_LENGTH;
    public static final int SLOT_COUNT_OFFSET = FIRST_INDEX_OFFSET + SIZE_OF_LONG;
    static final int RUN_COUNT_OFFSET = SLOT_COUNT_OFFSET + SIZE_OF_INT;
    static final int NON_CLIENT_COUNT_OFFSET = RUN_COUNT_OFFSET + SIZE_OF_INT;
    public static final int SLOTS_OFFSET = NON_CLIENT_COUNT_OFFSET + SIZE_OF_INT;

    private static final int SLOT_LENGTH = SIZE_OF_LONG + SIZE_OF_INT;
    private static final int RUN_LENGTH = SIZE_OF_LONG + SIZE_OF_LONG;

    /**
     * Maximum length of the record. A file is closed before its index would exceed this. It is enough for the slots of
     * a full 64 MiB file of ordinary entries ({@code EntryIndex.SLOT_SPACING_BYTES}), plus 150,000 more.
     */
    public static final int MAX_LENGTH = 2 * 1024 * 1024;

    private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);

    /** Length of the whole record. */
    public static int length(final int slots, final int runs, final int nonClients) {
        return SLOTS_OFFSET + slots * SLOT_LENGTH + runs * RUN_LENGTH + nonClients * SIZE_OF_LONG;
    }

    /**
     * Writes the payload of the record that starts at {@code offset}, for a file that holds the entries from
     * {@code firstIndex} to the end of the log.
     *
     * @param target must be expandable or large enough
     * @return length of the whole record
     */
    public static int encodePayload(
            final MutableDirectBuffer target,
            final int offset,
            final long firstIndex,
            final SparseIndex slots,
            final TermIndex terms,
            final IndexList nonClients) {
        final int runs = runsFrom(firstIndex, terms);
        final int firstNonClient = nonClients.countBelow(firstIndex);
        final int nonClientCount = nonClients.size() - firstNonClient;
        target.putLong(offset + FIRST_INDEX_OFFSET, firstIndex, LITTLE_ENDIAN);
        target.putInt(offset + SLOT_COUNT_OFFSET, slots.size(), LITTLE_ENDIAN);
        target.putInt(offset + RUN_COUNT_OFFSET, runs, LITTLE_ENDIAN);
        target.putInt(offset + NON_CLIENT_COUNT_OFFSET, nonClientCount, LITTLE_ENDIAN);
        int at = offset + SLOTS_OFFSET;
        for (int i = 0; i < slots.size(); i++, at += SIZE_OF_LONG) {
            target.putLong(at, slots.index(i), LITTLE_ENDIAN);
        }
        for (int i = 0; i < slots.size(); i++, at += SIZE_OF_INT) {
            target.putInt(at, (int) slots.offset(i), LITTLE_ENDIAN);
        }
        long last = terms.lastIndex();
        for (int i = runs - 1; i >= 0; i--) {
            final long term = terms.termAt(last);
            final long before = terms.lastIndexWithTermAtMost(term - 1, last);
            target.putLong(at + i * RUN_LENGTH, Math.max(before + 1, firstIndex), LITTLE_ENDIAN);
            target.putLong(at + i * RUN_LENGTH + SIZE_OF_LONG, term, LITTLE_ENDIAN);
            last = before;
        }
        at += runs * RUN_LENGTH;
        for (int i = firstNonClient; i < nonClients.size(); i++, at += SIZE_OF_LONG) {
            target.putLong(at, nonClients.get(i), LITTLE_ENDIAN);
        }
        return at - offset;
    }

    /** Returns the number of same-term runs from {@code firstIndex} on. */
    public static int runsFrom(final long firstIndex, final TermIndex terms) {
        int runs = 0;
        for (long last = terms.lastIndex(); last >= firstIndex && last > 0; runs++) {
            last = terms.lastIndexWithTermAtMost(terms.termAt(last) - 1, last);
        }
        return runs;
    }

    /** Wraps a whole record. */
    public FileIndexRecord wrap(final DirectBuffer record) {
        buffer.wrap(record);
        return this;
    }

    /** Whether the record's length matches its counts. */
    public boolean isWellFormed() {
        return buffer.capacity() >= SLOTS_OFFSET && hasLength(buffer.capacity());
    }

    /** Whether the counts add up to this length. Needs only the part before the slots. */
    boolean hasLength(final int length) {
        final long rest = length - SLOTS_OFFSET;
        return slotCount() >= 0
                && runCount() >= 0
                && nonClientCount() >= 0
                && rest == (long) slotCount() * SLOT_LENGTH + (long) runCount() * RUN_LENGTH + nonClientCount() * 8L;
    }

    /**
     * Whether the content is consistent: the runs and the control entries are ascending and within the index range. The
     * record must be {@linkplain #isWellFormed() well formed}. Slots are not checked here, because each lookup verifies
     * the record that a slot points to.
     */
    public boolean isConsistent() {
        final long last = lastIndex();
        if (firstIndex() < 1
                || last < firstIndex() - 1
                || (runCount() == 0) != (last < firstIndex())
                || runCount() > 0 && runFirstIndex(0) != firstIndex()) {
            return false;
        }
        long before = 0;
        long termBefore = 0;
        for (int i = 0; i < runCount(); i++) {
            if (runFirstIndex(i) <= before || runFirstIndex(i) > last || runTerm(i) <= termBefore) {
                return false;
            }
            before = runFirstIndex(i);
            termBefore = runTerm(i);
        }
        before = firstIndex() - 1;
        for (int i = 0; i < nonClientCount(); i++) {
            if (nonClientIndex(i) <= before || nonClientIndex(i) > last) {
                return false;
            }
            before = nonClientIndex(i);
        }
        return true;
    }

    public long firstIndex() {
        return buffer.getLong(FIRST_INDEX_OFFSET, LITTLE_ENDIAN);
    }

    public long lastIndex() {
        return buffer.getLong(LogRecord.INDEX_OFFSET, LITTLE_ENDIAN);
    }

    /** Term of the file's last entry or, if the file has none, of the last entry before the file. */
    public long lastTerm() {
        return buffer.getLong(LogRecord.TERM_OFFSET, LITTLE_ENDIAN);
    }

    int slotCount() {
        return buffer.getInt(SLOT_COUNT_OFFSET, LITTLE_ENDIAN);
    }

    public int runCount() {
        return buffer.getInt(RUN_COUNT_OFFSET, LITTLE_ENDIAN);
    }

    public int nonClientCount() {
        return buffer.getInt(NON_CLIENT_COUNT_OFFSET, LITTLE_ENDIAN);
    }

    public long slotIndex(final int slot) {
        return buffer.getLong(indexField(slot), LITTLE_ENDIAN);
    }

    /** File offset of the slot's record. */
    public long slotOffset(final int slot) {
        return Integer.toUnsignedLong(buffer.getInt(offsetField(slotCount(), slot), LITTLE_ENDIAN));
    }

    static int indexField(final int slot) {
        return SLOTS_OFFSET + slot * SIZE_OF_LONG;
    }

    static int offsetField(final int slotCount, final int slot) {
        return indexField(slotCount) + slot * SIZE_OF_INT;
    }

    public long runFirstIndex(final int run) {
        return buffer.getLong(runOffset(run), LITTLE_ENDIAN);
    }

    public long runLastIndex(final int run) {
        return run + 1 < runCount() ? runFirstIndex(run + 1) - 1 : lastIndex();
    }

    public long runTerm(final int run) {
        return buffer.getLong(runOffset(run) + SIZE_OF_LONG, LITTLE_ENDIAN);
    }

    public long nonClientIndex(final int i) {
        return buffer.getLong(runOffset(runCount()) + i * SIZE_OF_LONG, LITTLE_ENDIAN);
    }

    /** The last slot whose index is at most {@code index}, or -1 if there is none. */
    public int floorSlot(final long index) {
        int low = 0;
        int high = slotCount() - 1;
        while (low <= high) {
            final int middle = (low + high) >>> 1;
            if (slotIndex(middle) <= index) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return high;
    }

    private int runOffset(final int run) {
        return SLOTS_OFFSET + slotCount() * SLOT_LENGTH + run * RUN_LENGTH;
    }
}
