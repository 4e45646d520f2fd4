package io.quorumlog.store.directory;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.raft.Membership;
import io.quorumlog.store.FileCycle;
import io.quorumlog.store.FlushMarker;
import io.quorumlog.store.StoreLayout;
import io.quorumlog.store.WrittenLog;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A start on a copy of a member's directory, of which parts may be older than others. */
class CopiedDirectoryTest {
    @TempDir
    static Path source;

    @TempDir
    static Path trimmed;

    private static WrittenLog written;

    @TempDir
    Path copy;

    @BeforeAll
    static void writeALog() throws IOException {
        written = new WrittenLog(source, trimmed);
        new CopyDetector(source, System::nanoTime).recreate(RecordStream.NONE);
        assumeTrue(new CopyDetector(source, System::nanoTime).origin() == Origin.ORIGINAL, "no births are known here");
    }

    @BeforeEach
    void copyAll() throws IOException {
        for (int file = 1; file <= written.files(); file++) {
            Files.copy(trimmed.resolve(FileCycle.fileName(file)), copy.resolve(FileCycle.fileName(file)));
        }
        Files.copy(source.resolve(CopyDetector.NAME), copy.resolve(CopyDetector.NAME));
    }

    private OpenedLog open() {
        return LogDirectory.open(copy, WrittenLog.IDENTITY, StoreLayout.MIB);
    }

    private static ReplicaLog log(final OpenedLog opened) {
        return new ReplicaLog(opened.stream(), opened.recovered(), WrittenLog.IDENTITY);
    }

    private static void assertCopy(final ReplicaLog log) {
        assertTrue(log.isBlank());
        assertTrue(log.isCopy());
        assertFalse(log.hasLostEntries(), "a copy may help to elect");
    }

    /** The mistake: the file that tells a copy is made anew before the log says that it is one. */
    @Test
    void startCutShortAnywhereLeavesACopy() {
        try (OpenedLog opened = open()) {
            assertEquals(Origin.COPY, opened.origin());
            assertCopy(log(opened));
        }
        try (OpenedLog opened = open()) {
            assertEquals(Origin.COPY, opened.origin(), "the start had not ended");
            assertCopy(log(opened));
            assertNull(opened.finishStart());
        }
        try (OpenedLog opened = open()) {
            assertEquals(Origin.ORIGINAL, opened.origin());
            final ReplicaLog log = log(opened);
            assertCopy(log);
            assertEquals(written.last().after().entries().size(), log.lastIndex());
            log.persistHardState(log.term(), log.votedFor(), false); // a leader has brought it up to date
        }
        try (OpenedLog opened = open()) {
            assertFalse(log(opened).isBlank());
        }
    }

    /** The note was copied last, and speaks of what came when the files had been copied. */
    @Test
    void whatIsNotedToBeFlushedSaysNothingAboutACopy() throws IOException {
        new FlushMarker(copy, RecordStream.position(written.files() + 1, 5_000), System::nanoTime).close();
        cut(written.files(), written.last().offset() + 1);

        try (OpenedLog opened = open()) {
            assertTrue(opened.recovered().report().repair().contains("torn tail"));
            assertNull(opened.finishStart(), "nothing is damaged");
            assertCopy(log(opened));
        }
    }

    /** An older file was copied while it was written, a newer one when it was whole. */
    @Test
    void copyWithAGapEndsThereLosesNothingAndIsACopyStill() throws IOException {
        cut(2, Files.size(file(2)) - 500);

        try (OpenedLog opened = open()) {
            final ReplicaLog log = log(opened);
            assertCopy(log);
            assertTrue(log.lastIndex() > 0
                    && log.lastIndex() < written.last().after().entries().size());
            assertTrue(opened.finishStart().contains("damaged-1"));
        }
        for (int file = 2; file <= written.files(); file++) {
            assertTrue(Files.exists(copy.resolve("damaged-1").resolve(FileCycle.fileName(file))), "file " + file);
        }
        try (OpenedLog opened = open()) {
            assertCopy(log(opened));
        }
    }

