package io.quorumlog.store.tail;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.codec.record.TrimEntry;
import io.quorumlog.log.LogFixture;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.raft.Membership;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.store.ChronicleFlags;
import io.quorumlog.store.FileCycle;
import io.quorumlog.store.StoreFormat;
import io.quorumlog.store.StoreLayout;
import io.quorumlog.store.TrimmedLog;
import io.quorumlog.store.directory.LogDirectory;
import io.quorumlog.store.directory.OpenedLog;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullUnmarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A tailer on real files, which the real store writes between its polls. */
@NullUnmarked
final class CommittedTailerTest {
    @TempDir
    Path root;

    private Path directory;
    private CommittedTailer tailer;

    @BeforeEach
    void open() throws IOException {
        ChronicleFlags.apply();
        directory = Files.createDirectory(root.resolve("node"));
        tailer = CommittedTailer.open(directory, 1);
    }

    @AfterEach
    void close() {
        tailer.close();
    }

    @Test
    void entryIsDeliveredOnceAMarkShowsThatItIsCommitted() {
        assertNull(tailer.poll());
        try (TrimmedLog node = new TrimmedLog(directory)) {
            replicate(node, 2, "first");
            replicate(node, 3, "second");
            mark(node, 1);
            assertNull(tailer.poll());

            mark(node, 2);

            final CommittedTailer.Entry entry = tailer.poll();
            assertEquals("2 2000 first", entry.index() + " " + entry.timestampMs() + " " + text(entry));
            assertNull(tailer.poll());
        }
    }

    @Test
    void supersededEntriesAreNeverDeliveredEvenFromAnEarlierFile() {
        try (TrimmedLog node = new TrimmedLog(directory)) {
            replicate(node, 2, "kept");
            while (node.opened.stream().currentFile() < 3) {
                replicate(node, node.log.lastIndex() + 1, "lost");
            }
            mark(node, 2);
            assertEquals(List.of("kept"), drain(tailer));

            node.log.persistHardState(2, 0, false);
            replicate(node, 3, "also lost");
            node.log.persistHardState(3, 0, false);
            replicate(node, 3, "third");
            replicate(node, 4, "fourth");
            mark(node, 4);

            assertEquals(List.of("third", "fourth"), drain(tailer));
            assertEquals(List.of("kept", "third", "fourth"), readFrom(1));
            assertEquals(List.of("fourth"), readFrom(4));
        }
    }

    @Test
    void followsRollsAndRestartsAndStartsAtAnyIndex() {
        final List<String> delivered = new ArrayList<>();
        for (int file = 2; file <= 4; file++) {
            try (TrimmedLog node = new TrimmedLog(directory).fillTo(file)) {
                node.settle();
                delivered.addAll(drain(tailer));
                assertEquals(node.entries(), delivered);
            }
        }
        for (int from = 2; from <= delivered.size() + 2; from += 11) {
            assertEquals(delivered.subList(from - 2, delivered.size()), readFrom(from));
        }
        assertEquals(List.of(), readFrom(1_000_000));
    }

    @Test
    void overtakenTailerFailsWithoutSkipping() throws IOException {
        try (TrimmedLog node = new TrimmedLog(directory).fillTo(4)) {
            assertEquals(2, tailer.poll().index());
            final long first = trimAll(node);

            final List<String> delivered = new ArrayList<>();
            final TrimmedException e = assertThrows(TrimmedException.class, () -> drain(tailer, delivered));

            for (int i = 0; i < delivered.size(); i++) {
                assertEquals("entry " + (3 + i), delivered.get(i));
            }
            assertEquals(first, e.firstIndex());
            assertThrows(TrimmedException.class, tailer::poll);
            assertEquals("entry " + first, readFrom(CommittedTailer.OLDEST).get(0));
        }
    }

    @Test
    void recordThatIsErasedHalfwayAfterItsFileWasDeletedIsNotDamage() throws IOException {
        new TrimmedLog(directory).fillTo(3).close();
        assertEquals(2, tailer.poll().index());
        final Path unlinked = Files.move(file(1), root.resolve("unlinked"));
        overwrite(unlinked, offsetOf(unlinked, "entry 3") + 2, new byte[4096]);

        assertThrows(TrimmedException.class, tailer::poll);
    }

