package io.quorumlog.store;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.DiskWait;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.store.os.AdvisedFile;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import net.openhft.chronicle.core.OS;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What {@link ClosedFiles} has the disk read of a file of which the page cache holds nothing. */
@Tag("tools")
class ReadAheadTest {
    private static final int PAYLOAD_BYTES = 1024;
    private static final int LOG_BYTES = 16 * StoreLayout.MIB;

    /** A buffer and what is ahead of it begin and end within pages. */
    private static final int PAGES_CUT = 4 * OS.pageSize();

    @TempDir
    Path directory;

    private final List<Long> offsets = new ArrayList<>();
    private final UnsafeBuffer view = new UnsafeBuffer(0, 0);
    private Path path;
    private int waits;

    private void read(final ClosedFiles files, final int record) {
        final DiskWait disk = new DiskWait(files.reads);
        while (!disk.run(() ->
                files.wrap(RecordStream.position(FileCycle.FIRST, offsets.get(record)), ClosedFiles.WHOLE, view))) {
            waits++;
            awaitReads(files, List.of(disk));
        }
        assertEquals(record + 1, new LogRecord().wrap(view, 0, view.capacity()).index());
        assertEquals(0, files.reads.blocking());
    }

    private static void awaitReads(final ClosedFiles files, final List<DiskWait> readers) {
        await("a read").pollInSameThread().pollInterval(Duration.ofMillis(1)).until(() -> {
            files.collect();
            return readers.stream().allMatch(DiskWait::isDue);
        });
    }

    @BeforeEach
    void assumeThatItCanBeSeen() throws IOException {
        PageCache.assumeVisible(directory);
    }

    private void writeAFileAndLetItGo(final int payloadBytes) throws IOException {
        path = directory.resolve(FileCycle.fileName(FileCycle.FIRST));
        try (StoreFixture fixture = new StoreFixture(directory).open()) {
            for (int index = 1; index <= LOG_BYTES / payloadBytes; index++) {
                offsets.add(fixture.append(index, payloadBytes) & 0xFFFFFFFFL);
            }
        }
        try (FileForce force = new FileForce(directory)) {
            force.forceFile(FileCycle.FIRST);
        }
        evict();
    }

    private void evict() {
        try (AdvisedFile advised = new AdvisedFile(path)) {
            await("file let go").until(() -> {
                advised.doNotNeed(0, 0);
                return PageCache.bytesOf(path) < ReadCache.EXTENT_BYTES;
            });
        }
    }