    /** The other one of two fills a copy as it fills a wiped disk. Damage to the original it could not make good. */
    @Test
    void gapInTheCopyOfOneOfTwoIsCutOffToo(@TempDir final Path original, @TempDir final Path restored)
            throws IOException {
        final NodeIdentity ofTwo = new NodeIdentity(1, Membership.of(1, 2));
        final long gap;
        try (OpenedLog opened = LogDirectory.open(original, ofTwo, StoreLayout.MIB)) {
            final ReplicaLog log = new ReplicaLog(opened.stream(), opened.recovered(), ofTwo);
            log.persistHardState(3, 1, false);
            final UnsafeBuffer payload = new UnsafeBuffer(new byte[1000]);
            log.appendEntry(RecordKind.CLIENT, 3, 0, payload, 0, payload.capacity());
            gap = opened.stream().bytes();
            log.appendEntry(RecordKind.CLIENT, 3, 0, payload, 0, payload.capacity());
            opened.finishStart();
            log.onFlushed(log.lastRecordSeq());
            log.mark();
        }
        Files.copy(original.resolve(FileCycle.fileName(1)), restored.resolve(FileCycle.fileName(1)));
        try (RandomAccessFile file =
                new RandomAccessFile(restored.resolve(FileCycle.fileName(1)).toFile(), "rw")) {
            file.seek(gap);
            file.write(new byte[500]);
        }
        assertThrows(DamagedLogException.class, () -> LogDirectory.open(restored, ofTwo, StoreLayout.MIB));

        Files.copy(original.resolve(CopyDetector.NAME), restored.resolve(CopyDetector.NAME));
        try (OpenedLog opened = LogDirectory.open(restored, ofTwo, StoreLayout.MIB)) {
            final ReplicaLog log = new ReplicaLog(opened.stream(), opened.recovered(), ofTwo);
            assertCopy(log);
            assertEquals(1, log.lastIndex());
        }
    }

    @Test
    void clusterOfOneBelievesItsCopy(@TempDir final Path original, @TempDir final Path restored) throws IOException {
        final NodeIdentity alone = new NodeIdentity(1, Membership.of(1));
        try (OpenedLog opened = LogDirectory.open(original, alone, StoreLayout.MIB)) {
            new ReplicaLog(opened.stream(), opened.recovered(), alone).persistHardState(3, 1, false);
            opened.finishStart();
        }
        for (final String name : new String[] {FileCycle.fileName(1), CopyDetector.NAME}) {
            Files.copy(original.resolve(name), restored.resolve(name));
        }

        try (OpenedLog opened = LogDirectory.open(restored, alone, StoreLayout.MIB)) {
            assertEquals(Origin.COPY, opened.origin());
            assertFalse(new ReplicaLog(opened.stream(), opened.recovered(), alone).isBlank());
        }
    }

    /** What it forgot before it was copied can't be had back by trusting the copy. */
    @Test
    void copyOfABlankMemberIsBlankForTheOldReason(@TempDir final Path original, @TempDir final Path restored)
            throws IOException {
        try (OpenedLog opened = LogDirectory.open(original, WrittenLog.IDENTITY, StoreLayout.MIB)) {
            log(opened).persistHardState(3, 1, true);
            opened.finishStart();
        }
        for (final String name : new String[] {FileCycle.fileName(1), CopyDetector.NAME}) {
            Files.copy(original.resolve(name), restored.resolve(name));
        }

        try (OpenedLog opened = LogDirectory.open(restored, WrittenLog.IDENTITY, StoreLayout.MIB)) {
            final ReplicaLog log = log(opened);
            assertTrue(log.isBlank());
            assertFalse(log.isCopy());
        }
    }

    private Path file(final int number) {
        return copy.resolve(FileCycle.fileName(number));
    }

    private void cut(final int number, final long length) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(file(number).toFile(), "rw")) {
            file.setLength(length);
        }
    }
}
