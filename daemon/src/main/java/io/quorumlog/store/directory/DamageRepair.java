package io.quorumlog.store.directory;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;
import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.READ;
import static java.nio.file.StandardOpenOption.TRUNCATE_EXISTING;
import static java.nio.file.StandardOpenOption.WRITE;

import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.log.recovery.StoredFiles;
import io.quorumlog.store.FileCycle;
import io.quorumlog.store.FileForce;
import io.quorumlog.store.FlushMarker;
import io.quorumlog.store.StoreFormat;
import io.quorumlog.store.os.IoErrors;
import io.quorumlog.store.os.PrivateFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Iterator;

/**
 * Truncates a log at the first damage, on a member that the other members can bring up to date again. Nothing is
 * discarded: the removed data is first saved in a subdirectory {@code damaged-N} for the operator to inspect.
 *
 * <p>Until the member has caught up, it must remember that it has lost entries, but a truncated log looks like any
 * other. The subdirectory is therefore named {@code damaged-N.partial} while the repair is pending, and a startup that
 * finds one continues as if it had found the damage itself. The subdirectory gets its final name once a durable log
 * record notes the loss. A crash may interrupt any step, and every step can be repeated.
 */
public final class DamageRepair {
    static final String PREFIX = "damaged-";
    private static final String PARTIAL = ".partial";
    private static final String COPYING = ".copying";
    private static final long WHOLE = Long.MAX_VALUE;

    private final Path directory;
    private final StoredFiles files;
    private Path repairDirectory; // null unless a repair is pending
    private String damage = "an earlier startup found the log damaged";

    public DamageRepair(final Path directory, final StoredFiles files) {
        this.directory = directory;
        this.files = files;
        repairDirectory = findPending(directory);
    }

    /**
     * Returns the directory of a repair that the log does not record yet, or null. Directories of earlier repairs are
     * ignored, because the operator may have removed some of them, perhaps to free space for this repair.
     */
    static Path findPending(final Path directory) {
        try (DirectoryStream<Path> found = Files.newDirectoryStream(directory, PREFIX + "*" + PARTIAL)) {
            final Iterator<Path> paths = found.iterator();
            return paths.hasNext() ? paths.next() : null;
        } catch (final IOException | DirectoryIteratorException e) {
            throw new StorageException(
                    "data directory " + directory + ": cannot be listed: " + IoErrors.ofRootCause(e), e);
        }
    }

    /** Whether this or an earlier startup removed records, and the log does not record that yet. */
    boolean isPending() {
        return repairDirectory != null;
    }

    /**
     * Saves everything from the damaged position on, and removes it from the log.
     *
     * @throws StorageException on failure, for example if the disk is full; the steps completed so far remain valid
     */
    void cutOff(final DamagedLogException found) {
        damage = found.getMessage();
        cutOff(found.position());
    }

    /** Saves everything from a position on, and removes it from the log. */
    void cutOff(final long position) {
        final int cutFile = RecordStream.file(position);
        final long offset = RecordStream.offset(position);
        try {
            begin();
            final int[] numbers = files.numbers();
            // Move the newest file first, so that the log never has a gap.
            for (int i = numbers.length - 1; i >= 0 && numbers[i] > cutFile; i--) {
                move(numbers[i]);
            }
            if (offset <= StoreFormat.FIRST_RECORD) {
                move(cutFile);
            } else {
                copy(cutFile);
                cut(cutFile, offset - StoreFormat.DOCUMENT_HEADER_LENGTH);
            }
            FileForce.forceDirectory(repairDirectory);
            FileForce.forceDirectory(directory);
        } catch (final IOException e) {
            throw new StorageException(damage + "; the damaged files can't be set aside: " + IoErrors.of(e), e);
        }
    }

    private void begin() throws IOException {
        if (repairDirectory == null) {
            final Path pending = PrivateFiles.createDirectory(Path.of(unusedDirectory(directory) + PARTIAL));
            FileForce.forceDirectory(directory);
            repairDirectory = pending;
        }
        // The log will no longer reach the marked position. The deletion is flushed with the other changes.
        Files.deleteIfExists(directory.resolve(FlushMarker.NAME));
    }

    /** Copies a file to the repair directory. An existing complete copy is kept: it shows the file before a crash. */
    private void copy(final int file) throws IOException {
        final Path target = repairDirectory.resolve(FileCycle.fileName(file));
        if (Files.exists(target)) {
            return;
        }
        copy(file, WHOLE, target);
    }

    /** Atomically replaces {@code target} with the first {@code length} bytes of a file, padded for tailers. */
    private void copy(final int file, final long length, final Path target) throws IOException {
        final Path unfinished = repairDirectory.resolve(FileCycle.fileName(file) + COPYING);
        try {
            try (FileChannel from = FileChannel.open(directory.resolve(FileCycle.fileName(file)), READ);
                    FileChannel to = PrivateFiles.open(unfinished, CREATE, WRITE, TRUNCATE_EXISTING)) {
                final long size = Math.min(length, from.size());
                for (long done = 0; done < size; ) {
                    done += from.transferTo(done, size - done, to);
                }
                if (length != WHOLE) {
                    to.write(ByteBuffer.allocate(1), StoreFormat.minimumLength(length) - 1);
                }
                to.force(true);
            }
            Files.move(unfinished, target, ATOMIC_MOVE);
        } finally {
            Files.deleteIfExists(unfinished);
        }
    }

    private void move(final int file) throws IOException {
        Path target = repairDirectory.resolve(FileCycle.fileName(file));
        // The name is taken if the log was repaired, continued, and was found damaged again before it could record the
        // repair.
        for (int n = 2; Files.exists(target); n++) {
            target = repairDirectory.resolve(FileCycle.fileName(file) + "-" + n);
        }
        Files.move(directory.resolve(FileCycle.fileName(file)), target, ATOMIC_MOVE);
    }

    /** Replaces a file with its intact part, because a tailer in another process may have the rest mapped. */
    private void cut(final int file, final long offset) throws IOException {
        final Path path = directory.resolve(FileCycle.fileName(file));
        try {
            copy(file, offset, path);
        } catch (final IOException noRoomForAnotherCopy) {
            // The member's recovery matters more than a tailer.
            try (FileChannel channel = FileChannel.open(path, WRITE)) {
                channel.truncate(offset);
                channel.force(true);
            }
        }
    }

    /**
     * Completes the repair. The log must already hold a durable record of it.
     *
     * @return a description of the repair for the operator
     */
    String finish() {
        final Path done = repairDirectory.resolveSibling(
                repairDirectory.getFileName().toString().replace(PARTIAL, ""));
        try {
            Files.move(repairDirectory, done, ATOMIC_MOVE);
        } catch (final IOException e) {
            throw new StorageException(repairDirectory + ": can't be renamed: " + IoErrors.of(e), e);
        }
        FileForce.forceDirectory(directory);
        repairDirectory = null;
        return damage + "; the damaged files are now in " + done
                + ", and the removed entries will be fetched from the leader";
    }

    /** Returns the first {@code damaged-N} that does not exist. */
    static Path unusedDirectory(final Path directory) {
        int n = 1;
        while (Files.exists(directory.resolve(PREFIX + n))) {
            n++;
        }
        return directory.resolve(PREFIX + n);
    }
}
