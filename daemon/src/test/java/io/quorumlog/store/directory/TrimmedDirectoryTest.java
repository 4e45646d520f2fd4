package io.quorumlog.store.directory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.store.FileCycle;
import io.quorumlog.store.LogSpace;
import io.quorumlog.store.OldFiles;
import io.quorumlog.store.TrimmedLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.awaitility.Awaitility;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Files whose entries are all trimmed go, and a crash may come between any two steps. */
class TrimmedDirectoryTest {
    private static final int FILES = 5;

    /** More than what stands before a file's records, and these. */
    private static final int WRITTEN_BYTES = 64 * 1024;

    @TempDir
    Path directory;

    @TempDir
    Path copies;

    private int copied;

    /** Writes a log of which only the last entries are not trimmed. Returns them. */
    private List<String> writeTrimmed() {
        try (TrimmedLog written = new TrimmedLog(directory).fillTo(FILES)) {
            written.trim(written.log.lastIndex() - 2);
            return written.entries();
        }
    }

    private Path copy() throws IOException {
        final Path copy = Files.createDirectory(copies.resolve("copy-" + copied++));
        try (Stream<Path> paths = Files.list(directory)) {
            for (final Path path : paths.toList()) {
                copyBegin(path, copy.resolve(path.getFileName()));
            }
        }
        return copy;
    }

    /** Copies what is written of a file, and a few zeros, but not what is only reserved. */
    private static void copyBegin(final Path from, final Path to) throws IOException {
        try (InputStream bytes = Files.newInputStream(from)) {
            Files.write(to, bytes.readNBytes(WRITTEN_BYTES));
        }
    }

    private static int[] numbers(final Path in) {
        return new ChronicleFiles(in).numbers();
    }

    private static void delete(final Path in, final int file) throws IOException {
        Files.delete(in.resolve(FileCycle.fileName(file)));
    }

    /** A start gives the disk back what the log can do without, whatever of it a crash left. */
    @Test
    void startDeletesTheTrimmedFilesThatAreLeftWhicheverTheyAre() throws IOException {
        final List<String> entries = writeTrimmed();
        final int first = FILES - 1;
        for (int gone = 0; gone < 1 << first - 1; gone++) {
            final Path left = copy();
            for (int file = 1; file < first; file++) {
                if ((gone & 1 << file - 1) != 0) {
                    delete(left, file);
                }
            }
            final String message = "gone: " + Integer.toBinaryString(gone);
            try (TrimmedLog found = new TrimmedLog(left)) {
                assertEquals(entries, found.entries(), message);
                assertArrayEquals(new int[] {first, FILES}, numbers(left), message);
                assertTrue(found.opened.stream().bytes() < 2 * WRITTEN_BYTES, message);
            }
        }
    }

    @Test
    void startDeletesATrimmedFileThatATailerHasRecreatedEmpty() throws IOException {
        final List<String> entries = writeTrimmed();
        for (int empty = 1; empty < FILES - 1; empty++) {
            final Path left = copy();
            for (int file = 1; file < FILES - 1; file++) {
                delete(left, file);
            }
            Files.createFile(left.resolve(FileCycle.fileName(empty)));

            try (TrimmedLog found = new TrimmedLog(left)) {
                assertEquals(entries, found.entries(), "file " + empty);
                assertArrayEquals(new int[] {FILES - 1, FILES}, numbers(left));
            }
        }
    }

    @Test
    void emptyFirstFileThatIsNotTrimmedIsDamage() throws IOException {
        try (TrimmedLog written = new TrimmedLog(directory).fillTo(FILES)) {
            written.settle();
        }
        Files.write(directory.resolve(FileCycle.fileName(1)), new byte[0]);

        assertThrows(DamagedLogException.class, () -> new TrimmedLog(directory));
    }

    /** The damaged end was all that said that the log is trimmed. Still only that end is lost. */
    @Test
    void damageInALogThatBeginsLateIsSetAsideLikeAnyOther() throws IOException {
        final long damaged;
        try (TrimmedLog written = new TrimmedLog(directory).fillTo(FILES)) {
            damaged = written.log.lastIndex();
            written.trim(damaged - 2);
        }
        new TrimmedLog(directory).close();
        final Path newest = directory.resolve(FileCycle.fileName(FILES));
        final byte[] bytes = Files.readAllBytes(newest);
        bytes[new String(bytes, ISO_8859_1).indexOf("entry " + damaged)] ^= 1;
        Files.write(newest, bytes);

        try (TrimmedLog found = new TrimmedLog(directory)) {
            assertTrue(found.log.hasLostEntries());
            assertEquals(damaged - 1, found.log.lastIndex());
            assertTrue(found.log.baseIndex() > 0);
            assertTrue(found.entries().contains("entry " + (damaged - 1)));
            found.opened.finishStart();
        }
        assertTrue(Files.exists(directory.resolve("damaged-1")));
        try (TrimmedLog again = new TrimmedLog(directory)) {
            assertEquals(damaged - 1, again.log.lastIndex());
        }
    }

    @Test
    void fileThatIsMissingThoughItIsNotTrimmedIsDamage() throws IOException {
        try (TrimmedLog written = new TrimmedLog(directory).fillTo(FILES)) {
            written.settle();
        }
        for (final int missing : new int[] {1, 3}) {
            final Path left = copy();
            delete(left, missing);
            if (missing == 1) {
                assertThrows(DamagedLogException.class, () -> new TrimmedLog(left));
            } else {
                new TrimmedLog(left).close();
                assertTrue(Files.exists(left.resolve("damaged-1.partial")));
            }
        }
    }

