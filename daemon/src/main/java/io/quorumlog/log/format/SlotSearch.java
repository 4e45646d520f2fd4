package io.quorumlog.log.format;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.LogRecord;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Searches the slots of a closed file's {@link FileIndexRecord} on disk. The record of a full file has about 200 KiB, and a
 * search reads only a few small parts of it. The caller verifies the entry that a slot points to.
 */
@NullMarked
public final class SlotSearch {
    /** The first step away from the estimated slot. */
    private static final int FIRST_STEP = 16;

    private final UnsafeBuffer part = new UnsafeBuffer(0, 0);
    private final FileIndexRecord head = new FileIndexRecord();
    private long slotIndex;
    private long slotOffset;

    /**
     * Finds the last slot whose index is at most {@code index}.
     *
     * @param position of the record
     * @return false if the record's length does not match its counts
     */
    public boolean find(final RecordStream stream, final long position, final long index) {
        stream.wrapPart(position, 0, LogRecord.HEADER_LENGTH, part);
        final int length = part.getInt(LogRecord.LENGTH_OFFSET, LITTLE_ENDIAN);
        if (length < FileIndexRecord.SLOTS_OFFSET) {
            return false;
        }
        stream.wrapPart(position, 0, FileIndexRecord.SLOTS_OFFSET, part);
        if (!head.wrap(part).hasLength(length)) {
            return false;
        }
        final int slots = head.slotCount();
        final double share = (index - head.firstIndex()) / (head.lastIndex() - head.firstIndex() + 1.0);
        final int slot = floor(stream, position, index, slots, (int) (share * slots));
        slotIndex = 0;
        if (slot >= 0) {
            slotIndex = indexAt(stream, position, slot);
            stream.wrapPart(position, FileIndexRecord.offsetField(slots, slot), Integer.BYTES, part);
            slotOffset = Integer.toUnsignedLong(part.getInt(0, LITTLE_ENDIAN));
        }
        return true;
    }

    /** Probes at doubling distances from an estimate, and bisects once the slot is enclosed. */
    private int floor(
            final RecordStream stream, final long position, final long index, final int slots, final int estimate) {
        int low = 0;
        int high = slots - 1;
        int probe = Math.max(low, Math.min(high, estimate));
        for (int step = FIRST_STEP; low <= high; step = Math.min(2 * step, slots)) {
            if (indexAt(stream, position, probe) <= index) {
                low = probe + 1;
                probe = Math.min(probe + step, (low + high) >>> 1);
            } else {
                high = probe - 1;
                probe = Math.max(probe - step, (low + high) >> 1);
            }
        }
        return high;
    }

    private long indexAt(final RecordStream stream, final long position, final int slot) {
        stream.wrapPart(position, FileIndexRecord.indexField(slot), Long.BYTES, part);
        return part.getLong(0, LITTLE_ENDIAN);
    }

    /** The index of the slot that was found; 0 if there is none. */
    public long slotIndex() {
        return slotIndex;
    }

    /** The file offset of that slot's record. */
    public long slotOffset() {
        return slotOffset;
    }
}
