package io.quorumlog.store.directory;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.log.recovery.StoredFiles;
import io.quorumlog.store.FileCycle;
import io.quorumlog.store.FlushMarker;
import io.quorumlog.store.PageCacheLimiter;
import io.quorumlog.store.StoreFormat;
import io.quorumlog.store.StoreLayout;
import io.quorumlog.store.os.AdvisedFile;
import io.quorumlog.store.os.IoErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import java.util.stream.Stream;
import org.agrona.BitUtil;
import org.agrona.BufferUtil;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads the raw bytes of Chronicle files in large chunks, without using Chronicle. The files are not being written:
 * they belong to a stopped node, or are the older files of a running node ({@link Scrubber}). The store header and the
 * index tables are skipped, because they have fixed offsets and hold nothing that is needed. Pages older than the part
 * of the log that should stay cached ({@link PageCacheLimiter}) are evicted as soon as they have been read. Reading
 * thus reuses the same memory, which is faster than allocating more and more.
 */
final class ChronicleFiles implements StoredFiles {
    private static final int CHUNK_BYTES = StoreLayout.MIB;

    /** Size of the first read. It is small so that reading a single record is cheap. */
    private static final int FIRST_CHUNK_BYTES = 16 * 1024;

    private static final int UNKNOWN = -1;

    private final Path directory;
    private final Origin origin;
    private final int firstFile;
    private int newest = UNKNOWN;

    ChronicleFiles(final Path directory) {
        this(directory, Origin.ORIGINAL);
    }

    ChronicleFiles(final Path directory, final Origin origin) {
        this(directory, origin, NO_FILE);
    }

    /** @param firstFile the assumed start, before which all files are ignored; or {@link #NO_FILE} */
    ChronicleFiles(final Path directory, final Origin origin, final int firstFile) {
        this.firstFile = firstFile;
        this.directory = directory;
        this.origin = origin;
    }

    @Override
    public int[] numbers() {
        try (Stream<Path> paths = Files.list(directory)) {
            return paths.map(path -> path.getFileName().toString())
                    .filter(name -> name.endsWith(FileCycle.SUFFIX))
                    .mapToInt(this::number)
                    .filter(file -> file >= firstFile)
                    .sorted()
                    .toArray();
        } catch (final IOException e) {
            throw new StorageException("data directory " + directory + ": cannot be listed: " + IoErrors.of(e), e);
        }
    }

    /**
     * Returns a file's number. Rejects foreign names, because Chronicle treats every file with its suffix as part of
     * the queue, whatever the rest of the name is.
     */
    private int number(final String name) {
        if (!FileCycle.isFileName(name)) {
            throw new StorageException("data directory " + directory + ": " + name
                    + " is not a file of this log; move it out of the directory");
        }
        return FileCycle.fileNumber(name);
    }

    @Override
    public String name(final int file) {
        return FileCycle.fileName(file);
    }

    @Override
    public boolean isForeign(final int file) {
        final Path path = directory.resolve(FileCycle.fileName(file));
        final ByteBuffer prefix = ByteBuffer.allocate(StoreFormat.NAME_OFFSET + StoreFormat.NAME_LENGTH);
        try (FileChannel channel = FileChannel.open(path, StandardOpenOption.READ)) {
            while (prefix.hasRemaining() && channel.read(prefix) >= 0) {
                // A read may return fewer bytes than requested.
            }
        } catch (final IOException e) {
            throw new StorageException(path + ": cannot be read: " + IoErrors.of(e), e);
        }
        return !StoreFormat.mayBeLogFile(prefix);
    }

    @Override
    public int assumedStart() {
        if (firstFile != NO_FILE) {
            return firstFile;
        }
        final int recorded = AssumedStart.read(directory);
        return recorded != NO_FILE && Arrays.binarySearch(numbers(), recorded) == 0 ? recorded : NO_FILE;
    }

    @Override
    public long flushedBefore() {
        // A copy's flush marker may be newer than its log files, and refer to records that they never contained.
        return origin == Origin.COPY ? 0 : FlushMarker.read(directory);
    }

