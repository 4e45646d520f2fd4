package io.quorumlog.node.offline;

import static java.nio.ByteOrder.LITTLE_ENDIAN;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.MessageEntry;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.node.config.ClusterSpec;
import io.quorumlog.store.ChangedLog;
import io.quorumlog.store.FileCycle;
import io.quorumlog.store.OldFiles;
import io.quorumlog.store.StoreLayout;
import io.quorumlog.store.TrimmedLog;
import io.quorumlog.store.directory.LogDirectory;
import java.io.IOException;
import java.io.InputStream;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.ObjLongConsumer;
import java.util.stream.LongStream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Logs whose oldest files are missing or have holes, with and without the entry that trimmed them. */
final class CopyDuringTrimTest {
    private static final ClusterSpec SETTING = ClusterSpec.parse("cluster", "2=n2:5500:6500");
    private static final int FIRST_LIVE_FILE = 3;
    private static final int NEWEST_FILE = 4;

    @TempDir
    Path directory;

    private List<String> live = List.of();

    enum Loss {
        HOLE_IN_FIRST,
        HOLE_IN_SECOND,
        HOLES_IN_BOTH,
        HOLE_FROM_THE_START,
        FIRST_MISSING,
        SECOND_MISSING,
        HOLE_AND_MISSING
    }

    /** Writes four files. The callback gets the index of the first live entry. */
    private void write(final Consumer<TrimmedLog> atStart, final ObjLongConsumer<TrimmedLog> atEnd) {
        try (TrimmedLog node = new TrimmedLog(directory)) {
            atStart.accept(node);
            final long first = node.fillTo(FIRST_LIVE_FILE).log.lastIndex();
            node.fillTo(NEWEST_FILE).settle();
            live = LongStream.rangeClosed(first, node.log.lastIndex())
                    .mapToObj(index -> "entry " + index)
                    .toList();
            atEnd.accept(node, first);
            node.opened.finishStart();
        }
    }

    private void writeCopyOfRunningNode(final Consumer<TrimmedLog> atStart) throws IOException {
        write(atStart, (node, first) -> {});
        Files.writeString(directory.resolve("BIRTH"), "running\n"); // a copy on every file system
    }

    private static void appendNumber(final TrimmedLog node, final byte kind, final long value, final int length) {
        final UnsafeBuffer payload = new UnsafeBuffer(new byte[Long.BYTES]);
        payload.putLong(0, value, LITTLE_ENDIAN);
        node.log.appendEntry(kind, node.log.term(), 1000, payload, 0, length);
    }

    private static void checkpoint(final TrimmedLog node) {
        appendNumber(node, RecordKind.LEVEL, Level.STREAMS, Short.BYTES);
        node.settle();
        appendNumber(node, RecordKind.CHECKPOINT, node.log.lastIndex() + 1, Long.BYTES);
        node.settle();
    }

    private Path file(final int number) {
        return directory.resolve(FileCycle.fileName(number));
    }

    /** Leaves what a reader sees of a large file that is deleted meanwhile: its start, zeros, and data at its end. */
    private void punch(final int number, final boolean keepsStart) throws IOException {
        final byte[] bytes = Files.readAllBytes(file(number));
        final byte[] punched = new byte[2 * (int) OldFiles.READABLE_BYTES];
        System.arraycopy(bytes, 0, punched, 0, keepsStart ? new String(bytes, ISO_8859_1).lastIndexOf("entry ") : 0);
        punched[punched.length - 1] = 1;
        Files.write(file(number), punched);
    }

    private void inflict(final Loss loss) throws IOException {
        switch (loss) {
            case HOLE_IN_FIRST -> punch(1, true);
            case HOLE_IN_SECOND -> punch(2, true);
            case HOLE_FROM_THE_START -> punch(2, false);
            case FIRST_MISSING -> Files.delete(file(1));
            case SECOND_MISSING -> Files.delete(file(2));
            case HOLES_IN_BOTH -> {
                punch(1, true);
                punch(2, true);
            }
            case HOLE_AND_MISSING -> {
                Files.delete(file(1));
                punch(2, true);
            }
        }
    }

    private static String run(final OfflineTask task) throws IOException {
        final StringWriter output = new StringWriter();
        task.run(output);
        return output.toString();
    }

    private String verify() throws IOException {
        return run(new OfflineTask.Verify(directory));
    }

    private String survive() throws IOException {
        return run(new Survivor(directory, SETTING, ChangedLog.CLUSTER_ID, InputStream.nullInputStream()));
    }

    private static void assertContains(final String expected, final String text) {
        assertTrue(text.contains(expected), text);
    }

    private void assertTwoStartsKeepLiveEntries(final boolean isBlank) {
        for (int start = 0; start < 2; start++) {
            try (TrimmedLog node = new TrimmedLog(directory)) {
                node.opened.finishStart();
                assertTrue(node.entries().containsAll(live), node.entries()::toString);
                assertEquals(isBlank, node.log.isBlank());
                assertFalse(node.log.hasLostEntries());
            }
        }
    }