    @Test
    void caughtUpTailerContinuesWhenOnlyInternalEntriesWereDeletedUnread() throws IOException {
        try (TrimmedLog node = new TrimmedLog(directory)) {
            node.append();
            node.settle();
            assertEquals(List.of("entry 2"), drain(tailer));
            while (node.opened.stream().currentFile() < 3) {
                node.log.appendEntry(RecordKind.NO_OP, 1, 1000, new UnsafeBuffer(new byte[1]), 0, 0);
                mark(node, node.log.lastIndex());
            }
            node.append();
            final String next = "entry " + node.log.lastIndex();
            trimAll(node);

            assertEquals(List.of(next), drain(tailer));
        }
    }

    @Test
    void resetDoesNotCommitTheEntriesBeforeIt() throws IOException {
        try (TrimmedLog leader = new TrimmedLog(Files.createDirectory(root.resolve("leader"))).fillTo(3);
                TrimmedLog node = new TrimmedLog(directory)) {
            final long first = trimAll(leader);
            replicate(node, 2, "never committed");
            mark(node, 1);
            assertNull(tailer.poll());

            node.log.installSnapshot(snapshotOf(leader));
            node.append();
            node.settle();

            assertEquals(
                    first, assertThrows(TrimmedException.class, tailer::poll).firstIndex());
            assertEquals(List.of(), readFrom(CommittedTailer.OLDEST), "the earlier entries may have been carried");

            node.trim(first);

            assertEquals(List.of("entry " + first), readFrom(CommittedTailer.OLDEST));
        }
    }

    @Test
    void carriedEntriesAreNeverSkippedSilently() throws IOException {
        try (TrimmedLog node = new TrimmedLog(directory)) {
            commit(node, RecordKind.LEVEL, new UnsafeBuffer(new byte[] {Level.PLAIN_RUNS, 0}), Short.BYTES);
            node.fillTo(3);
            final UnsafeBuffer trim = new UnsafeBuffer(new byte[TrimEntry.MAX_LENGTH]);
            commit(node, RecordKind.TRIM, trim, TrimEntry.encode(trim, node.log.lastIndex(), true));
            final long first = deleteTrimmedFiles(node);
            node.trim(first - 1).fillTo(5).settle();

            for (final long start : List.of(CommittedTailer.OLDEST, first - 1)) {
                assertEquals(
                        first,
                        assertThrows(TrimmedException.class, () -> readFrom(start))
                                .firstIndex());
            }

            node.log.appendEntry(RecordKind.TRIM, 1, 1000, trim, 0, TrimEntry.encode(trim, first, false));
            mark(node, node.log.lastIndex() - 1);
            assertThrows(TrimmedException.class, () -> readFrom(CommittedTailer.OLDEST));

            mark(node, node.log.lastIndex());
            assertEquals("entry " + first, readFrom(CommittedTailer.OLDEST).get(0));
        }
    }

    private static void commit(final TrimmedLog node, final byte kind, final UnsafeBuffer payload, final int length) {
        node.log.appendEntry(kind, node.log.term(), 1000, payload, 0, length);
        mark(node, node.log.lastIndex());
        node.settle();
    }

    @Test
    void replacedDirectoryIsFollowedFromTheNextEntry() throws IOException {
        writeOneCommittedAndOneUncommittedEntry();
        Files.move(directory, root.resolve("wiped"));
        assertNull(tailer.poll());

        try (TrimmedLog node = new TrimmedLog(Files.createDirectory(directory)).fillTo(2)) {
            node.settle();
            assertEquals(node.entries().subList(1, node.entries().size()), drain(tailer));
        }
    }

