package io.quorumlog.store.directory;

import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.recovery.LogSurvey;
import io.quorumlog.log.recovery.StoredFiles;
import io.quorumlog.store.AtomicFile;
import io.quorumlog.store.FileCycle;
import io.quorumlog.store.OldFiles;
import io.quorumlog.store.os.FileSpace;
import io.quorumlog.store.os.PrivateFiles;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import org.jspecify.annotations.NullMarked;

/**
 * The first file of a copy from which retention deleted files while it was being taken. The copy lacks the entry that
 * trimmed them if its newest file was copied earlier, so the file {@code START} takes that entry's place.
 */
@NullMarked
final class AssumedStart {
    static final String NAME = "START";

    /** Copy tools read at least this much at a time. */
    private static final int SECTOR_BYTES = 512;

    private AssumedStart() {}

    /**
     * Returns the first file after those that look deleted, or {@link StoredFiles#NO_FILE} if that explains nothing.
     *
     * @param acceptsLoss whether the table may lack entries, unless ending the log at the damage would save messages
     */
    static int find(final Path directory, final DamagedLogException damage, final boolean acceptsLoss) {
        if (damage.hasIntactStart() && new CopyDetector(directory, System::nanoTime).isOfStoppedNode()) {
            return StoredFiles.NO_FILE; // Retention has not caused this gap, so the entries before it are live.
        }
        final int[] numbers = new ChronicleFiles(directory).numbers();
        int first = numbers.length - 1;
        while (first > 0 && numbers[first - 1] + 1 == numbers[first]) {
            first--;
        }
        for (int file = numbers[first]; file <= numbers[numbers.length - 1]; ) {
            final LogSurvey rest = LogSurvey.of(new ChronicleFiles(directory, Origin.COPY, file));
            if (rest.damage() instanceof DamagedLogException later && hasPunchedHole(directory, later.position())) {
                file = RecordStream.file(later.position()) + 1;
                continue;
            }
            final boolean isUsable = rest.damage() instanceof DamagedLogException later
                    ? later.hasIntactStart() && later.lastIntactIndex() > damage.lastIntactIndex()
                    : rest.damage() == null && rest.lastIndex() >= Math.max(1, damage.lastIntactIndex());
            return isUsable && (!rest.lacksNeededEntries() || (acceptsLoss && !hasMessagesBefore(directory, damage)))
                    ? file
                    : StoredFiles.NO_FILE;
        }
        return StoredFiles.NO_FILE;
    }

    private static boolean hasMessagesBefore(final Path directory, final DamagedLogException damage) {
        final boolean[] found = {false};
        if (damage.hasIntactStart()) {
            LogSurvey.of(new ChronicleFiles(directory, Origin.COPY))
                    .visitEntries(
                            1,
                            damage.lastIntactIndex(),
                            (entry, superseded) -> found[0] |= RecordKind.holdsMessages(entry.kind()));
        }
        return found[0];
    }

    /** Whether zeros after the damage end exactly where a step of {@link OldFiles} ends, and data follows. */
    private static boolean hasPunchedHole(final Path directory, final long damage) {
        if (damage == RecordStream.NONE) {
            return false;
        }
        final Path path = directory.resolve(FileCycle.fileName(RecordStream.file(damage)));
        try (RandomAccessFile file = new RandomAccessFile(path.toFile(), "r")) {
            final long lastStep = (file.length() - OldFiles.READABLE_BYTES) & -FileSpace.PAGE_BYTES;
            for (long end = RecordStream.offset(damage); end < lastStep; ) {
                end = Math.min(lastStep, (end / OldFiles.STEP_BYTES + 1) * OldFiles.STEP_BYTES);
                if (isZero(file, end - SECTOR_BYTES, SECTOR_BYTES)
                        && !isZero(file, end, (int) OldFiles.READABLE_BYTES)) {
                    return true;
                }
            }
            return false;
        } catch (final IOException e) {
            throw LogDirectory.failed(directory, "cannot be read", e);
        }
    }

    private static boolean isZero(final RandomAccessFile file, final long offset, final int length) throws IOException {
        final byte[] bytes = new byte[length];
        file.seek(offset);
        file.readFully(bytes);
        return Arrays.equals(bytes, new byte[length]);
    }

    static int read(final Path directory) {
        try (InputStream input = Files.newInputStream(directory.resolve(NAME))) {
            final String name = new String(input.readNBytes(SECTOR_BYTES), StandardCharsets.US_ASCII).strip();
            return FileCycle.isFileName(name) ? FileCycle.fileNumber(name) : StoredFiles.NO_FILE;
        } catch (final NoSuchFileException e) {
            return StoredFiles.NO_FILE;
        } catch (final IOException e) {
            throw LogDirectory.failed(directory, "cannot be read", e);
        }
    }

    /** Moves the earlier files to a subdirectory {@code damaged-N}, and records the start. Can be repeated after a crash. */
    static void adopt(final Path directory, final int firstFile) {
        final Path aside = DamageRepair.unusedDirectory(directory);
        try {
            for (final int file : new ChronicleFiles(directory).numbers()) {
                if (file < firstFile) {
                    final String name = FileCycle.fileName(file);
                    if (Files.notExists(aside)) {
                        PrivateFiles.createDirectory(aside);
                    }
                    Files.move(directory.resolve(name), aside.resolve(name));
                }
            }
            AtomicFile.write(directory.resolve(NAME), FileCycle.fileName(firstFile) + "\n");
        } catch (final IOException e) {
            throw LogDirectory.failed(directory, "cannot be repaired", e);
        }
    }
}
