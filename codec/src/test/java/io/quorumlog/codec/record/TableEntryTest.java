package io.quorumlog.codec.record;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class TableEntryTest {
    private static final int START = LogRecord.HEADER_LENGTH;

    private final UnsafeBuffer record = new UnsafeBuffer(new byte[2 * TableEntry.MAX_LENGTH]);
    private int length = 8;

    private void add(final int operation, final int keyLength, final int valueLength) {
        record.putByte(START + length, (byte) operation);
        record.putShort(START + length + 1, (short) keyLength, LITTLE_ENDIAN);
        record.putShort(START + length + 3, (short) valueLength, LITTLE_ENDIAN);
        length += 5 + keyLength + valueLength;
    }

    /** The buffer ends with the payload, so that a read beyond it fails. */
    private boolean isWellFormed(final int payloadLength) {
        final UnsafeBuffer exact = new UnsafeBuffer(record, 0, START + payloadLength);
        return RecordKind.isWellFormed(RecordKind.TABLE, exact, START, payloadLength);
    }

    @Test
    void effectsAreReadInOrder() {
        record.putLong(START, 42, LITTLE_ENDIAN);
        add(TableEntry.PUT, 2, 300);
        add(TableEntry.DELETE, 1, 0);

        final List<String> effects = new ArrayList<>();
        final TableEntry entry = new TableEntry().wrap(new LogRecord().wrap(record, 0, START + length));
        while (entry.next()) {
            effects.add(entry.operation() + " " + entry.keyOffset() + "+" + entry.keyLength() + " "
                    + entry.valueOffset() + "+" + entry.valueLength());
        }

        assertEquals(List.of("1 13+2 15+300", "3 320+1 321+0"), effects);
        assertEquals(42, TableEntry.lastClientIndex(record, START));
    }

    @Test
    void payloadMustEndAfterAnEffect() {
        add(TableEntry.PUT, 2, 3);
        add(TableEntry.PATCH, 1, 4);

        for (int cut = 0; cut <= length + 6; cut++) {
            assertEquals(cut == 8 || cut == 18 || cut == 28, isWellFormed(cut), "length " + cut);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "1, 1, 999, true",
        "3, 1000, 0, true",
        "1, 1, 1000, false",
        "1, 0, 5, false",
        "0, 1, 1, false",
        "4, 1, 0, true",
        "5, 1, 1, false",
        "255, 1, 1, false",
        "1, 2, 65535, false"
    })
    void operationAndRowSizeAreChecked(final int operation, final int key, final int value, final boolean isValid) {
        add(operation, key, value);

        assertEquals(isValid, isWellFormed(length));
    }

    @Test
    void totalLengthIsLimited() {
        while (TableEntry.MAX_LENGTH - length > 1000) {
            add(TableEntry.PUT, 1, 994);
        }
        add(TableEntry.PUT, 1, TableEntry.MAX_LENGTH - length - 6);
        assertTrue(isWellFormed(length));

        add(TableEntry.DELETE, 1, 0);
        assertFalse(isWellFormed(length));
    }
}
