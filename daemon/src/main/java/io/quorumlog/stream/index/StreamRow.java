package io.quorumlog.stream.index;

import io.quorumlog.codec.record.PlainRun;
import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.raft.Invariant;
import io.quorumlog.table.Row;
import io.quorumlog.table.RowKind;
import io.quorumlog.table.RowMap;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * A stream's row, decoded. The key is {@code 's' | hash of the name (6, big-endian) | name}. The value is a list of
 * {@link Varints}: the fields in the order below. Zeros may follow.
 */
public final class StreamRow {
    public static final byte TYPE = RowKind.STREAM.type;

    /** Short enough for a SCAN cursor to fit a JavaScript number. */
    public static final int HASH_LENGTH = 6;

    public static final int NAME_OFFSET = 1 + HASH_LENGTH;
    public static final long UNKNOWN = 0;

    /** The key of the internal stream of {@link PlainRun}s. No name has it, because the hash of the empty name is not 0. */
    public static final DirectBuffer KEY_OF_RUNS = new UnsafeBuffer(Arrays.copyOf(new byte[] {TYPE}, NAME_OFFSET));

    private static final int MAX_FIELDS_BYTES = 13 * Varints.MAX_LENGTH;

    /** A growing row is padded to a multiple of this, because the table replaces a row fastest if its size stays. */
    private static final int GROWTH_BYTES = 32;

    /** Identifies the stream's other rows: the log index at which it was created. */
    public long number;

    public final StreamId lastId = new StreamId();
    public final StreamId maxDeletedId = new StreamId();
    public long entriesAdded;

    /** The number of messages at the start of the index that are trimmed. */
    public long trimmed;

    public long length;

    /** The number of levels of the index that are in rows of their own. */
    public int height;

    /** The lowest log index of a live message, or {@link #UNKNOWN}. */
    public long oldestIndex;

    public long expiresAtMs;
    public final NewestPointers newest = new NewestPointers();

    /** The messages up to this ID need no gathering. It is left out while it is zero, as it is below level 7. */
    public final StreamId gatheredId = new StreamId();

