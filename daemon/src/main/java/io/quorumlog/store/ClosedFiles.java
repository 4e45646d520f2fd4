package io.quorumlog.store;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.os.AdvisedFile;
import io.quorumlog.store.os.IoErrors;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Arrays;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads immutable records: those in closed files, and those in the current file that precede the {@link WriteBuffer}.
 * Records are read into a few buffers, because mapped files would add gigabytes to the process's memory usage.
 *
 * <p>A buffer starts at the offset that its first reader requested, so a sequential reader fills one buffer after
 * another. The least recently used buffer is refilled next. Oversized records use a separate buffer, which grows to the
 * largest record seen. Parts of file indexes have small buffers of their own. {@link ReadAhead} decides how much is read,
 * and prefetches for sequential readers. Not thread-safe.
 */
final class ClosedFiles implements AutoCloseable {
    private static final int MAX_OPEN_FILES = 8;
    private static final int MAX_BUFFERS = 16;
    static final int BUFFER_BYTES = 64 * 1024;
    private static final int MAX_PARTS = 64;
    private static final int PAGE_BYTES = 4 * 1024;
    private static final int NO_FILE = -1;

    private final Path directory;
    private final LruList<OpenFile> openFiles = new LruList<>(new OpenFile[MAX_OPEN_FILES]);
    private final LruList<Window> windows;
    private final LruList<Window> parts;
    private final Window largeWindow = new Window(BUFFER_BYTES);
    private final ReadAhead readAhead = new ReadAhead();
    private long reads;
    private long bytesRead;

    ClosedFiles(final Path directory) {
        this.directory = directory;
        windows = newWindows(MAX_BUFFERS, BUFFER_BYTES);
        parts = newWindows(MAX_PARTS, PAGE_BYTES);
    }

    private static LruList<Window> newWindows(final int count, final int bytes) {
        final Window[] empty = new Window[count];
        Arrays.setAll(empty, i -> new Window(bytes));
        return new LruList<>(empty);
    }

    /** See {@link io.quorumlog.log.format.RecordStream#wrap}. */
    void wrap(final int file, final long offset, final UnsafeBuffer view) {
        final Window head = windowOn(file, offset, LogRecord.HEADER_LENGTH);
        final int length = checkedLength(head, file, offset);
        final Window whole = head.has(file, offset, length) ? head : windowOn(file, offset, length);
        whole.wrap(offset, length, view);
    }

    /** See {@link io.quorumlog.log.format.RecordStream#wrapHeader}. */
    void wrapHeader(final int file, final long offset, final UnsafeBuffer view) {
        final Window head = windowOn(file, offset, LogRecord.HEADER_LENGTH);
        checkedLength(head, file, offset);
        head.wrap(offset, LogRecord.HEADER_LENGTH, view);
    }

    /** See {@link io.quorumlog.log.format.RecordStream#wrapPart}. */
    void wrapPart(final int file, final long offset, final int from, final int length, final UnsafeBuffer view) {
        if (from == 0) {
            final int header = StoreFormat.DOCUMENT_HEADER_LENGTH;
            checkedLength(pagesOn(file, offset, -header, header + LogRecord.HEADER_LENGTH), file, offset);
        }
        pagesOn(file, offset, from, length).wrap(offset + from, length, view);
    }

    /** Returns a window with the one or two disk pages that hold a part of a record. */
    private Window pagesOn(final int file, final long offset, final int from, final int length) {
        final long start = offset + from;
        Window window = find(parts, file, start, length);
        if (window == null) {
            final long first = start & -PAGE_BYTES;
            final int wanted = BitUtil.align((int) (start - first) + length, PAGE_BYTES);
            window = read(parts.useOldest(), open(file), first, wanted);
            if (!window.has(file, start, length)) {
                throw noRecord(FileCycle.fileName(file), offset);
            }
        }
        return window;
    }

    /** Number of reads from the files so far. */
    long reads() {
        return reads;
    }

    long bytesRead() {
        return bytesRead;
    }

    /** Whether a record's document starts at the offset. If not, the written part of the file ends there. */
    boolean hasRecord(final int file, final long document) {
        final Window window = find(file, document, StoreFormat.DOCUMENT_HEADER_LENGTH);
        final Window filled = window == null ? fill(windows.useOldest(), file, document, 0) : window;
        if (!filled.has(file, document, StoreFormat.DOCUMENT_HEADER_LENGTH)) {
            return false;
        }
        final int header = filled.buffer.getInt((int) (document - filled.start), LITTLE_ENDIAN);
        if (header == 0 || header == StoreFormat.END_OF_FILE) {
            return false;
        }
        if (StoreFormat.recordLength(header) == 0) {
            throw noRecord(FileCycle.fileName(file), document + StoreFormat.DOCUMENT_HEADER_LENGTH);
        }
        return true;
    }

    /** Invalidates the buffers of a file that has grown. */
    void forget(final int file) {
        largeWindow.forget(file);
        for (int i = 0; i < windows.size(); i++) {
            windows.get(i).forget(file);
        }
        for (int i = 0; i < parts.size(); i++) {
            parts.get(i).forget(file);
        }
    }

    /** Closes the files before {@code file} and invalidates their buffers. An open file's space cannot be freed. */
    void closeBefore(final int file) {
        for (int i = 0; i < openFiles.size(); i++) {
            if (openFiles.get(i) != null && openFiles.get(i).file < file) {
                CloseHelper.quietClose(openFiles.use(i));
                openFiles.replaceNewest(null);
            }
        }
        largeWindow.forgetBefore(file);
        for (int i = 0; i < windows.size(); i++) {
            windows.get(i).forgetBefore(file);
        }
        for (int i = 0; i < parts.size(); i++) {
            parts.get(i).forgetBefore(file);
        }
    }