    @Override
    public Scan scan(final int file) {
        return scan(file, StoreFormat.FIRST_RECORD);
    }

    @Override
    public Scan scan(final int file, final long offset) {
        final Path path = directory.resolve(FileCycle.fileName(file));
        final long document = offset - StoreFormat.DOCUMENT_HEADER_LENGTH;
        return new FileScan(path, document, isOlderThanKept(file) ? new AdvisedFile(path) : null);
    }

    private boolean isOlderThanKept(final int file) {
        if (newest == UNKNOWN) {
            newest = Arrays.stream(numbers()).max().orElse(file);
        }
        return (long) (newest - file) * StoreLayout.FILE_BYTES > PageCacheLimiter.HISTORY_BYTES;
    }

    /**
     * One pass over a file. The buffer is a sliding window that begins at {@code bufferStart}, and grows to fit large
     * records.
     */
    private static final class FileScan implements Scan {
        private final Path path;
        private final AdvisedFile evictPages; // null if pages should stay in the page cache
        private final FileChannel channel;
        private final long fileLength;
        private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
        private final UnsafeBuffer record = new UnsafeBuffer(0, 0);
        private ByteBuffer bytes;
        private long bufferStart;
        private int buffered;
        private int chunk; // bytes read at a time
        private long document; // offset of the document that next() reads
        private long offset;

        /**
         * @param document offset of the first document to read
         * @param advised the same file if pages should be evicted from the page cache after reading, else null
         */
        FileScan(final Path path, final long document, final AdvisedFile advised) {
            this.path = path;
            this.document = document;
            this.evictPages = advised;
            FileChannel opened = null;
            try {
                opened = FileChannel.open(path, StandardOpenOption.READ);
                channel = opened;
                fileLength = channel.size();
            } catch (final IOException e) {
                CloseHelper.quietClose(opened);
                throw failed(e);
            }
            chunk = (int) Math.min(FIRST_CHUNK_BYTES, fileLength);
            allocate(chunk);
        }

        @Override
        public Found next() {
            offset = document + StoreFormat.DOCUMENT_HEADER_LENGTH;
            if (offset > fileLength) {
                return isZeroFrom(document) ? Found.END : Found.BROKEN;
            }
            final int at = fetch(document, StoreFormat.DOCUMENT_HEADER_LENGTH);
            final int header = buffer.getInt(at, LITTLE_ENDIAN);
            if (header == 0) {
                return isZeroFrom(offset) ? Found.END : Found.BROKEN;
            }
            if (header == StoreFormat.END_OF_FILE) {
                return isEndMark() ? Found.END : Found.BROKEN;
            }
            return isRecord(document) ? found() : Found.BROKEN;
        }

        private boolean isEndMark() {
            return document + StoreFormat.END_MARK_LENGTH <= fileLength
                    && buffer.getInt(fetch(offset, Integer.BYTES), LITTLE_ENDIAN) == StoreFormat.END_OF_FILE_NAME
                    && isZeroFrom(document + StoreFormat.END_MARK_LENGTH);
        }

        @Override
        public Found resync(final long brokenOffset) {
            long candidate = StoreFormat.align(
                    Math.max(brokenOffset - StoreFormat.DOCUMENT_HEADER_LENGTH + 1, StoreFormat.FIRST_DOCUMENT));
            long end = candidate; // just after the last non-zero bytes
            for (; candidate + StoreFormat.DOCUMENT_HEADER_LENGTH <= fileLength; candidate += BitUtil.SIZE_OF_INT) {
                final int at = fetch(candidate, StoreFormat.DOCUMENT_HEADER_LENGTH);
                if (buffer.getInt(at, LITTLE_ENDIAN) != 0) {
                    if (isRecord(candidate)) {
                        document = candidate;
                        return found();
                    }
                    end = candidate + BitUtil.SIZE_OF_INT;
                }
            }
            document = fileLength;
            offset = end + StoreFormat.DOCUMENT_HEADER_LENGTH;
            return Found.END;
        }