    /** Whoever starts on what a crash leaves has the whole log, though a file was being cut. */
    @Test
    void crashBetweenTwoStepsOfADeletionLeavesAWholeLog() throws IOException {
        try (TrimmedLog written = new TrimmedLog(directory).fillTo(FILES)) {
            written.trim(written.log.lastIndex() - 2);
            final List<String> entries = written.entries();
            final LogSpace space = written.opened.records().space();
            space.maintain();
            lengthen(1);
            final long bytes = written.opened.stream().bytes();

            assertTrue(written.log.trimming().dropTrimmed(Long.MAX_VALUE));

            assertTrue(written.opened.stream().bytes() < bytes);
            int steps = 0;
            while (space.deleteSome(0)) {
                steps++;
                final Path oldest = directory.resolve(FileCycle.fileName(1));
                assertTrue(
                        !Files.exists(oldest) || Files.size(oldest) == 2 * OldFiles.STEP_BYTES,
                        "a file is never shortened");
                try (TrimmedLog found = new TrimmedLog(copy())) {
                    assertEquals(entries, found.entries(), "after " + steps + " steps");
                }
            }
            assertEquals(2 * (FILES - 2) + 1, steps);
            assertEquals(entries, written.entries());
            assertEquals(FILES - 1, numbers(directory)[0]);
            assertEquals(List.of(), openThoughDeleted());
        }
    }

    @Test
    void moreIsDeletedBehindALargeFlush() throws IOException {
        try (TrimmedLog written = new TrimmedLog(directory).fillTo(FILES)) {
            written.trim(written.log.lastIndex() - 2);
            final LogSpace space = written.opened.records().space();
            space.maintain();
            assertTrue(written.log.trimming().dropTrimmed(Long.MAX_VALUE));

            space.deleteSome(FILES * OldFiles.STEP_BYTES);

            assertEquals(FILES - 1, numbers(directory)[0]);
            assertEquals(List.of(), openThoughDeleted());
        }
    }

    private void lengthen(final int file) throws IOException {
        try (RandomAccessFile longer =
                new RandomAccessFile(directory.resolve(FileCycle.fileName(file)).toFile(), "rw")) {
            longer.setLength(2 * OldFiles.STEP_BYTES);
        }
    }

    /** Else the next file would go before this one has made room. */
    @Test
    void deletionIsReportedUntilTheLastFileIsGone() {
        try (TrimmedLog written = new TrimmedLog(directory).fillTo(FILES)) {
            written.trim(written.log.lastIndex() - 2);
            final LogSpace space = written.opened.records().space();
            assertFalse(space.isDeleting());

            assertTrue(written.log.trimming().dropTrimmed(Long.MAX_VALUE));
            do {
                assertTrue(space.isDeleting());
                space.deleteSome(0);
            } while (numbers(directory)[0] < FILES - 1);

            while (space.deleteSome(0)) {
                // What is left of the last one.
            }

            assertFalse(space.isDeleting());
        }
    }

    @Test
    void flushThreadDeletesAndNobodyKeepsTheSpace() throws IOException {
        final List<Exception> failures = new CopyOnWriteArrayList<>();
        try (TrimmedLog written = new TrimmedLog(directory).fillTo(FILES)) {
            readAll(written);
            written.trim(written.log.lastIndex() - 2);
            written.opened.records().space().maintain();
            delete(directory, 2); // somebody has
            written.opened.finishStart();
            final FlushThread flusher = new FlushThread(written.opened, false, () -> {}, failures::add);
            flusher.start();

            assertTrue(written.log.trimming().dropTrimmed(Long.MAX_VALUE));

            Awaitility.await()
                    .until(() ->
                            !failures.isEmpty() || !written.opened.records().isDeleting());
            assertEquals(List.of(), failures);
            assertEquals(FILES - 1, numbers(directory)[0]);
            assertEquals(List.of(), openThoughDeleted());
            written.append();
            flusher.request(written.log.lastRecordSeq(), false);
            assertTrue(flusher.stop(written.log.lastRecordSeq(), TimeUnit.SECONDS.toNanos(20)));
        }
    }

    private static void readAll(final TrimmedLog written) {
        final UnsafeBuffer copy = new UnsafeBuffer(new byte[1 << 20]);
        final long last = written.log.lastIndex();
        assertEquals(
                last, written.log.reader().copyEntries(1, last, copy.capacity() - LogRecord.HEADER_LENGTH, copy, 0));
    }

    /** Files of the log that this process has open, though they are gone. */
    private List<String> openThoughDeleted() throws IOException {
        final Path descriptors = Path.of("/proc/self/fd");
        assumeTrue(Files.isDirectory(descriptors), "only Linux tells");
        try (Stream<Path> open = Files.list(descriptors)) {
            return open.map(TrimmedDirectoryTest::target)
                    .filter(path ->
                            path.startsWith(directory.toString()) && path.endsWith(FileCycle.SUFFIX + " (deleted)"))
                    .toList();
        }
    }

    private static String target(final Path link) {
        try {
            return Files.readSymbolicLink(link).toString();
        } catch (final IOException closedMeanwhile) {
            return "";
        }
    }
}
