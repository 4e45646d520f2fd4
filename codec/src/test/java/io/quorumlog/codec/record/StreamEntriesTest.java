package io.quorumlog.codec.record;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Payloads of the entries that streams add or extend. */
class StreamEntriesTest {
    private final UnsafeBuffer payload = new UnsafeBuffer(new byte[2048]);

    @ParameterizedTest
    @CsvSource({
        "0, 27, true",
        "0, 26, false",
        "0, 0, false",
        "256, 283, true",
        "256, 282, false",
        "257, 999, false",
        "65535, 999, false"
    })
    void messageHasABoundedNameAndFields(final int nameLength, final int length, final boolean isValid) {
        MessageEntry.encodeHeader(payload, 1, 2, nameLength);
        assertEquals(isValid, RecordKind.isWellFormed(RecordKind.MESSAGE, payload, 0, length));
    }

    @ParameterizedTest
    @CsvSource({"8, false", "9, true", "1008, true", "1009, false"})
    void nodeIsBoundedAndNotEmpty(final int length, final boolean isValid) {
        assertEquals(isValid, RecordKind.isWellFormed(RecordKind.NODE, payload, 0, length));
    }

    @ParameterizedTest
    @CsvSource({"9, 8, true", "8, 16, true", "1, 16, true", "10, 16, false", "0, 16, false"})
    void checkpointNeedsTheLogAtLeastFromItsStart(final long neededFrom, final int length, final boolean isValid) {
        assertEquals(length, CheckpointEntry.encode(payload, 9, neededFrom));
        assertEquals(neededFrom, CheckpointEntry.neededFrom(payload, 0, length));
        assertEquals(isValid, RecordKind.isWellFormed(RecordKind.CHECKPOINT, payload, 0, length));
    }
}