        /** Whether the document fits in the file and its length matches that of the record in it. */
        private boolean isRecord(final long start) {
            final int length = StoreFormat.recordLength(
                    buffer.getInt(fetch(start, StoreFormat.DOCUMENT_HEADER_LENGTH), LITTLE_ENDIAN));
            if (length == 0 || start + StoreFormat.DOCUMENT_HEADER_LENGTH + length > fileLength) {
                return false;
            }
            final int at = fetch(start, StoreFormat.DOCUMENT_HEADER_LENGTH + LogRecord.HEADER_LENGTH)
                    + StoreFormat.DOCUMENT_HEADER_LENGTH;
            return buffer.getInt(at + LogRecord.LENGTH_OFFSET, LITTLE_ENDIAN) == length;
        }

        private Found found() {
            offset = document + StoreFormat.DOCUMENT_HEADER_LENGTH;
            final int length = buffer.getInt(fetch(document, StoreFormat.DOCUMENT_HEADER_LENGTH), LITTLE_ENDIAN);
            final int at = fetch(offset, length); // may replace the buffer
            record.wrap(bytes, at, length);
            document = StoreFormat.align(offset + length);
            return Found.RECORD;
        }

        private boolean isZeroFrom(final long start) {
            long position = start;
            while (position < fileLength) {
                final int length = (int) Math.min(fileLength - position, CHUNK_BYTES);
                final int at = fetch(position, length);
                int i = 0;
                for (; i + Long.BYTES <= length; i += Long.BYTES) {
                    if (buffer.getLong(at + i) != 0) {
                        return false;
                    }
                }
                for (; i < length; i++) {
                    if (buffer.getByte(at + i) != 0) {
                        return false;
                    }
                }
                position += length;
            }
            return true;
        }

        /** Ensures that a range of the file is in the buffer, and returns the range's offset in the buffer. */
        private int fetch(final long start, final int length) {
            if (start < bufferStart || start + length > bufferStart + buffered) {
                fill(start, length);
            }
            return (int) (start - bufferStart);
        }

        private void fill(final long start, final int length) {
            final int wanted = Math.max(length, chunk);
            if (bytes.capacity() < wanted) {
                allocate(wanted);
            }
            chunk = (int) Math.min(CHUNK_BYTES, fileLength);
            evictPages(start);
            bytes.clear();
            try {
                while (bytes.hasRemaining() && channel.read(bytes, start + bytes.position()) >= 0) {
                    // A read may return fewer bytes than requested.
                }
            } catch (final IOException e) {
                throw failed(e);
            }
            bufferStart = start;
            buffered = bytes.position();
            bytes.clear();
            if (buffered < length) {
                throw new StorageException(path + ": became shorter while it was read");
            }
        }

        /** @param end end offset of the part that has been read, or 0 for the whole file */
        private void evictPages(final long end) {
            if (evictPages != null) {
                evictPages.doNotNeed(0, end);
            }
        }

        private void allocate(final int capacity) {
            free();
            bytes = ByteBuffer.allocateDirect(capacity);
            buffer.wrap(bytes);
        }

        /**
         * Frees the buffer immediately. A node that produces no garbage runs no garbage collection, and would otherwise
         * keep one buffer per recovered file. A reader that still accesses the record fails its bounds check.
         */
        private void free() {
            record.wrap(0, 0);
            buffer.wrap(0, 0);
            buffered = 0;
            BufferUtil.free(bytes);
            bytes = null;
        }

        private StorageException failed(final IOException e) {
            return new StorageException(path + ": cannot be read: " + IoErrors.of(e), e);
        }

        @Override
        public long offset() {
            return offset;
        }

        @Override
        public DirectBuffer record() {
            return record;
        }

        @Override
        public void close() {
            evictPages(0);
            CloseHelper.quietCloseAll(channel, evictPages);
            free();
        }
    }
}
