package io.quorumlog.table;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A sorted run of rows in one array. The rows' offsets grow from the front, and the rows from the back, without holes. A
 * row is {@code keyLength (2) | valueLength (2) | key | value}.
 */
final class Page {
    /** At least four of the largest rows fit, so that either half of a split page has room for another one. */
    static final int BYTES = 4096;

    private static final int ROW_HEADER_LENGTH = 2 * Short.BYTES;
    /** Bytes that a row takes in addition to its key and value. */
    static final int ROW_OVERHEAD = ROW_HEADER_LENGTH + Short.BYTES;

    private final byte[] bytes = new byte[BYTES];
    private final UnsafeBuffer buffer = new UnsafeBuffer(bytes);
    private int count;
    private int rowsStart = BYTES;

    int count() {
        return count;
    }

    int usedBytes() {
        return count * Short.BYTES + BYTES - rowsStart;
    }

    UnsafeBuffer buffer() {
        return buffer;
    }

    int keyOffset(final int slot) {
        return rowOffset(slot) + ROW_HEADER_LENGTH;
    }

    /** The first byte of a row's key. */
    byte type(final int slot) {
        return bytes[keyOffset(slot)];
    }

    int keyLength(final int slot) {
        return shortAt(rowOffset(slot));
    }

    int valueLength(final int slot) {
        return shortAt(rowOffset(slot) + Short.BYTES);
    }

    /** A key's first eight bytes, padded with zeros. Different prefixes have the same unsigned order as their keys. */
    static long prefix(final byte[] key, final int offset, final int length) {
        long prefix = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            prefix = (prefix << Byte.SIZE) | (i < length ? Byte.toUnsignedInt(key[offset + i]) : 0);
        }
        return prefix;
    }

    long firstPrefix() {
        return prefix(bytes, keyOffset(0), keyLength(0));
    }

    /** Compares a row's key with the first {@code length} bytes of {@code key}. */
    int compare(final int slot, final byte[] key, final int length) {
        final int row = rowOffset(slot);
        final int from = row + ROW_HEADER_LENGTH;
        return Arrays.compareUnsigned(bytes, from, from + shortAt(row), key, 0, length);
    }

    /** The key's slot, or {@code -(insertion point) - 1}. */
    int search(final byte[] key, final int length) {
        int low = 0;
        int high = count - 1;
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
        rowsStart -= ROW_HEADER_LENGTH + keyLength + valueLength;
        putShort(rowsStart, keyLength);
        putShort(rowsStart + Short.BYTES, valueLength);
        buffer.putBytes(rowsStart + ROW_HEADER_LENGTH, source, offset, keyLength + valueLength);
        System.arraycopy(bytes, slot * Short.BYTES, bytes, (slot + 1) * Short.BYTES, (count - slot) * Short.BYTES);
        putShort(slot * Short.BYTES, rowsStart);
        count++;
    }

    void remove(final int slot) {
        final int row = rowOffset(slot);
        final int length = ROW_HEADER_LENGTH + keyLength(slot) + valueLength(slot);
        System.arraycopy(bytes, rowsStart, bytes, rowsStart + length, row - rowsStart);
        rowsStart += length;
        count--;
        System.arraycopy(bytes, (slot + 1) * Short.BYTES, bytes, slot * Short.BYTES, (count - slot) * Short.BYTES);
        for (int i = 0; i < count; i++) {
            if (rowOffset(i) < row) {
                putShort(i * Short.BYTES, rowOffset(i) + length);
            }
        }
    }

    /** Moves the rows from a slot on to the end of another page. */
    void moveTo(final Page target, final int firstSlot) {
        for (int slot = firstSlot; slot < count; slot++) {
            target.insert(target.count, buffer, keyOffset(slot), keyLength(slot), valueLength(slot));
        }
        while (count > firstSlot) {
            remove(count - 1);
        }
    }

    /** The first slot after half of the used bytes. */
    int middleSlot() {
        int slot = 0;
        for (int before = 0; before < usedBytes() / 2; slot++) {
            before += ROW_OVERHEAD + keyLength(slot) + valueLength(slot);
        }
        return slot;
    }

    private int rowOffset(final int slot) {
        return shortAt(slot * Short.BYTES);
    }

    private int shortAt(final int offset) {
        return buffer.getShort(offset, LITTLE_ENDIAN);
    }

    private void putShort(final int offset, final int value) {
        buffer.putShort(offset, (short) value, LITTLE_ENDIAN);
    }
}
