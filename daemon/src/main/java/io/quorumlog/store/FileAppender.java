package io.quorumlog.store;

import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.store.os.FileSpace;
import io.quorumlog.store.os.IoErrors;
import io.quorumlog.store.os.MappedPages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import net.openhft.chronicle.bytes.Bytes;
import net.openhft.chronicle.bytes.MappedBytes;
import net.openhft.chronicle.bytes.SyncMode;
import net.openhft.chronicle.queue.ExcerptAppender;
import net.openhft.chronicle.queue.impl.ExcerptContext;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueue;
import net.openhft.chronicle.queue.impl.single.SingleChronicleQueueBuilder;
import net.openhft.chronicle.wire.DocumentContext;
import org.agrona.CloseHelper;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Owns the Chronicle queue. Moves records from the {@link WriteBuffer} into the current file by a {@link WritePath},
 * and rolls the files. After a failure nothing more is written. Thread-safe.
 */
@NullMarked
final class FileAppender implements AutoCloseable {
    static final String FAULT = "its memory mapping faulted (an I/O error, a full disk or a truncated file)";

    private static final Logger LOG = LoggerFactory.getLogger(FileAppender.class);

    private final Path directory;
    private final WriteBuffer source;
    private final SingleChronicleQueue queue;
    private final ExcerptAppender appender;
    private final WritePath writePath;
    private int file;
    private @Nullable StorageException failure;
    private volatile long storedPosition;

    /**
     * Opens Chronicle on a recovered directory.
     *
     * @param file number of the newest file, or of the first file to create
     * @param end end offset of that file's records, or 0 if the file must be created
     */
    FileAppender(final Path directory, final WriteBuffer source, final WriteMode mode, final int file, final long end)
            throws IOException {
        this.directory = directory;
        this.source = source;
        this.file = file;
        queue = SingleChronicleQueueBuilder.binary(directory)
                .rollCycle(FileCycle.INSTANCE)
                .blockSize(StoreLayout.BLOCK_BYTES)
                .syncMode(SyncMode.NONE)
                .timeoutMS(1000)
                .timeProvider(() -> (long) this.file * FileCycle.CYCLE_MILLIS)
                // Never refresh the listing automatically: see below.
                .forceDirectoryListingRefreshIntervalMs(Long.MAX_VALUE)
                .build();
        try {
            if (end > 0) {
                // The appender must see only the newest file. Otherwise it would open older files to check for end
                // marks, trust their content, and extend them.
                queue.tableStorePut("listing.lowestCycle", file);
            }
            appender = queue.createAppender();
            appender.singleThreadedCheckDisabled(true); // This class's lock makes it safe to use from several threads.
            final ZeroingPolicy zeroing = new ZeroingPolicy(directory, System::nanoTime);
            writePath = isMapped(mode)
                    ? new MappedWritePath(source.buffer(), appender, tablePages(), zeroing)
                    : new DirectWritePath(source, zeroing);
            beginFile(end == 0 ? StoreFormat.FIRST_DOCUMENT : end);
            unlinkTable();
        } catch (final Throwable t) {
            CloseHelper.quietClose(queue);
            throw t;
        }
    }

    /** Without a system call that takes page faults, a failed disk would crash the JVM with SIGBUS. */
    private boolean isMapped(final WriteMode mode) {
        if (mode == WriteMode.MAPPED && !tablePages().isSupported()) {
            LOG.info("write-mode=direct reason=\"mapped writes need Linux 5.14 or later, with MADV_POPULATE_WRITE\"");
            return false;
        }
        return mode == WriteMode.MAPPED;
    }

    private MappedPages tablePages() {
        try (MappedBytes bytes = queue.metaStore().bytes()) { // The queue keeps the mapping.
            return new MappedPages(bytes.addressForWrite(0), FileSpace.PAGE_BYTES);
        }
    }