    /** The key, and room for the value. */
    public final UnsafeBuffer buffer = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES]);

    public int keyLength;

    private final Varints input = new Varints();

    /** Only assertions set it, so it stays false in production. */
    private boolean isUnselected;

    public StreamRow() {}

    /** The {@link #number}, for code that needs a selected stream. */
    public long number() {
        assert isSelected();
        return number;
    }

    /** For assertions. It fails if the row is left over from another request or task. */
    public boolean isSelected() {
        Invariant.check(!isUnselected, "no stream is selected");
        return true;
    }

    /** For assertions. Returns true. */
    public boolean noteSelected(final boolean isSelected) {
        isUnselected = !isSelected;
        return true;
    }

    /** The highest ID that was ever added, unless XSETID has changed it. Callers must not modify it. */
    public StreamId lastId() {
        return lastId;
    }

    /** The highest ID that XDEL has deleted. Callers must not modify it. */
    public StreamId maxDeletedId() {
        return maxDeletedId;
    }

    public long entriesAdded() {
        return entriesAdded;
    }

    /** The number of live messages. */
    public long length() {
        return length;
    }

    /** In Unix milliseconds; 0 if the stream does not expire. */
    public long expiresAtMs() {
        return expiresAtMs;
    }

    public int nameLength() {
        return keyLength - NAME_OFFSET;
    }

    public boolean hasName(final DirectBuffer name, final int offset, final int nameLength) {
        boolean isEqual = nameLength == nameLength();
        // Names tend to differ at the end.
        for (int i = nameLength - 1; isEqual && i >= 0; i--) {
            isEqual = buffer.getByte(NAME_OFFSET + i) == name.getByte(offset + i);
        }
        return isEqual;
    }

    public void setName(final DirectBuffer name, final int offset, final int nameLength) {
        long hash = 0xCBF2_9CE4_8422_2325L;
        for (int i = 0; i < nameLength; i++) {
            hash = (hash ^ Byte.toUnsignedInt(name.getByte(offset + i))) * 0x100_0000_01B3L; // FNV-1a
        }
        // FNV leaves the high bits nearly equal for names that differ only at the end.
        putHash(buffer, ((hash ^ (hash >>> 32)) * 0x9E37_79B9_7F4A_7C15L) >>> (Long.SIZE - HASH_LENGTH * Byte.SIZE));
        buffer.putBytes(NAME_OFFSET, name, offset, nameLength);
        keyLength = NAME_OFFSET + nameLength;
    }

    /** Sets the key of the stream of {@link PlainRun}s. */
    public void setKeyOfRuns() {
        buffer.putBytes(0, KEY_OF_RUNS, 0, NAME_OFFSET);
        keyLength = NAME_OFFSET;
    }

    /** Becomes the row of the stream of {@link PlainRun}s, or that of an empty one if the table lacks it. It uses {@code row} to search. */
    public void findRuns(final RowMap rows, final Row row) {
        setKeyOfRuns();
        if (rows.find(buffer, 0, keyLength, row)) {
            decodeValue(row);
        } else {
            reset();
        }
    }

    public boolean holdsRuns() {
        return keyLength == NAME_OFFSET && hash(buffer, 0) == 0;
    }

    public static boolean holdsRuns(final Row row) {
        return row.keyLength() == NAME_OFFSET && hash(row) == 0;
    }

    /** Writes the part of a key before the name. */
    public static void putHash(final MutableDirectBuffer key, final long hash) {
        key.putByte(0, TYPE);
        for (int i = 0; i < HASH_LENGTH; i++) {
            key.putByte(HASH_LENGTH - i, (byte) (hash >>> (i * Byte.SIZE)));
        }
    }

    public static boolean isStream(final Row row) {
        return row.buffer().getByte(row.keyOffset()) == TYPE;
    }

    public static long hash(final Row row) {
        return hash(row.buffer(), row.keyOffset());
    }

    public static long hash(final DirectBuffer key, final int offset) {
        long hash = 0;
        for (int i = 1; i <= HASH_LENGTH; i++) {
            hash = (hash << Byte.SIZE) | Byte.toUnsignedInt(key.getByte(offset + i));
        }
        return hash;
    }

    /** Sets the value to that of a stream that does not exist. */
    public void reset() {
        number = 0;
        lastId.set(0, 0);
        maxDeletedId.set(0, 0);
        entriesAdded = 0;
        expiresAtMs = 0;
        resetIndex();
    }

    void resetIndex() {
        trimmed = 0;
        length = 0;
        height = 0;
        oldestIndex = UNKNOWN;
        newest.clear();
        gatheredId.set(0, 0);
    }

    /** Adds a message with an ID above the last one. If that fills level 0, {@link StreamIndex#closeFullLevels} must follow. */
    public void add(final long ms, final long sequence, final long index) {
        number = number == 0 ? index : number;
        oldestIndex = length == 0 ? index : oldestIndex;
        lastId.set(ms, sequence);
        entriesAdded++;
        length++;
        newest.add(ms, sequence, index);
    }

    /** Reads the key too. */
    public void decode(final Row row) {
        buffer.putBytes(0, row.buffer(), row.keyOffset(), row.keyLength());
        keyLength = row.keyLength();
        decodeValue(row);
    }

    public byte[] name() {
        return Arrays.copyOfRange(buffer.byteArray(), NAME_OFFSET, keyLength);
    }

    public void decodeValue(final Row row) {
        input.wrap(row.buffer(), row.valueOffset(), row.valueLength());
        number = input.next();
        lastId.set(input.next(), input.next());
        maxDeletedId.set(input.next(), input.next());
        entriesAdded = input.next();
        trimmed = input.next();
        length = input.next();
        height = (int) input.next();
        oldestIndex = input.next();
        expiresAtMs = input.next();
        newest.read(input, lastId);
        gatheredId.set(input.hasNext() ? input.next() : 0, input.hasNext() ? input.next() : 0);
    }

    /** Writes the value after the key, and returns its length. */
    public int encodeValue() {
        final byte[] bytes = buffer.byteArray();
        int at = Varints.put(bytes, keyLength, number);
        at = Varints.put(bytes, at, lastId.ms());
        at = Varints.put(bytes, at, lastId.sequence());
        at = Varints.put(bytes, at, maxDeletedId.ms());
        at = Varints.put(bytes, at, maxDeletedId.sequence());
        at = Varints.put(bytes, at, entriesAdded);
        at = Varints.put(bytes, at, trimmed);
        at = Varints.put(bytes, at, length);
        at = Varints.put(bytes, at, height);
        at = Varints.put(bytes, at, oldestIndex);
        at = Varints.put(bytes, at, expiresAtMs);
        at = newest.write(bytes, at, lastId);
        if (!gatheredId.isZero()) {
            at = Varints.put(bytes, Varints.put(bytes, at, gatheredId.ms()), gatheredId.sequence());
        }
        if (newest.size() <= 1) {
            return at - keyLength;
        }
        for (int zeros = 0; zeros < GROWTH_BYTES; zeros += Long.BYTES) {
            buffer.putLong(at + zeros, 0);
        }
        return BitUtil.align(at, GROWTH_BYTES) - keyLength;
    }

    /** An upper bound on the effect that stores this row, even with one more pointer. */
    public int maxEffectBytes() {
        return TableEntry.EFFECT_HEADER_LENGTH + keyLength + MAX_FIELDS_BYTES + newest.maxBytes() + GROWTH_BYTES;
    }
}
