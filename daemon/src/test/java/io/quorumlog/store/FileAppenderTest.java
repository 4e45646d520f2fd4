package io.quorumlog.store;

import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.os.FileSpace;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class FileAppenderTest {
    @TempDir
    Path directory;

    @Test
    void bothModesWriteTheSameRecordsAndContinueEachOthersFiles() throws IOException {
        final Path first = fill("first", WriteMode.MAPPED, WriteMode.DIRECT);
        final Path second = fill("second", WriteMode.DIRECT, WriteMode.MAPPED);

        for (int file = 1; file <= 3; file++) {
            assertArrayEquals(records(first, file), records(second, file), "file " + file);
        }
    }

    private Path fill(final String name, final WriteMode... modes) {
        int index = 0;
        for (final WriteMode mode : modes) {
            try (StoreFixture fixture = new StoreFixture(directory.resolve(name)).open(mode)) {
                for (int i = 1; i <= 3 * FileCycle.INDEX_SPACING; i++) {
                    index++;
                    fixture.append(index, index % 97);
                    if (i % 1000 == 0) { // on another thread, as in a node
                        CompletableFuture.runAsync(() -> fixture.stream.prepare(fixture.stream.write(), true))
                                .join();
                    }
                    if (i == 5000) {
                        fixture.stream.roll();
                    }
                }
                assertEquals(index, fixture.walk().size());
            }
        }
        return directory.resolve(name);
    }

    private static byte[] records(final Path log, final int file) throws IOException {
        final byte[] bytes = Files.readAllBytes(log.resolve(FileCycle.fileName(file)));
        return Arrays.copyOfRange(bytes, StoreFormat.FIRST_DOCUMENT, bytes.length);
    }

    @Test
    void truncatedFileFailsTheWriteAndEveryLaterOne() throws IOException {
        final StoreFixture fixture = new StoreFixture(directory).open();
        fixture.append(1, 100);
        fixture.stream.write();
        final long stored = fixture.stream.writtenPosition();
        try (FileChannel channel = FileChannel.open(fixture.file(1), WRITE)) {
            channel.truncate(FileSpace.roundUp(RecordStream.offset(stored)));
        }
        fixture.append(2, 10_000);

        final StorageException failure = assertThrows(StorageException.class, fixture.stream::write);

        assertEquals(
                fixture.file(1) + ": cannot be written at offset " + RecordStream.offset(stored)
                        + ": another process has truncated it",
                failure.getMessage());
        assertEquals(stored, fixture.stream.writtenPosition());
        assertSame(failure, assertThrows(StorageException.class, fixture::close));
    }

    @Test
    void preparingPagesDoesNotHideATruncation() throws IOException {
        final StoreFixture fixture = new StoreFixture(directory).open();
        fixture.append(1, PagePreparer.FOLIO_BYTES);
        final long bytes = fixture.stream.write();
        try (FileChannel channel = FileChannel.open(fixture.file(1), WRITE)) {
            channel.truncate(FileSpace.roundUp(StoreFormat.FIRST_RECORD));
        }

        fixture.stream.prepare(bytes, true);

        fixture.append(2, 100);
        final StorageException failure = assertThrows(StorageException.class, fixture.stream::write);
        assertTrue(failure.getMessage().endsWith("another process has truncated it"), failure::getMessage);
        assertThrows(StorageException.class, fixture::close);
    }

    @ParameterizedTest
    @EnumSource
    void zerosDoNotReachAFileThatHasReplacedTheLogs(final WriteMode mode) throws IOException {
        final byte[] restored = new byte[4 * StoreLayout.MIB];
        Arrays.fill(restored, (byte) 1);
        try (StoreFixture fixture = new StoreFixture(directory).open(mode)) {
            fixture.append(1, PagePreparer.FOLIO_BYTES);
            final long bytes = fixture.stream.write();
            final Path original = Files.move(fixture.file(1), directory.resolve("original"));
            Files.write(fixture.file(1), restored);

            fixture.stream.prepare(bytes, true);

            assertArrayEquals(restored, Files.readAllBytes(fixture.file(1)));
            Files.move(original, fixture.file(1), StandardCopyOption.REPLACE_EXISTING);
        }
    }

    @Test
    void preparingPagesAfterBatchesOfAnySizeChangesNoRecord() {
        final int[] sizes = {1, 100, PagePreparer.FOLIO_BYTES, 3, 3 * ZeroingPolicy.PORTION_BYTES / 2, 50_001};
        final List<Long> positions = new ArrayList<>();
        try (StoreFixture fixture = new StoreFixture(directory).open()) {
            for (int i = 0; i < 5 * sizes.length; i++) {
                positions.add(fixture.append(i + 1L, sizes[i % sizes.length]));
                fixture.space.maintain();
                final long bytes = fixture.stream.write();
                if (i > sizes.length) { // The first records overtake the prepared pages.
                    fixture.stream.prepare(bytes + PagePreparer.FOLIO_BYTES * (i % 2L), true);
                }
            }
        }
        try (StoreFixture fixture = new StoreFixture(directory).open()) {
            for (int i = 0; i < positions.size(); i++) {
                assertTrue(fixture.holds(positions.get(i), i + 1L, sizes[i % sizes.length]), "entry " + (i + 1));
            }
        }
    }

    @Test
    void recordThatChronicleAppendsAtAnotherOffsetFailsTheWrite() throws IOException {
        final StoreFixture fixture = new StoreFixture(directory).open();
        fixture.append(1, 100);
        fixture.stream.write();
        try (FileChannel channel = FileChannel.open(fixture.file(1), WRITE)) {
            channel.write(ByteBuffer.wrap(new byte[] {40}), fixture.space.end()); // a document for Chronicle to skip
        }
        fixture.append(2, 100);

        final StorageException failure = assertThrows(StorageException.class, fixture.stream::write);

        assertTrue(failure.getMessage().endsWith("the file does not hold what was appended"), failure::getMessage);
        assertThrows(StorageException.class, fixture::close);
    }

    @Test
    void onlyThePagesAroundTheEndAreResident() throws IOException {
        try (StoreFixture fixture = new StoreFixture(directory).open()) {
            for (int index = 1; index <= 200; index++) {
                fixture.append(index, 100_000);
                fixture.space.maintain();
                fixture.stream.prepare(fixture.stream.write(), false);
            }

            final long ahead = fixture.stream.preparedEnd() - fixture.space.end();
            assertTrue(ahead > StoreLayout.MIB && ahead <= ZeroingPolicy.AHEAD_BYTES, ahead + " bytes ahead");
            final long residentKib = residentKib(fixture.file(1));
            assertTrue(residentKib < 5 * 1024, residentKib + " KiB");
        }
    }

    private static long residentKib(final Path file) throws IOException {
        final List<String> lines = Files.readAllLines(Path.of("/proc/self/smaps"));
        final String name = file.toRealPath().toString();
        return lines.stream()
                .dropWhile(line -> !line.endsWith(name))
                .filter(line -> line.startsWith("Rss:"))
                .mapToLong(line -> Long.parseLong(line.replaceAll("[^0-9]", "")))
                .findFirst()
                .orElseThrow();
    }

    /** A tailer polls the bytes after the last record, and they are on the next page here. */
    @Test
    void fileWhoseRecordsEndAtAPageBoundaryKeepsTheNextPage() throws IOException {
        final long end = FileSpace.roundUp(StoreFormat.FIRST_RECORD);
        for (int start = 0; start < 2; start++) {
            try (StoreFixture fixture = new StoreFixture(directory).open()) {
                if (start == 0) {
                    fixture.append(1, (int) end - StoreFormat.FIRST_RECORD - 36);
                }
                assertEquals(end, fixture.space.end());
            }

            assertEquals(end + FileSpace.PAGE_BYTES, Files.size(directory.resolve(FileCycle.fileName(1))));
        }
    }
}
