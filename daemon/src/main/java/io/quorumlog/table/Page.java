package io.quorumlog.table;

import static java.nio.ByteOrder.BIG_ENDIAN;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.raft.Invariant;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A view of a sorted run of rows: {@code count (2) | start of the rows (2) | offset (2) ... | free | row ...}. The offsets grow
 * from the front, and the rows from the back, without holes. A row is {@code keyLength (2) | valueLength (2) | key | value}.
 * The spare bits of an offset hold a tag, a hash of the key, so that {@link #find} reads few rows that are not in the cache.
 */
final class Page {
    /** At least four of the largest rows fit, so that either half of a split page has room for another one. */
    static final int BYTES = 4096;

    private static final int OFFSET_BITS = Integer.numberOfTrailingZeros(BYTES);
    private static final int OFFSET_MASK = BYTES - 1;
    private static final int TAG_MASK = 0xFFFF & ~OFFSET_MASK;
    static final long MIXER = 0x9E37_79B9_7F4A_7C15L;

    /** A word holds four slots. Multiplying by this repeats a number in each of them. */
    private static final long EACH_SLOT = 0x0001_0001_0001_0001L;

    private static final int SLOTS_PER_WORD = Long.BYTES / Short.BYTES;

    private static final int ROWS_START_OFFSET = Short.BYTES;
    private static final int SLOTS_OFFSET = 2 * Short.BYTES;
    /** The most that {@link #usedBytes} can be. */
    static final int CAPACITY = BYTES - SLOTS_OFFSET;

    private static final int ROW_HEADER_LENGTH = 2 * Short.BYTES;
    /** Bytes that a row takes in addition to its key and value. */
    static final int ROW_OVERHEAD = ROW_HEADER_LENGTH + Short.BYTES;

    private final byte[] scratch = new byte[BYTES];
    private UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
    private int base;

    Page wrap(final UnsafeBuffer slab, final int offset) {
        buffer = slab;
        base = offset;
        return this;
    }

    void clear() {
        putShort(0, 0);
        putShort(ROWS_START_OFFSET, BYTES);
    }

    int count() {
        return shortAt(0);
    }

    int usedBytes() {
        return count() * Short.BYTES + BYTES - shortAt(ROWS_START_OFFSET);
    }

    boolean hasRoom(final int bytes) {
        return usedBytes() + bytes <= CAPACITY;
    }

    /** It holds other pages too. */
    UnsafeBuffer buffer() {
        return buffer;
    }

    /** An offset in {@link #buffer}. */
    int keyOffset(final int slot) {
        return base + rowOffset(slot) + ROW_HEADER_LENGTH;
    }

    int keyLength(final int slot) {
        return shortAt(rowOffset(slot));
    }

    int valueLength(final int slot) {
        return shortAt(rowOffset(slot) + Short.BYTES);
    }

    private int rowBytes(final int slot) {
        return ROW_OVERHEAD + keyLength(slot) + valueLength(slot);
    }

    /** A key's first eight bytes, padded with zeros. Different prefixes have the same unsigned order as their keys. */
    static long prefix(final UnsafeBuffer key, final int offset, final int length) {
        final int at = Math.min(offset, key.capacity() - Long.BYTES); // A short key may end the buffer.
        final long word = key.getLong(at, BIG_ENDIAN) << ((offset - at) * Byte.SIZE);
        return length >= Long.BYTES ? word : word & ~(-1L >>> (length * Byte.SIZE));
    }

    long firstPrefix() {
        return prefix(buffer, keyOffset(0), keyLength(0));
    }

    /** Compares a row's key with the first {@code length} bytes of {@code key}. */
    int compare(final int slot, final UnsafeBuffer key, final int length) {
        final int row = rowOffset(slot);
        final int from = base + row + ROW_HEADER_LENGTH;
        final int ownLength = shortAt(row);
        final int common = Math.min(ownLength, length);
        final int last = Math.max(0, common - Long.BYTES);
        for (int at = 0; at < last; at += Long.BYTES) {
            final long own = buffer.getLong(from + at, BIG_ENDIAN);
            final long other = key.getLong(at, BIG_ENDIAN);
            if (own != other) {
                return Long.compareUnsigned(own, other);
            }
        }
        // The last step overlaps the one before it, so that it is a whole word too.
        final long own = prefix(buffer, from + last, common);
        final long other = prefix(key, last, common);
        return own != other ? Long.compareUnsigned(own, other) : ownLength - length;
    }

    private static int tag(final UnsafeBuffer key, final int offset, final int length) {
        final long last = length > Long.BYTES ? prefix(key, offset + length - Long.BYTES, Long.BYTES) : 0;
        return (int) (((prefix(key, offset, length) * MIXER + last) * MIXER) >>> (Long.SIZE - Short.SIZE)) & TAG_MASK;
    }

    /** The key's slot, or -1. */
    int find(final UnsafeBuffer key, final int length) {
        final int tag = tag(key, 0, length);
        final int count = count();
        for (int slot = 0; slot < count; slot++) {
            if ((shortAt(slotOffset(slot)) & TAG_MASK) == tag && compare(slot, key, length) == 0) {
                return slot;
            }
        }
        return -1;
    }

    /** The key's slot, or {@code -(insertion point) - 1}. */
    int search(final UnsafeBuffer key, final int length) {
        int low = 0;
        int high = count() - 1;
        while (low <= high) {
            final int middle = (low + high) >>> 1;
            final int order = compare(middle, key, length);
            if (order == 0) {
                return middle;
            } else if (order < 0) {
                low = middle + 1;
            } else {
                high = middle - 1;
            }
        }
        return -low - 1;
    }

    /** Inserts a row whose value directly follows its key in {@code source}. It must fit. */
    void insert(
            final int slot, final DirectBuffer source, final int offset, final int keyLength, final int valueLength) {
        final int count = count();
        final int row = shortAt(ROWS_START_OFFSET) - ROW_HEADER_LENGTH - keyLength - valueLength;
        Invariant.check(row >= slotOffset(count + 1), "a row does not fit its page (row, count)", row, count);
        putShort(row, keyLength);
        putShort(row + Short.BYTES, valueLength);
        buffer.putBytes(base + row + ROW_HEADER_LENGTH, source, offset, keyLength + valueLength);
        move(slotOffset(slot), slotOffset(slot + 1), (count - slot) * Short.BYTES);
        putShort(slotOffset(slot), row | tag(buffer, base + row + ROW_HEADER_LENGTH, keyLength));
        putShort(ROWS_START_OFFSET, row);
        putShort(0, count + 1);
    }

    void remove(final int slot) {
        final int count = count() - 1;
        final int rowsStart = shortAt(ROWS_START_OFFSET);
        final int row = rowOffset(slot);
        final int length = ROW_HEADER_LENGTH + keyLength(slot) + valueLength(slot);
        move(slotOffset(slot + 1), slotOffset(slot), (count - slot) * Short.BYTES);
        if (row > rowsStart) {
            move(rowsStart, rowsStart + length, row - rowsStart);
            raiseOffsetsBelow(row, length, count);
        }
        putShort(ROWS_START_OFFSET, rowsStart + length);
        putShort(0, count);
    }

    /** Changes four slots at a time. The last word may reach into the free space, which the removed row has made large enough. */
    private void raiseOffsetsBelow(final int row, final int distance, final int count) {
        final long limits = (BYTES + row - 1) * EACH_SLOT;
        for (int slot = 0; slot < count; slot += SLOTS_PER_WORD) {
            final long slots = buffer.getLong(base + slotOffset(slot), LITTLE_ENDIAN);
            final long offsets = slots & (OFFSET_MASK * EACH_SLOT);
            // Only an offset below the row leaves a difference of at least BYTES.
            final long areBelow = ((limits - offsets) >>> OFFSET_BITS) & EACH_SLOT;
            buffer.putLong(base + slotOffset(slot), slots + areBelow * distance, LITTLE_ENDIAN);
        }
    }

    /** Moves the rows from a slot on to the end of another page. */
    void moveTo(final Page target, final int firstSlot) {
        for (int slot = firstSlot; slot < count(); slot++) {
            copyTo(target, slot);
        }
        retain(0, firstSlot);
    }

    /** Moves the first rows to the end of the previous page, as long as they fit. */
    void fill(final Page previous) {
        int moved = 0;
        while (moved < count() && previous.hasRoom(rowBytes(moved))) {
            copyTo(previous, moved++);
        }
        if (moved > 0) {
            retain(moved, count());
        }
    }

    /** Keeps only a range of slots. Removing the others one by one would move each row many times. */
    private void retain(final int from, final int to) {
        int start = BYTES;
        for (int slot = from; slot < to; slot++) {
            final int length = ROW_HEADER_LENGTH + keyLength(slot) + valueLength(slot);
            start -= length;
            buffer.getBytes(base + rowOffset(slot), scratch, start, length);
            putShort(slotOffset(slot - from), start | (shortAt(slotOffset(slot)) & TAG_MASK));
        }
        buffer.putBytes(base + start, scratch, start, BYTES - start);
        putShort(ROWS_START_OFFSET, start);
        putShort(0, to - from);
    }

    private void copyTo(final Page target, final int slot) {
        target.insert(target.count(), buffer, keyOffset(slot), keyLength(slot), valueLength(slot));
    }

    int bytesBefore(final int end) {
        int bytes = 0;
        for (int slot = 0; slot < end; slot++) {
            bytes += rowBytes(slot);
        }
        return bytes;
    }

    /** The first slot after half of the used bytes. */
    int middleSlot() {
        int slot = 0;
        for (int before = 0; before < usedBytes() / 2; slot++) {
            before += rowBytes(slot);
        }
        return slot;
    }

    private static int slotOffset(final int slot) {
        return SLOTS_OFFSET + slot * Short.BYTES;
    }

    private int rowOffset(final int slot) {
        return shortAt(slotOffset(slot)) & OFFSET_MASK;
    }

    /** The ranges may overlap. */
    private void move(final int from, final int to, final int length) {
        buffer.putBytes(base + to, buffer, base + from, length);
    }

    private int shortAt(final int offset) {
        return buffer.getShort(base + offset, LITTLE_ENDIAN);
    }

    private void putShort(final int offset, final int value) {
        buffer.putShort(base + offset, (short) value, LITTLE_ENDIAN);
    }
}
