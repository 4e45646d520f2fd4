package io.quorumlog.sim.invariant;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import java.nio.ByteBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * A run of carried plain entries, decoded from the documented format without the product's classes.
 *
 * @param lastIndex of its last record
 * @param piece of a record that is too large for one run; otherwise 0
 * @param previousIndex of the plain entry before its first record
 */
@NullMarked
record ObservedRun(long lastIndex, long piece, long previousIndex, ByteBuffer records) {
    /** The name that {@link ObservedStream} gives the internal stream. No simulated client uses it. */
    static final String STREAM = "";

    private static final int NAME_LENGTH_OFFSET = 3 * Long.BYTES;
    private static final int FLAG = 0x4000;

    static boolean isRun(final ObservedEntry entry) {
        return entry.kind() == RecordKind.COPY && payload(entry).getShort(NAME_LENGTH_OFFSET) == FLAG;
    }

    static ObservedRun of(final ObservedEntry entry) {
        final ByteBuffer payload = payload(entry);
        final int fields = NAME_LENGTH_OFFSET + Short.BYTES;
        return new ObservedRun(
                payload.getLong(Long.BYTES),
                payload.getLong(2 * Long.BYTES),
                payload.getLong(fields),
                payload.position(fields + 2 * Long.BYTES).slice().order(LITTLE_ENDIAN));
    }

    private static ByteBuffer payload(final ObservedEntry entry) {
        return ByteBuffer.wrap(entry.payload()).order(LITTLE_ENDIAN);
    }

    long firstIndex() {
        return piece > 0 ? lastIndex : records.getLong(LogRecord.INDEX_OFFSET);
    }

    String id() {
        return lastIndex + "-" + piece;
    }
}
