package io.quorumlog.table;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.TableEntry;
import java.util.Arrays;
import org.agrona.DirectBuffer;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.MutableDirectBuffer;

/** Encodes the payload of a {@link TableEntry} into a reused buffer. */
public final class TableEntryBuilder {
    private static final int PUT_BITS = 8;
    private static final long MIXER = 0x9E37_79B9_7F4A_7C15L;

    /** Replaces the operation of an effect that {@link #finish} will remove. */
    private static final byte SUPERSEDED = 0;

    private final ExpandableArrayBuffer buffer = new ExpandableArrayBuffer();

    /** The offset of the last {@link #put} for each hash of a key, or 0. A collision only leaves an effect in place. */
    private final int[] puts = new int[1 << PUT_BITS];

    private int length = TableEntry.EFFECTS_OFFSET;
    private int lastValueOffset;
    private boolean hasPuts;
    private boolean hasSuperseded;

    void clear() {
        length = TableEntry.EFFECTS_OFFSET;
        if (hasPuts) {
            hasPuts = false;
            Arrays.fill(puts, 0);
        }
    }

    boolean isEmpty() {
        return length == TableEntry.EFFECTS_OFFSET;
    }

    /** Adds an effect. {@link #setValue} must follow, unless the value is empty. */
    void add(
            final byte operation,
            final DirectBuffer key,
            final int keyOffset,
            final int keyLength,
            final int valueLength) {
        buffer.putByte(length, operation);
        buffer.putShort(length + TableEntry.KEY_LENGTH_OFFSET, (short) keyLength, LITTLE_ENDIAN);
        buffer.putShort(length + TableEntry.VALUE_LENGTH_OFFSET, (short) valueLength, LITTLE_ENDIAN);
        buffer.putBytes(length + TableEntry.EFFECT_HEADER_LENGTH, key, keyOffset, keyLength);
        lastValueOffset = length + TableEntry.EFFECT_HEADER_LENGTH + keyLength;
        length = lastValueOffset + valueLength;
    }

    /**
     * Adds a {@code PUT} of the row at the start of a buffer, and usually drops the previous one for its key. That changes
     * nothing, because an entry is applied as a whole.
     */
    public void put(final DirectBuffer row, final int keyLength, final int valueLength) {
        final int effect = length;
        add(TableEntry.PUT, row, 0, keyLength, valueLength);
        setValue(row, keyLength, valueLength);
        if (keyLength < Long.BYTES) {
            return;
        }
        final long ends = row.getLong(0, LITTLE_ENDIAN) * MIXER + row.getLong(keyLength - Long.BYTES, LITTLE_ENDIAN);
        final int slot = (int) ((ends * MIXER) >>> (Long.SIZE - PUT_BITS));
        if (puts[slot] != 0 && haveSameKey(puts[slot], effect)) {
            buffer.putByte(puts[slot], SUPERSEDED);
            hasSuperseded = true;
        }
        puts[slot] = effect;
        hasPuts = true;
    }

    private boolean haveSameKey(final int effect, final int other) {
        final byte[] bytes = buffer.byteArray();
        final int key = effect + TableEntry.EFFECT_HEADER_LENGTH;
        final int otherKey = other + TableEntry.EFFECT_HEADER_LENGTH;
        return Arrays.equals(bytes, key, key + keyLength(effect), bytes, otherKey, otherKey + keyLength(other));
    }

    private int keyLength(final int effect) {
        return buffer.getShort(effect + TableEntry.KEY_LENGTH_OFFSET, LITTLE_ENDIAN);
    }

    /** Overwrites the beginning of the last effect's value. */
    void setValue(final DirectBuffer value, final int offset, final int valueLength) {
        buffer.putBytes(lastValueOffset, value, offset, valueLength);
    }

    /** Completes the payload, which may shorten it, and returns its buffer. Only {@link #clear} may change it afterwards. */
    public MutableDirectBuffer finish(final long lastClientIndex) {
        if (hasSuperseded) {
            hasSuperseded = false;
            removeSuperseded();
        }
        buffer.putLong(0, lastClientIndex, LITTLE_ENDIAN);
        return buffer;
    }

    private void removeSuperseded() {
        int kept = TableEntry.EFFECTS_OFFSET;
        int effect = kept;
        while (effect < length) {
            final int bytes = TableEntry.EFFECT_HEADER_LENGTH
                    + keyLength(effect)
                    + buffer.getShort(effect + TableEntry.VALUE_LENGTH_OFFSET, LITTLE_ENDIAN);
            if (buffer.getByte(effect) != SUPERSEDED) {
                System.arraycopy(buffer.byteArray(), effect, buffer.byteArray(), kept, bytes);
                kept += bytes;
            }
            effect += bytes;
        }
        length = kept;
    }

    public int length() {
        return length;
    }
}
