package io.quorumlog.codec.peer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.ProtocolException;
import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A frame holds only whole atomic batches and well-formed table entries. */
final class EntryBatchTest {
    private static final int RECORD_BYTES = LogRecord.HEADER_LENGTH + 8;

    private final UnsafeBuffer frame = new UnsafeBuffer(new byte[1024]);
    private final AppendEntries message = new AppendEntries().wrapAndEncode(frame, 0, 1, 3);
    private final Crc32c crc = new Crc32c();
    private int end = AppendEntries.LENGTH;

    private void add(final byte kind, final boolean hasMore, final long index, final long term, final int length) {
        final short flags = hasMore ? LogRecord.MORE : 0;
        LogRecord.encodeHeader(
                frame, end, kind, (byte) 3, flags, index, term, 0, frame, end + LogRecord.HEADER_LENGTH, length, crc);
        end += LogRecord.HEADER_LENGTH + length;
        message.entryBytes(end - AppendEntries.LENGTH);
    }

    private EntryBatch read() {
        return ((AppendEntries) new FrameReader(new PeerLimits(100)).message(frame, 0, end)).entries();
    }

    private void assertRefused(final String reason) {
        final String text = assertThrows(ProtocolException.class, this::read).getMessage();
        assertTrue(text.contains(reason), text);
    }

    @Test
    void verificationCoversTheRestOfTheBatchAndDoesNotMove() {
        add(RecordKind.CLIENT, true, 5, 3, 8);
        add(RecordKind.CLIENT, true, 6, 3, 8);
        add(RecordKind.TABLE, false, 7, 3, 8);
        final int lastByte = end - 1;
        add(RecordKind.CLIENT, false, 8, 3, 8);
        final EntryBatch entries = read();

        assertTrue(entries.next());
        assertEquals(3 * RECORD_BYTES, entries.verifyAtomicBatch(crc));
        assertTrue(entries.next());
        assertEquals(6, entries.entry().index());
        assertEquals(2 * RECORD_BYTES, entries.verifyAtomicBatch(crc));
        frame.putByte(lastByte, (byte) 1);
        assertEquals(0, entries.verifyAtomicBatch(crc));
    }

    @Test
    void frameThatEndsWithinABatchIsRefused() {
        add(RecordKind.CLIENT, true, 5, 3, 8);
        add(RecordKind.CLIENT, true, 6, 3, 8);

        assertRefused("batch of entry 6 is incomplete");
    }

    @ParameterizedTest
    @CsvSource({"7, 2", "5, 2", "6, 3"})
    void batchThatContinuesWithAnotherIndexOrTermIsRefused(final long index, final long term) {
        add(RecordKind.CLIENT, true, 5, 2, 8);
        add(RecordKind.CLIENT, false, index, term, 8);

        assertRefused("batch of entry 5 is incomplete");
    }

    @ParameterizedTest
    @CsvSource({"6, 7", "6, 14", "7, 0", "7, 9"})
    void malformedTableOrCheckpointEntryIsRefused(final byte kind, final int length) {
        add(kind, false, 5, 3, length);

        assertRefused("entry 5 of kind " + kind);
    }
}