    @Test
    void whoReadsHereAndThereHasNothingReadAhead() throws IOException, InterruptedException {
        writeAFileAndLetItGo(PAYLOAD_BYTES);
        final long before = PageCache.bytesOf(path);
        try (ClosedFiles files = new ClosedFiles(directory, 4 * StoreLayout.MIB)) {
            final int reads = 4;
            for (int i = 1; i <= reads; i++) {
                read(files, i * offsets.size() / 8);
            }
            final long read = PageCache.bytesOf(path) - before;
            assertTrue(read < reads * ReadCache.AHEAD_BYTES / 2, () -> read + " bytes");
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {PAYLOAD_BYTES, 3 * ReadCache.EXTENT_BYTES + 2})
    void whoWalksHasALittleReadAhead(final int payloadBytes) throws IOException, InterruptedException {
        writeAFileAndLetItGo(payloadBytes);
        final int walkers = 2;
        final int steps = offsets.size() / 4;
        final long before = PageCache.bytesOf(path);
        try (ClosedFiles files = new ClosedFiles(directory, 4 * StoreLayout.MIB)) {
            for (int i = 0; i < steps; i++) {
                for (int walker = 0; walker < walkers; walker++) {
                    read(files, walker * offsets.size() / 2 + i);
                }
            }
            final long walked = walkers * (offsets.get(steps - 1) - offsets.get(0) + view.capacity());

            final long most = walkers * (long) (ReadCache.EXTENT_BYTES + ReadCache.AHEAD_BYTES + PAGES_CUT);
            assertTrue(
                    waits <= walked / (payloadBytes == PAYLOAD_BYTES ? ReadCache.AHEAD_BYTES / 3 : payloadBytes / 3),
                    () -> waits + " waits");
            final long ahead = PageCache.bytesOf(path) - before - walked;
            assertTrue(ahead <= most, () -> ahead + " bytes");
        }
    }

    @Test
    void endOfAClosedFileNeedsNoReadEvenWithoutThePageCache() throws IOException {
        try (StoreFixture fixture = new StoreFixture(directory).open(WriteMode.DIRECT)) {
            for (int index = 1; index <= 1000; index++) {
                offsets.add(fixture.append(index, PAYLOAD_BYTES));
            }
            fixture.stream.write();
            path = directory.resolve(FileCycle.fileName(FileCycle.FIRST));
            try (FileForce force = new FileForce(directory)) {
                force.forceFile(FileCycle.FIRST);
            }
            evict();
            fixture.stream.roll();

            final List<Long> found = new ArrayList<>();
            for (long at = offsets.get(10); at != RecordStream.NONE; at = fixture.stream.next(at, view.capacity())) {
                fixture.stream.wrap(at, view);
                assertTrue(new LogRecord().wrap(view, 0, view.capacity()).isIntact(new Crc32c()));
                found.add(at);
            }
            assertEquals(offsets.subList(10, 1000), found);
            assertEquals(0, fixture.stream.bytesRead());
        }
    }

    /** Opening a FIFO blocks until it has a writer, like a read from a disk that hangs. */
    @ParameterizedTest
    @ValueSource(ints = {PAYLOAD_BYTES, 3 * ReadCache.EXTENT_BYTES + 2})
    void readThatHangsHoldsUpOnlyThoseWhoNeedIt(final int payloadBytes) throws IOException, InterruptedException {
        writeAFileAndLetItGo(payloadBytes);
        final Path fifo = directory.resolve(FileCycle.fileName(FileCycle.FIRST + 7));
        assertEquals(0, new ProcessBuilder("mkfifo", fifo.toString()).start().waitFor());
        try (ClosedFiles files = new ClosedFiles(directory, 4 * StoreLayout.MIB)) {
            final long position = RecordStream.position(FileCycle.FIRST + 7, offsets.get(0));
            final List<DiskWait> hanging = List.of(new DiskWait(files.reads), new DiskWait(files.reads));
            hanging.forEach(disk -> disk.run(() -> files.wrap(position, ClosedFiles.WHOLE, view)));

            for (int i = 1; i < 10; i++) {
                read(files, i * offsets.size() / 10);
            }
            assertTrue(waits >= 9 && hanging.stream().allMatch(DiskWait::isWaiting));

            final OutputStream writer = Files.newOutputStream(fifo);
            try (writer) {
                awaitReads(files, hanging);
            }
        }
    }

    @Test
    void largeRecordsAreReadInParallelWithinABound() throws IOException {
        writeAFileAndLetItGo(300_000);
        try (ClosedFiles files = new ClosedFiles(directory, 4 * StoreLayout.MIB)) {
            final List<DiskWait> readers =
                    Stream.generate(() -> new DiskWait(files.reads)).limit(8).toList();
            // First the headers, and then the records that reach a quarter of the cache.
            for (final int expected : List.of(8, 4)) {
                for (int i = 0; i < readers.size(); i++) {
                    final long position = RecordStream.position(FileCycle.FIRST, offsets.get(5 * i + 1));
                    readers.get(i).run(() -> files.wrap(position, ClosedFiles.WHOLE, view));
                }
                assertEquals(expected, files.reads.started() - files.reads.finished());
                awaitReads(files, readers);
            }
            read(files, 50); // Records whose readers never return do not keep their room.
        }
    }
}