    /**
     * Makes Chronicle's table file private to this process, which keeps it mapped. A read-only tailer that finds no
     * table lists the directory. One that found it would share its locks, and would trust its list of files even after
     * a restart has replaced it.
     */
    private void unlinkTable() {
        try {
            Files.delete(directory.resolve(StoreLayout.TABLE_NAME));
        } catch (final IOException e) {
            // Some shared folders cannot delete an open file. The node does not depend on it.
        }
    }

    /** Opens an empty document, which makes Chronicle create and map the file, and checks where it would append. */
    private void beginFile(final long end) throws IOException {
        final long documentOffset;
        final long address;
        try (DocumentContext document = appender.writingDocument()) {
            document.rollbackOnClose();
            final Bytes<?> bytes = document.wire().bytes();
            documentOffset = bytes.writePosition() - StoreFormat.DOCUMENT_HEADER_LENGTH;
            address = bytes.addressForWrite(0);
            bytes.singleThreadedCheckDisabled(true);
            ((ExcerptContext) appender).wireForIndex().bytes().singleThreadedCheckDisabled(true);
        }
        if (documentOffset != end) {
            throw new StorageException(FileCycle.fileName(file) + ": Chronicle Queue would append at offset "
                    + documentOffset + ", but the records end at " + end);
        }
        writePath.begin(path(), new MappedPages(address, StoreLayout.BLOCK_BYTES));
        source.begin(end);
        storedPosition = RecordStream.position(file, end);
    }

    /**
     * Stores all records that were appended to the buffer before this call.
     *
     * @return the number of bytes stored
     * @throws StorageException if that fails; the node must stop
     */
    synchronized long store() {
        if (failure != null) {
            throw failure;
        }
        final int from = (int) source.stored();
        final int to = (int) source.end();
        if (from == to) {
            return 0;
        }
        try {
            writePath.write(from, to);
        } catch (final IOException | RuntimeException | InternalError | AssertionError e) {
            throw failed("cannot be written at offset " + from, e);
        }
        source.stored(to);
        storedPosition = RecordStream.position(file, to);
        return (long) to - from;
    }

    private StorageException failed(final String what, final Throwable cause) {
        final String why = cause instanceof InternalError ? FAULT : IoErrors.ofRootCause(cause);
        failure = cause instanceof StorageException known
                ? known
                : new StorageException(path() + ": " + what + ": " + why, cause);
        return failure;
    }

    /** The position up to which records are stored. Does not wait for a write in progress. */
    long storedPosition() {
        return storedPosition;
    }

    /** See {@link WritePath#prepare}. */
    synchronized void prepare(final long batchBytes, final boolean isFlushAwaited, final LogSpace space) {
        if (failure == null) {
            writePath.prepare(batchBytes, source.stored(), space.reservedEnd(file), isFlushAwaited);
        }
    }

    /** For tests. */
    synchronized long preparedEnd() {
        return writePath.preparedEnd();
    }

    /**
     * Stores the remaining records, and makes Chronicle end the file and start the next one. Event-loop thread only.
     *
     * @param watch checked in between, because the old file may hold entries that are not acknowledged yet
     * @return the old file's end offset, including its end mark
     */
    synchronized long roll(final DirectoryWatch watch) {
        store();
        final int end = (int) source.end();
        try {
            writePath.beforeRoll(end);
        } catch (final IOException e) {
            throw failed("cannot be written at offset " + end, e);
        }
        try {
            watch.check();
            file++;
            beginFile(StoreFormat.FIRST_DOCUMENT);
        } catch (final Throwable t) {
            throw failed("cannot be initialized", t);
        }
        return (long) end + StoreFormat.END_MARK_LENGTH;
    }

    private Path path() {
        return directory.resolve(FileCycle.fileName(file));
    }

    /** Does not store pending records. A hung thread that returns later finds the appender failed. */
    @Override
    public synchronized void close() {
        failure = new StorageException(path() + ": is closed");
        CloseHelper.quietCloseAll(writePath, appender, queue);
    }
}
