package io.quorumlog.store;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.store.directory.FlushThread;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Tag("tools")
class PageCacheLimiterTest {
    private static final long FILE = StoreLayout.FILE_BYTES;
    private static final long KEPT = FILE / 2;

    private static final int UNTOUCHED = 9;
    private static final int MOST_ATTEMPTS = 5;

    @TempDir
    Path directory;

    @BeforeEach
    void assumeThatItCanBeSeen() throws IOException {
        PageCache.assumeVisible(directory);
    }

    private interface Attempt {
        void run() throws IOException, InterruptedException;
    }

    /**
     * The system lets go of pages by itself when memory runs short, or somebody tells it to. Then a file that nobody touches
     * lacks some, too, and the test is repeated.
     */
    private void whileTheSystemKeepsPages(final Attempt attempt) throws IOException, InterruptedException {
        for (int i = 1; ; i++) {
            write(UNTOUCHED);
            try {
                attempt.run();
                return;
            } catch (final AssertionError e) {
                if (i == MOST_ATTEMPTS || cachedBytes(UNTOUCHED) == FILE) {
                    throw e;
                }
            }
        }
    }

    @Test
    void oldestIsLetGoPieceByPieceAndTheCurrentFileNever() throws IOException, InterruptedException {
        whileTheSystemKeepsPages(this::letGoOfThree);
    }

    private void letGoOfThree() throws IOException, InterruptedException {
        write(1);
        write(2);
        write(3);
        try (PageCacheLimiter pages = new PageCacheLimiter(directory, 1, () -> KEPT)) {
            reload(1);
            pages.evict(1, FILE);
            assertEquals(FILE, cachedBytes(1));

            pages.evict(2, 10L * StoreLayout.MIB + 5);
            assertEquals(FILE - (FILE + 10L * StoreLayout.MIB - KEPT), cachedBytes(1));

            reload(3);
            pages.evict(3, KEPT);
            assertEquals(0, cachedBytes(1));
            assertEquals(0, cachedBytes(2));
            pages.evict(3, FILE);
            assertEquals(FILE, cachedBytes(3));
        }
    }

    /** Proactive reclaim can take a few pages of one file while the others are written, and spare the untouched one. */
    private void reload(final int file) throws IOException {
        try (FileChannel channel = FileChannel.open(path(file))) {
            final ByteBuffer bytes = ByteBuffer.allocateDirect(StoreLayout.MIB);
            while (channel.position() < FILE) {
                channel.read(bytes.clear());
            }
        }
    }

    private void write(final int file) throws IOException {
        Files.deleteIfExists(path(file));
        try (FileChannel channel = FileChannel.open(path(file), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            final ByteBuffer bytes = ByteBuffer.allocateDirect(StoreLayout.MIB);
            while (channel.size() < FILE) {
                channel.write(bytes.clear());
            }
            channel.force(true);
        }
    }

    @Test
    @Timeout(value = 120, unit = TimeUnit.SECONDS, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
    @Tag("slow")
    void flushThreadLetsGoOfWhatIsFarBehind() throws IOException, InterruptedException {
        final int payload = StoreLayout.MIB - LogRecord.HEADER_LENGTH;
        final Path log = Files.createTempDirectory(directory, "log");
        try (StoreFixture fixture = new StoreFixture(log).open()) {
            final FlushThread flusher = new FlushThread(fixture.log, false, () -> {}, failure -> {});
            flusher.start();
            final int files = (int) (PageCacheLimiter.KEPT_BYTES / FILE) + 2;
            while (fixture.stream.currentFile() <= files) {
                final long index = fixture.stream.lastSeq() + 1;
                while (!fixture.stream.isSpaceReserved() || flusher.durableSeq() < index - 1) {
                    Thread.onSpinWait();
                }
                fixture.append(index, payload);
                flusher.request(index, false);
            }
            final long last = fixture.stream.lastSeq();
            assertTrue(flusher.stop(last, TimeUnit.SECONDS.toNanos(20)), () -> flusher.durableSeq() + " of " + last);

            assertEquals(0, PageCache.bytesOf(log.resolve(FileCycle.fileName(1))));
            // The kernel may reclaim newer pages by itself during so long a test, so ask the limiter what it evicted.
            assertTrue(flusher.pageCacheLimiter().evictedBefore() < 3 * FILE + FILE / 2);
        }
    }

    private Path path(final int file) {
        return directory.resolve(FileCycle.fileName(file));
    }

    private long cachedBytes(final int file) throws IOException, InterruptedException {
        return PageCache.bytesOf(path(file));
    }
}
