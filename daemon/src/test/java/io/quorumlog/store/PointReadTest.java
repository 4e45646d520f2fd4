package io.quorumlog.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.EntryCursor;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.seeds.Seeds;
import io.quorumlog.store.directory.LogDirectory;
import io.quorumlog.store.directory.OpenedLog;
import java.nio.file.Path;
import java.util.function.IntUnaryOperator;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Counts the bytes that reads of a closed file fetch. Its index has about 50 KiB. */
class PointReadTest {
    private static final int FILE_BYTES = 16 * StoreLayout.MIB;
    private static final int KIB = 1024;

    @TempDir
    Path directory;

    private OpenedLog opened;
    private ReplicaLog log;
    private int entries;

    /** @param lengths gives a payload's length from the bytes before it */
    private void write(final IntUnaryOperator lengths) {
        opened = LogDirectory.open(directory, WrittenLog.IDENTITY, StoreLayout.MIB);
        log = new ReplicaLog(new SmallFiles(opened.stream(), FILE_BYTES), opened.recovered(), WrittenLog.IDENTITY);
        log.persistHardState(1, 0, false);
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[32 * KIB]);
        for (int bytes = 0; opened.stream().currentFile() == FileCycle.FIRST; ) {
            final int length = lengths.applyAsInt(bytes);
            entries = (int) log.lastIndex();
            log.appendEntry(RecordKind.CLIENT, 1, 0, payload, 0, length);
            bytes += LogRecord.HEADER_LENGTH + length;
        }
    }

    @AfterEach
    void close() {
        opened.close();
    }

    /** Returns the bytes that were fetched. */
    private long read(final EntryCursor cursor, final long index) {
        final long before = opened.records().bytesRead();
        log.reader().moveTo(cursor, index);
        assertEquals(index, log.reader().nextWhole(cursor, true).index());
        return opened.records().bytesRead() - before;
    }

    @Test
    void randomReadFetchesAFewPagesAndSequentialReadWholeBuffers() {
        write(bytes -> 500);
        for (int index = entries; index > 0; index -= entries / 7) {
            final long bytes = read(new EntryCursor(1), index);
            assertTrue(bytes >= 8 * KIB && bytes <= 28 * KIB, bytes + " bytes for entry " + index);
        }

        final long before = opened.stream().diskReads();
        final EntryCursor cursor = new EntryCursor(1);
        for (int index = 1; index <= entries; index++) {
            read(cursor, index);
        }
        final long reads = opened.stream().diskReads() - before;
        assertTrue(reads <= 1.05 * FILE_BYTES / ReadCache.EXTENT_BYTES, reads + " reads");
    }

    @Test
    void largeEntriesInBetweenAreNotRead() {
        write(bytes -> 20 * KIB);
        final EntryCursor cursor = new EntryCursor(1);
        long bytes = 0;
        for (int index = 1; index <= entries; index += 16) {
            bytes += read(cursor, index);
        }
        assertTrue(bytes < FILE_BYTES / 2, bytes + " bytes");
    }

    @Test
    void entriesAreFoundWhereTheirSizesMisleadTheEstimate() {
        write(bytes -> bytes > FILE_BYTES / 2 && bytes < FILE_BYTES / 2 + StoreLayout.MIB ? 0 : 4 * KIB);
        read(new EntryCursor(1), 1);
        read(new EntryCursor(1), entries);
        Seeds.run(5, random -> {
            for (int i = 0; i < 200; i++) {
                read(new EntryCursor(1), 1 + random.nextInt(entries));
            }
        });
    }
}