    private void assertDamaged() {
        assertThrows(DamagedLogException.class, this::verify);
        assertThrows(StorageException.class, () -> run(new TrustCopy(directory)));
    }

    @ParameterizedTest
    @EnumSource
    void damageToTrimmedFilesIsIgnored(final Loss loss) throws IOException {
        write(node -> {}, TrimmedLog::trim);
        inflict(loss);

        assertContains("sound", verify());
        assertTwoStartsKeepLiveEntries(false);
        assertFalse(Files.exists(file(1)) || Files.exists(file(2)));
    }

    @Test
    void uncommittedTrimExcusesNoDamage() throws IOException {
        write(node -> {}, (node, first) -> appendNumber(node, RecordKind.TRIM, first, Long.BYTES));
        inflict(Loss.HOLE_IN_SECOND);

        assertDamaged();
    }

    @Test
    void fileWithOneLiveEntryIsNotSkipped() throws IOException {
        write(node -> {}, (node, first) -> node.trim(first - 1));
        inflict(Loss.HOLE_IN_SECOND);

        assertDamaged();
    }

    @Test
    void trimmedFileThatTheTableNeedsIsNotSkipped() throws IOException {
        write(CopyDuringTrimTest::checkpoint, TrimmedLog::trim);
        inflict(Loss.HOLE_IN_FIRST);

        assertDamaged();
    }

    @ParameterizedTest
    @EnumSource
    void copyOfARunningNodeNeedsNoTrimEntry(final Loss loss) throws IOException {
        writeCopyOfRunningNode(node -> {});
        inflict(loss);

        assertContains("count as trimmed", verify());
        assertTwoStartsKeepLiveEntries(true);
        assertContains("count as trimmed", verify());
    }

    @Test
    void trustCopySaysThatEntriesAreMissing() throws IOException {
        writeCopyOfRunningNode(node -> {});
        inflict(Loss.HOLE_IN_SECOND);

        assertContains("count as trimmed", run(new TrustCopy(directory)));

        assertTwoStartsKeepLiveEntries(false);
        assertTrue(Files.exists(directory.resolve("damaged-1").resolve(FileCycle.fileName(1))));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void startCanBeRepeatedAfterACrash(final boolean isStartRecorded) throws IOException {
        writeCopyOfRunningNode(node -> {});
        inflict(Loss.HOLE_IN_SECOND);
        LogDirectory.open(directory, TrimmedLog.IDENTITY, StoreLayout.MIB).close();
        if (!isStartRecorded) {
            Files.delete(directory.resolve("START"));
        }

        assertTwoStartsKeepLiveEntries(true);
    }

    @Test
    void recordedStartExcusesNoFurtherLoss() throws IOException {
        writeCopyOfRunningNode(node -> {});
        inflict(Loss.SECOND_MISSING);
        assertTwoStartsKeepLiveEntries(true);

        Files.delete(file(FIRST_LIVE_FILE));

        assertDamaged();
    }

    @Test
    void flippedBitIsNotTakenForATrim() throws IOException {
        writeCopyOfRunningNode(node -> {});
        ChangedLog.damage(directory, 2, "entry ");

        assertDamaged();
    }

    @Test
    void survivorEndsACopyOfAStoppedNodeAtItsGap() throws IOException {
        write(node -> {}, (node, first) -> {});
        Files.writeString(directory.resolve("BIRTH"), "shut down\n");
        inflict(Loss.SECOND_MISSING);

        assertContains("a file is missing between", survive());

        live = List.of("entry 2");
        assertTwoStartsKeepLiveEntries(false);
    }

    @Test
    void survivorKeepsTheMessagesBeforeAHole() throws IOException {
        writeCopyOfRunningNode(node -> {
            checkpoint(node);
            final UnsafeBuffer message = new UnsafeBuffer(new byte[MessageEntry.NAME_OFFSET + 2]);
            MessageEntry.encodeHeader(message, 1, 0, 1);
            node.log.appendEntry(RecordKind.MESSAGE, node.log.term(), 1000, message, 0, message.capacity());
        });
        inflict(Loss.HOLE_IN_SECOND);

        assertContains("everything after entry", survive());

        assertTrue(Files.exists(file(1)));
    }

    @Test
    void incompleteCopyOfAStoppedNodeNeedsSurvivor() throws IOException {
        write(node -> {}, (node, first) -> {});
        Files.writeString(directory.resolve("BIRTH"), "shut down\n");
        inflict(Loss.FIRST_MISSING);
        assertDamaged();
        assertThrows(DamagedLogException.class, () -> new TrimmedLog(directory).close());

        assertContains("count as trimmed", survive());

        assertTwoStartsKeepLiveEntries(false);
    }

    @ParameterizedTest
    @EnumSource
    void survivorPrefersLiveEntriesToTheCheckpointOfTheWriters(final Loss loss) throws IOException {
        writeCopyOfRunningNode(CopyDuringTrimTest::checkpoint);
        inflict(loss);
        assertDamaged();

        assertContains("count as trimmed", survive());

        assertTwoStartsKeepLiveEntries(false);
        assertContains("sound", verify());
    }
}
