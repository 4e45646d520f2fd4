package io.quorumlog.store.directory;

import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.quorumlog.codec.record.Level;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.ReplicaLog;
import io.quorumlog.log.format.NodeIdentity;
import io.quorumlog.processes.FileTree;
import io.quorumlog.raft.Membership;
import io.quorumlog.state.ClusterIdentity;
import io.quorumlog.store.FileCycle;
import io.quorumlog.store.FlushMarker;
import io.quorumlog.store.SmallFiles;
import io.quorumlog.store.StoreLayout;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restores that skip some files are detected. Crashes and older releases are not mistaken for restores. */
class PartialRestoreTest {
    private static final NodeIdentity IDENTITY = new NodeIdentity(1, Membership.of(1, 2, 3));
    private static final int SMALL_FILE_BYTES = 2_000;

    @TempDir
    Path data;

    @TempDir
    Path backup;

    /** @param renewsNote false for a crash before the renewal, or a release that has no BIRTH file */
    private void run(final boolean renewsNote, final int entries) {
        try (OpenedLog opened = LogDirectory.open(data, IDENTITY, StoreLayout.MIB)) {
            final ReplicaLog log =
                    new ReplicaLog(new SmallFiles(opened.stream(), SMALL_FILE_BYTES), opened.recovered(), IDENTITY);
            final UnsafeBuffer payload = new UnsafeBuffer(new byte[ClusterIdentity.MAX_LENGTH]);
            if (log.lastIndex() == 0) {
                log.persistHardState(1, 1, false);
                final int length = new ClusterIdentity(1, 1, IDENTITY.membership(), Level.NEWEST).encode(payload, 0);
                log.appendEntry(RecordKind.CLUSTER, 1, 0, payload, 0, length);
            }
            for (int i = 0; i < entries; i++) {
                log.appendEntry(RecordKind.CLIENT, 1, 0, payload, 0, 20);
            }
            log.onCommit(log.lastIndex());
            log.mark();
            if (renewsNote) {
                opened.finishStart();
            }
        }
    }

    private boolean startsBlank() {
        try (OpenedLog opened = LogDirectory.open(data, IDENTITY, StoreLayout.MIB)) {
            return new ReplicaLog(opened.stream(), opened.recovered(), IDENTITY).isBlank();
        }
    }

    private static List<Path> files(final Path directory) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.toList();
        }
    }

    /** Overwrites in place, so that every file keeps its creation time. */
    private static void overwrite(final Path from, final Path to, final Predicate<String> names) throws IOException {
        for (final Path file : files(from)) {
            if (names.test(file.getFileName().toString())) {
                Files.write(to.resolve(file.getFileName()), Files.readAllBytes(file));
            }
        }
    }

    private void deleteWhatTheBackupLacks() throws IOException {
        for (final Path file : files(data)) {
            if (!Files.exists(backup.resolve(file.getFileName()))) {
                Files.delete(file);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 100})
    void restoreThatSkipsTheNoteIsDetected(final int laterEntries) throws IOException {
        run(true, 3);
        overwrite(data, backup, name -> true);
        run(true, laterEntries);

        overwrite(backup, data, name -> !name.equals(CopyDetector.NAME));
        deleteWhatTheBackupLacks();

        assertTrue(startsBlank());
    }

    @Test
    void restoreThatRenamesALogFileIntoPlaceIsDetectedAfterACrash() throws IOException {
        run(true, 3);
        overwrite(data, backup, name -> true);
        run(false, 3);

        final String name = FileCycle.fileName(1);
        Files.move(
                Files.copy(backup.resolve(name), data.resolve("part")),
                data.resolve(name),
                StandardCopyOption.ATOMIC_MOVE);
        overwrite(backup, data, FlushMarker.NAME::equals);

        assertTrue(startsBlank());
    }

    @Test
    void restoreThatRemovesTheAnchorsFileIsACopyAndNotDamage() throws IOException {
        run(true, 3);
        overwrite(data, backup, name -> true);
        run(true, 100);

        deleteWhatTheBackupLacks();
        final Path first = data.resolve(FileCycle.fileName(1));
        // Creation times are coarse: the restore has to fall into a later tick than the note.
        await().until(() -> {
            Files.move(
                    Files.copy(backup.resolve(first.getFileName()), data.resolve("part")),
                    first,
                    StandardCopyOption.ATOMIC_MOVE);
            return !Files.getAttribute(first, "creationTime")
                    .equals(Files.getAttribute(data.resolve(CopyDetector.NAME), "creationTime"));
        });

        assertEquals(Origin.COPY, new CopyDetector(data, System::nanoTime).origin());
    }

    @Test
    void restoreOfLogFilesAloneIsDetected() throws IOException {
        run(true, 3);
        Files.delete(data.resolve(CopyDetector.NAME));

        assertTrue(startsBlank());
    }

    @Test
    void backupFromBeforeAWipeIsDetectedAlthoughItsFileNumbersAreHigher() throws IOException {
        run(true, 100);
        overwrite(data, backup, name -> name.endsWith(FileCycle.SUFFIX) && !name.equals(FileCycle.fileName(1)));
        FileTree.delete(data);
        try (OpenedLog opened = LogDirectory.open(data, IDENTITY, StoreLayout.MIB)) {
            final ReplicaLog log = new ReplicaLog(opened.stream(), opened.recovered(), IDENTITY);
            log.persistHardState(1, 1, false);
            for (int i = 0; i < 200; i++) {
                log.appendEntry(RecordKind.CLIENT, 1, 0, new UnsafeBuffer(new byte[1]), 0, 1);
            }
            log.onCommit(log.lastIndex());
            log.mark();
            opened.finishStart();
        }

        overwrite(backup, data, name -> true);

        assertEquals(Origin.MIXED, new CopyDetector(data, System::nanoTime).origin());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 500})
    void logThatIsNewerThanTheNoteIsNoRestore(final int laterEntries) {
        run(true, 3);
        run(false, laterEntries);

        assertFalse(startsBlank());
    }

    @Test
    void deletionOfTheAnchorsFileIsNoRestore() throws IOException {
        run(true, 3);
        run(false, 100);
        Files.delete(data.resolve(FileCycle.fileName(1)));

        assertEquals(Origin.ORIGINAL, new CopyDetector(data, System::nanoTime).origin());
    }
}
