package io.quorumlog.store;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.seeds.Seeds;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@NullMarked
class ClosedFilesTest {
    private static final int RECORDS = 12;

    /** About every third record then spans two pages. */
    private static final int PAYLOAD_BYTES = 1300;

    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);

    @Test
    void readDoesNotDependOnTheReadsBeforeIt(@TempDir final Path directory) {
        final List<Long> positions = new ArrayList<>();
        try (StoreFixture fixture = new StoreFixture(directory).open()) {
            for (int index = 1; index <= RECORDS; index++) {
                positions.add(fixture.append(index, PAYLOAD_BYTES));
            }
        }
        try (ClosedFiles files = new ClosedFiles(directory, StoreLayout.MIB)) {
            Seeds.run(4, random -> {
                for (int i = 0; i < 1000; i++) {
                    final int index = 1 + random.nextInt(RECORDS);
                    final long position = positions.get(index - 1);
                    switch (random.nextInt(3)) {
                        case 0 -> assertHeader(files, position, index);
                        case 1 -> assertRecord(files, position, index);
                        default -> files.wrapPart(position, 1, PAYLOAD_BYTES, ClosedFiles.WHOLE, view);
                    }
                }
            });
        }
    }

    private void assertHeader(final ClosedFiles files, final long position, final int index) {
        files.wrapHeader(position, ClosedFiles.WHOLE, view);
        assertEquals(index, view.getLong(LogRecord.INDEX_OFFSET, LITTLE_ENDIAN));
    }

    private void assertRecord(final ClosedFiles files, final long position, final int index) {
        files.wrap(position, ClosedFiles.WHOLE, view);
        final LogRecord record = new LogRecord().wrap(view, 0, view.capacity());
        assertTrue(record.isIntact(new Crc32c()));
        assertEquals(index, record.index());
    }
}
