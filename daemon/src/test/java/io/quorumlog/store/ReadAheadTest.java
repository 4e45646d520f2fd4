package io.quorumlog.store;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.DiskWait;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.store.os.AdvisedFile;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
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
            await("a read")
                    .pollInSameThread()
                    .pollInterval(Duration.ofMillis(1))
                    .until(() -> {
                        files.collect();
                        return disk.isDue();
                    });
        }
        assertEquals(record + 1, new LogRecord().wrap(view, 0, view.capacity()).index());
        assertEquals(0, files.reads.blocking());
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

    /** Otherwise a step that needs more files than stay open would be repeated forever. */
    @Test
    void recordThatWasJustLoadedNeedsNoThreadAfterItsFileWasClosed() throws IOException {
        writeAFileAndLetItGo(PAYLOAD_BYTES);
        try (ClosedFiles files = new ClosedFiles(directory, 4 * ReadCache.EXTENT_BYTES)) {
            for (int record = 100; record < offsets.size(); record += 100) {
                read(files, record);
            }
            files.closeBefore(Integer.MAX_VALUE);
            waits = 0;
            read(files, 100);
            assertEquals(0, waits);

            files.closeBefore(Integer.MAX_VALUE);
            evict();
            read(files, 200);
            assertEquals(1, waits);
        }
    }
}
