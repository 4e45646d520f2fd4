package io.quorumlog.stream;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.table.Row;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;

/** A list of names in a row's value. Each follows its length (2). */
final class RowNames {
    private RowNames() {}

    /** Copies one name of the list that starts at an offset in the value. */
    static UnsafeBuffer read(final Row found, final int offset, final int position) {
        int at = found.valueOffset() + offset;
        for (int i = 0; i < position; i++) {
            at += Short.BYTES + found.buffer().getShort(at, LITTLE_ENDIAN);
        }
        final byte[] name = new byte[found.buffer().getShort(at, LITTLE_ENDIAN)];
        found.buffer().getBytes(at + Short.BYTES, name);
        return new UnsafeBuffer(name);
    }

    /** Returns the offset after the list. */
    static int write(final List<UnsafeBuffer> names, final UnsafeBuffer target, final int offset) {
        int at = offset;
        for (final UnsafeBuffer name : names) {
            target.putShort(at, (short) name.capacity(), LITTLE_ENDIAN);
            target.putBytes(at + Short.BYTES, name, 0, name.capacity());
            at += Short.BYTES + name.capacity();
        }
        return at;
    }
}