    @Test
    void fileThatWasCutAndContinuedIsReadAgain() throws IOException {
        final long cut = writeOneCommittedAndOneUncommittedEntry();
        overwrite(file(1), cut, new byte[4096]);
        Files.deleteIfExists(directory.resolve("FLUSHED"));

        try (TrimmedLog node = new TrimmedLog(directory)) {
            node.log.persistHardState(2, 0, false);
            node.append();
            node.settle();
            assertEquals(List.of("entry 3"), drain(tailer));
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {8, 100_000})
    void halfABatchThatRecoveryCutsOffIsForgotten(final int payloadBytes) {
        writeHalfABatch(payloadBytes);

        try (TrimmedLog node = new TrimmedLog(directory)) {
            // These have the offsets and lengths of the lost entries.
            final String text = "n".repeat(payloadBytes);
            node.log.appendReplicated(LogFixture.batchEntry(4, 2, "new"));
            node.log.appendReplicated(LogFixture.batchEntry(5, 2, text));
            replicate(node, 6, "end");
            mark(node, 6);

            assertEquals(List.of("kept", "new", text, "end"), drain(tailer));
        }
    }

    /** Recovery shortens the file before it makes room again, and reading a mapping beyond the end raises SIGBUS. */
    @Test
    void tailerWithinHalfABatchWaitsWhileTheFileIsShorterThanItsPosition() throws IOException {
        writeHalfABatch(200_000);
        final long cut = documentOf("old");
        try (RandomAccessFile out = new RandomAccessFile(file(1).toFile(), "rw")) {
            out.setLength(cut);
            out.setLength(StoreFormat.minimumLength(cut));
        }
        assertNull(tailer.poll());

        try (TrimmedLog node = new TrimmedLog(directory)) {
            mark(node, 3);
            assertEquals(List.of("kept"), drain(tailer));
        }
    }

    /** The tailer scans three entries of an incomplete batch, which supersede the uncommitted entry 3. */
    private void writeHalfABatch(final int payloadBytes) {
        try (TrimmedLog node = new TrimmedLog(directory)) {
            node.append();
            replicate(node, 3, "kept");
            node.log.persistHardState(2, 0, false);
            mark(node, 2);
            node.log.appendReplicated(LogFixture.batchEntry(3, 2, "old"));
            node.log.appendReplicated(LogFixture.batchEntry(4, 2, "x".repeat(payloadBytes)));
            node.log.appendReplicated(LogFixture.batchEntry(5, 2, "end"));
            node.opened.records().write();
        }
        assertEquals(List.of("entry 2"), drain(tailer));
    }

    /** Returns the offset of the uncommitted entry's document. */
    private long writeOneCommittedAndOneUncommittedEntry() throws IOException {
        try (TrimmedLog node = new TrimmedLog(directory)) {
            node.append();
            node.settle();
            replicate(node, 3, "lost it");
            mark(node, 2);
        }
        assertEquals(List.of("entry 2"), drain(tailer));
        return documentOf("lost it");
    }

    @Test
    void directoryOfAnotherClusterIsRejected() throws IOException {
        writeOneCommittedAndOneUncommittedEntry();
        Files.move(directory, root.resolve("wiped"));
        try (OpenedLog opened =
                LogDirectory.open(Files.createDirectory(directory), TrimmedLog.IDENTITY, StoreLayout.MIB)) {
            final ReplicaLog log = new ReplicaLog(opened.stream(), opened.recovered(), TrimmedLog.IDENTITY);
            final UnsafeBuffer payload = new UnsafeBuffer(new byte[ClusterIdentity.MAX_LENGTH]);
            log.persistHardState(1, 2, false);
            final int length = new ClusterIdentity(8, 9, Membership.of(1, 2, 3), Level.RETENTION).encode(payload, 0);
            log.appendEntry(RecordKind.CLUSTER, 1, 0, payload, 0, length);
            log.appendEntry(RecordKind.CLIENT, 1, 0, payload, 0, 1);
            log.appendEntry(RecordKind.CLIENT, 1, 0, payload, 0, 1);
            log.onCommit(3);
            log.mark();
        }

        assertFails("now belongs to cluster");
    }

    @Test
    void wrongChecksumIsDamage() throws IOException {
        new TrimmedLog(directory).fillTo(2).close();
        overwrite(file(1), offsetOf(file(1), "entry 5"), new byte[] {'E'});
        assertFails("is not intact");
    }

    @Test
    void zerosInAClosedFileAreDamage() throws IOException {
        new TrimmedLog(directory).fillTo(2).close();
        overwrite(file(1), documentOf("entry 5"), new byte[Integer.BYTES]);
        assertFails("its last records are missing");
    }

    @Test
    void missingFileIsNotSkipped() throws IOException {
        new TrimmedLog(directory).fillTo(4).close();
        assertEquals(2, tailer.poll().index());
        Files.delete(file(3));
        assertFails("the next file is missing");
    }

    @Test
    void newerRecordIsRejected() throws IOException {
        new TrimmedLog(directory).fillTo(2).close();
        final UnsafeBuffer record = record(5, 1, LogRecord.VERSION + 1, "entry 5");
        overwrite(file(1), documentOf("entry 5") + StoreFormat.DOCUMENT_HEADER_LENGTH, record.byteArray());
        assertFails("newer version");
    }

    @Test
    void misuseIsRejected() {
        assertThrows(TailException.class, () -> CommittedTailer.open(root.resolve("missing"), 1));
        assertThrows(IllegalArgumentException.class, () -> CommittedTailer.open(directory, -1));
        tailer.close();
        assertThrows(IllegalStateException.class, tailer::poll);
    }

    private void assertFails(final String reason) {
        final String message =
                assertThrows(TailException.class, () -> drain(tailer)).getMessage();
        assertTrue(message.contains(reason), message);
    }

    /** Deletes all files but the newest, and returns that file's first index. */
    private static long trimAll(final TrimmedLog node) {
        node.settle();
        node.trim(node.log.lastIndex());
        return deleteTrimmedFiles(node);
    }

    private static long deleteTrimmedFiles(final TrimmedLog node) {
        node.opened.records().space().maintain();
        assertTrue(node.log.trimming().dropTrimmed(Long.MAX_VALUE));
        while (node.opened.records().space().deleteSome(0)) {
            // One step at a time.
        }
        return node.log.baseIndex() + 1;
    }

    private static LogRecord snapshotOf(final TrimmedLog leader) {
        final UnsafeBuffer bytes = new UnsafeBuffer(new byte[1_000]);
        return new LogRecord().wrap(bytes, 0, leader.log.reader().copySnapshot(bytes, 0));
    }

    private static void replicate(final TrimmedLog node, final long index, final String text) {
        final UnsafeBuffer record = record(index, node.log.term(), 1, text);
        node.log.appendReplicated(new LogRecord().wrap(record, 0, record.capacity()));
    }

    private static UnsafeBuffer record(final long index, final long term, final int version, final String text) {
        final UnsafeBuffer payload = new UnsafeBuffer(text.getBytes(US_ASCII));
        final int length = payload.capacity();
        final UnsafeBuffer record = new UnsafeBuffer(new byte[LogRecord.HEADER_LENGTH + length]);
        LogRecord.encodeHeader(
                record,
                0,
                RecordKind.CLIENT,
                (byte) version,
                (short) 0,
                index,
                term,
                2000,
                payload,
                0,
                length,
                new Crc32c());
        record.putBytes(LogRecord.HEADER_LENGTH, payload, 0, length);
        return record;
    }

    private static void mark(final TrimmedLog node, final long commitIndex) {
        node.log.onCommit(commitIndex);
        node.log.mark();
        node.opened.records().write();
    }

    private List<String> readFrom(final long index) {
        try (CommittedTailer other = CommittedTailer.open(directory, index)) {
            return drain(other);
        }
    }

    private static List<String> drain(final CommittedTailer tailer) {
        return drain(tailer, new ArrayList<>());
    }

    private static List<String> drain(final CommittedTailer tailer, final List<String> delivered) {
        for (CommittedTailer.Entry entry = tailer.poll(); entry != null; entry = tailer.poll()) {
            delivered.add(text(entry));
        }
        return delivered;
    }

    private static String text(final CommittedTailer.Entry entry) {
        return new String(entry.payload(), US_ASCII);
    }

    private Path file(final int number) {
        return directory.resolve(FileCycle.fileName(number));
    }

    private long documentOf(final String payload) throws IOException {
        return offsetOf(file(1), payload) - LogRecord.HEADER_LENGTH - StoreFormat.DOCUMENT_HEADER_LENGTH;
    }

    private static long offsetOf(final Path file, final String payload) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            final int offset = new String(in.readNBytes(2 * StoreFormat.FIRST_RECORD), US_ASCII).indexOf(payload);
            assertTrue(offset > 0, payload);
            return offset;
        }
    }

    private static void overwrite(final Path file, final long offset, final byte[] bytes) throws IOException {
        try (RandomAccessFile out = new RandomAccessFile(file.toFile(), "rw")) {
            out.seek(offset);
            out.write(bytes);
        }
    }
}