    static DamagedLogException noRecord(final String name, final long offset) {
        return new DamagedLogException(name + ": the record at offset " + offset + " is missing or damaged");
    }

    private static int checkedLength(final Window window, final int file, final long offset) {
        final int at = (int) (offset - window.start);
        final int length =
                StoreFormat.recordLength(window.buffer.getInt(at - StoreFormat.DOCUMENT_HEADER_LENGTH, LITTLE_ENDIAN));
        if (length == 0 || length != window.buffer.getInt(at + LogRecord.LENGTH_OFFSET, LITTLE_ENDIAN)) {
            throw noRecord(FileCycle.fileName(file), offset);
        }
        return length;
    }

    /** Returns a window that holds a record's document header and its first {@code length} bytes. */
    private Window windowOn(final int file, final long offset, final int length) {
        final long document = offset - StoreFormat.DOCUMENT_HEADER_LENGTH;
        if (document < StoreFormat.FIRST_DOCUMENT) {
            throw noRecord(FileCycle.fileName(file), offset);
        }
        final int needed = StoreFormat.DOCUMENT_HEADER_LENGTH + length;
        Window window = find(file, document, needed);
        if (window == null) {
            window = fill(needed > BUFFER_BYTES ? largeWindow : windows.useOldest(), file, document, needed);
            if (!window.has(file, document, needed)) {
                throw noRecord(FileCycle.fileName(file), offset);
            }
        }
        return window;
    }

    private Window find(final int file, final long start, final int length) {
        return largeWindow.has(file, start, length) ? largeWindow : find(windows, file, start, length);
    }

    private static Window find(final LruList<Window> list, final int file, final long start, final int length) {
        for (int i = 0; i < list.size(); i++) {
            if (list.get(i).has(file, start, length)) {
                return list.use(i);
            }
        }
        return null;
    }

    private Window fill(final Window window, final int file, final long start, final int needed) {
        final OpenFile open = open(file);
        final int wanted = readAhead.plan(file, start, needed);
        read(window, open, start, wanted);
        readAhead.prefetch(open.advised);
        return window;
    }

    private Window read(final Window window, final OpenFile open, final long start, final int length) {
        reads++;
        bytesRead += length;
        // Request the range even if it was prefetched: it may have been evicted since, and a cache miss would trigger
        // the kernel's own read-ahead.
        open.advised.willNeed(start, length);
        try {
            window.fill(open.channel, open.file, start, length);
        } catch (final IOException e) {
            throw new DamagedLogException(FileCycle.fileName(open.file) + ": cannot be read: " + IoErrors.of(e), e);
        }
        return window;
    }

    private OpenFile open(final int file) {
        for (int i = 0; i < openFiles.size(); i++) {
            if (openFiles.get(i) != null && openFiles.get(i).file == file) {
                return openFiles.use(i);
            }
        }
        try {
            final OpenFile open = new OpenFile(directory, file);
            closeOldest();
            openFiles.replaceNewest(open);
            return open;
        } catch (final IOException e) {
            throw new StorageException(FileCycle.fileName(file) + ": cannot be opened: " + IoErrors.of(e), e);
        }
    }

    private void closeOldest() {
        CloseHelper.quietClose(openFiles.useOldest());
        openFiles.replaceNewest(null);
    }

    @Override
    public void close() {
        for (int i = 0; i < openFiles.size(); i++) {
            closeOldest();
        }
    }

    /** A file that is open for reading. */
    private static final class OpenFile implements AutoCloseable {
        private final int file;
        private final FileChannel channel;
        private final AdvisedFile advised;

        OpenFile(final Path directory, final int file) throws IOException {
            final Path path = directory.resolve(FileCycle.fileName(file));
            this.file = file;
            channel = FileChannel.open(path, StandardOpenOption.READ);
            advised = new AdvisedFile(path);
        }

        @Override
        public void close() {
            CloseHelper.quietCloseAll(channel, advised);
        }
    }

    /** A buffered range of a file, beginning at {@code start}. */
    private static final class Window {
        private final UnsafeBuffer buffer = new UnsafeBuffer(0, 0);
        private final int leastCapacity;
        private ByteBuffer bytes;
        private int file = NO_FILE;
        private long start;
        private int length;

        Window(final int leastCapacity) {
            this.leastCapacity = leastCapacity;
        }

        boolean has(final int wantedFile, final long from, final int wantedLength) {
            return file == wantedFile && from >= start && from + wantedLength <= start + length;
        }

        void forget(final int old) {
            if (file == old) {
                file = NO_FILE;
            }
        }

        void forgetBefore(final int first) {
            if (file < first) {
                file = NO_FILE;
            }
        }

        void wrap(final long offset, final int wantedLength, final UnsafeBuffer view) {
            view.wrap(bytes, (int) (offset - start), wantedLength);
        }

        void fill(final FileChannel channel, final int newFile, final long newStart, final int wanted)
                throws IOException {
            file = NO_FILE;
            if (bytes == null || bytes.capacity() < wanted) {
                bytes = ByteBuffer.allocateDirect(Math.max(leastCapacity, Integer.highestOneBit(wanted - 1) << 1));
                buffer.wrap(bytes);
            }
            bytes.clear().limit(wanted);
            while (bytes.hasRemaining() && channel.read(bytes, newStart + bytes.position()) >= 0) {
                // A read may return fewer bytes than requested.
            }
            length = bytes.position();
            bytes.clear();
            file = newFile;
            start = newStart;
        }
    }
}
