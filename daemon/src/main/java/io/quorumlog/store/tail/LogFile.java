package io.quorumlog.store.tail;

import io.quorumlog.codec.record.Crc32c;
import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.format.FileHeaderRecord;
import io.quorumlog.store.FileCycle;
import io.quorumlog.store.StoreFormat;
import io.quorumlog.store.os.FileIdentity;
import io.quorumlog.store.os.IoErrors;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Objects;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.Nullable;

/**
 * A log file and its header. The header is read without Chronicle, which would wait for a file that is being created.
 *
 * @param key tells this file from a later one with the same name
 */
record LogFile(Path directory, int number, Path path, Object key, FileHeaderRecord header) {
    /** Leaves room for the header of a newer format, which must be intact to be reported as such. */
    private static final int MAX_HEADER_BYTES = 4096;

    /** The numbers of the files in a directory, in ascending order. Empty while the directory does not exist. */
    static int[] numbers(final Path directory) {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.map(path -> path.getFileName().toString())
                    .filter(FileCycle::isFileName)
                    .mapToInt(FileCycle::fileNumber)
                    .sorted()
                    .toArray();
        } catch (final NoSuchFileException wiped) {
            return new int[0];
        } catch (final IOException | UncheckedIOException e) {
            throw new TailException(
                    "data directory " + directory + ": cannot be listed: " + IoErrors.ofRootCause(e), e);
        }
    }

    /** Returns null if the file does not exist or has no record yet. */
    static @Nullable LogFile read(final Path directory, final int number) throws FileChangedException {
        final Path path = directory.resolve(FileCycle.fileName(number));
        final Object key = Files.exists(path) ? keyOf(path) : null; // Spares each idle poll an exception.
        if (key == null) {
            return null;
        }
        final LogFile file = new LogFile(directory, number, path, key, new FileHeaderRecord());
        try (RandomAccessFile in = new RandomAccessFile(path.toFile(), "r")) {
            if (in.length() < StoreFormat.FIRST_RECORD) {
                return null;
            }
            in.seek(StoreFormat.FIRST_DOCUMENT);
            final int length = Integer.reverseBytes(in.readInt());
            if (length <= 0) { // no document, or an incomplete one
                return null;
            }
            final byte[] bytes = new byte[Math.min(length, MAX_HEADER_BYTES)];
            in.readFully(bytes);
            file.wrapHeader(new UnsafeBuffer(bytes));
            return file;
        } catch (final IOException e) {
            throw file.unreadable(e);
        }
    }

    private void wrapHeader(final UnsafeBuffer bytes) throws FileChangedException {
        final LogRecord record = new LogRecord().wrap(bytes, 0, bytes.capacity());
        if (bytes.capacity() < FileHeaderRecord.FILE_OFFSET
                || !record.isIntact(new Crc32c())
                || record.kind() != RecordKind.FILE_HEADER) {
            throw damaged("it does not start with an intact header");
        }
        header.wrap(bytes);
        if (header.format() > FileHeaderRecord.NEWEST_FORMAT) {
            throw newer("format " + header.format());
        }
        if (!header.isWellFormed() || header.file() != number) {
            throw damaged("its header is malformed or belongs to another file");
        }
    }

    private static @Nullable Object keyOf(final Path path) {
        try {
            return Objects.requireNonNull(FileIdentity.keyOf(path), "the file system does not identify files");
        } catch (final NoSuchFileException deleted) {
            return null;
        } catch (final IOException e) {
            throw new TailException(path + ": cannot be read: " + IoErrors.of(e), e);
        }
    }

    /** Checks that the name still leads to this file. */
    void checkUnchanged() throws FileChangedException {
        if (!key.equals(keyOf(path))) {
            throw new FileChangedException();
        }
    }

    /** The node erases a file after deleting it, so bad content is damage only in a file that still has its name. */
    TailException damaged(final String what) throws FileChangedException {
        checkUnchanged();
        return new TailException(path + " is damaged: " + what);
    }

    TailException unreadable(final Exception cause) throws FileChangedException {
        checkUnchanged();
        return new TailException(path + ": cannot be read: " + IoErrors.ofRootCause(cause), cause);
    }

    TailException newer(final String what) {
        return new TailException(path + " has " + what + ": it was written by a newer version; upgrade the reader");
    }
}
