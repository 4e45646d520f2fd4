package io.quorumlog.store;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.RecordKind;
import io.quorumlog.log.DiskSpace;
import io.quorumlog.log.PathListing;
import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.StorageException;
import io.quorumlog.platform.MemoryLimit;
import io.quorumlog.raft.Invariant;
import io.quorumlog.store.os.IoErrors;
import java.nio.file.Path;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Stores the record stream in Chronicle Queue files, one document per record. Records are appended to the
 * {@link WriteBuffer}, which also serves reads, and the {@link FileAppender} copies them to the current file before
 * they are acknowledged. Older records are immutable and are read through {@link ClosedFiles}; no Chronicle tailer is
 * used. Appends and reads do not allocate.
 *
 * <p>Event-loop thread only, except for {@link #write}, {@link #writtenPosition} and {@link #prepare}.
 */
public final class ChronicleRecordStream implements RecordStream, DiskSpace, AutoCloseable {
    private static final long MEMORY_BYTES = MemoryLimit.bytes();
    private static final long LARGE_MEMORY_BYTES = 1L << 30;

    private final Path directory;
    private final LogSpace space;
    private final FlushMarker flushMarker;
    private final DirectoryWatch watch;
    private final ClosedFiles closedFiles;
    private volatile boolean hasPacks;
    private final WriteBuffer writeBuffer;
    private final UnsafeBuffer buffer;
    private final FileAppender appender;
    private int currentFile;
    private long lastSeq;
    private volatile long lastHardState = NONE;

    /**
     * Opens Chronicle on a directory that {@code LogDirectory} has recovered.
     *
     * @param currentFile number of the newest file, or of the first file to create
     * @param end end offset of the newest file's records, or 0 if the file must be created
     */
    public ChronicleRecordStream(
            final Path directory,
            final LogSpace space,
            final FlushMarker flushMarker,
            final DirectoryWatch watch,
            final WriteMode mode,
            final int currentFile,
            final long end) {
        this.directory = directory;
        this.space = space;
        this.flushMarker = flushMarker;
        this.watch = watch;
        this.currentFile = currentFile;
        closedFiles = new ClosedFiles(directory, (MEMORY_BYTES >= LARGE_MEMORY_BYTES ? 16 : 4) * StoreLayout.MIB);
        writeBuffer = new WriteBuffer();
        buffer = writeBuffer.buffer();
        FileAppender opened = null;
        try {
            opened = new FileAppender(directory, writeBuffer, mode, currentFile, end);
            appender = opened;
            onFileBegun(0);
        } catch (final Throwable t) {
            CloseHelper.quietCloseAll(opened, writeBuffer, closedFiles);
            throw t instanceof StorageException
                    ? (StorageException) t
                    : new StorageException(
                            "data directory " + directory + ": Chronicle Queue cannot open it: "
                                    + IoErrors.ofRootCause(t),
                            t);
        }
    }

    private void onFileBegun(final long oldEnd) {
        watch.watch(currentFile);
        closedFiles.open(currentFile);
        space.onFileBegun(currentFile, writeBuffer.end(), oldEnd);
    }

    @Override
    public long append(
            final DirectBuffer header,
            final int headerOffset,
            final int headerLength,
            final DirectBuffer payload,
            final int payloadOffset,
            final int payloadLength) {
        final int length = headerLength + payloadLength;
        Invariant.check(
                headerLength >= LogRecord.HEADER_LENGTH && payloadLength >= 0 && length <= StoreLayout.MAX_RECORD_BYTES,
                "a record has a header and no more than the largest payload");
        if (header.getByte(headerOffset + LogRecord.KIND_OFFSET) == RecordKind.PACK) {
            hasPacks = true;
        }
        final int document = (int) writeBuffer.end();
        final int offset = document + StoreFormat.DOCUMENT_HEADER_LENGTH;
        final int newEnd = (int) StoreFormat.align(offset + length);
        space.require(newEnd);
        writeBuffer.release();
        buffer.putInt(newEnd - Integer.BYTES, 0); // clears the bytes between the record and its aligned end
        buffer.putInt(document, length, LITTLE_ENDIAN);
        buffer.putBytes(offset, header, headerOffset, headerLength);
        if (payloadLength > 0) {
            buffer.putBytes(offset + headerLength, payload, payloadOffset, payloadLength);
        }
        lastSeq++;
        writeBuffer.appended(newEnd);
        space.publishEnd(newEnd);
        return RecordStream.position(currentFile, offset);
    }

    /**
     * Stores all records appended before this call in the page cache, where they survive a process crash. Any thread.
     *
     * @return the number of bytes written
     */
    public long write() {
        return appender.store();
    }

    /** The position up to which records are in the files. Any thread. */
    public long writtenPosition() {
        return appender.storedPosition();
    }

    /** Creates the flush thread's limit on the page cache. It rises once readers need the disk, or the log gets packs. */
    public PageCacheLimiter newPageCacheLimiter() {
        return new PageCacheLimiter(
                directory,
                currentFile,
                () -> hasPacks || closedFiles.threads.wasBusy()
                        ? PageCacheLimiter.HISTORY_BYTES
                        : PageCacheLimiter.KEPT_BYTES);
    }

    /** See {@link WritePath#prepare}. Any thread but the event loop. */
    public void prepare(final long writtenBytes, final boolean isFlushAwaited) {
        appender.prepare(writtenBytes, isFlushAwaited, space);
    }

    /** End offset of the prepared space, for tests. */
    long preparedEnd() {
        return appender.preparedEnd();
    }

    @Override
    public long lastSeq() {
        return lastSeq;
    }

    @Override
    public boolean fits(final int recordLength, final int reserve) {
        return space.fits(writeBuffer.end() + documentLength(recordLength) + documentLength(reserve));
    }

    private static long documentLength(final int recordLength) {
        return StoreFormat.align((long) StoreFormat.DOCUMENT_HEADER_LENGTH + recordLength);
    }

    @Override
    public boolean isSpaceReserved() {
        return space.isAhead();
    }

    @Override
    public boolean isNextFileReady() {
        return space.isNextReady();
    }

    @Override
    public boolean prepareNextFile() {
        return space.tryPrepareNext();
    }

    @Override
    public boolean isUsingReserve() {
        return space.reserve().isInUse();
    }

    @Override
    public PathListing findRemnants() {
        return Remnants.find(directory);
    }

    @Override
    public boolean isAboutToFill() {
        return isUsingReserve() || freeBytes() < 2 * space.stepBytes();
    }

    @Override
    public boolean reserveAllows(final byte kind, final int batchBytes) {
        return space.reserve().allows(kind, batchBytes);
    }

    @Override
    public long totalBytes() {
        return space.free().diskBytes();
    }

    @Override
    public long freeBytes() {
        return space.free().bytes();
    }

    @Override
    public long preallocatedBytes() {
        return space.spareBytes();
    }

    @Override
    public boolean isDeleting() {
        return space.isDeleting();
    }

    @Override
    public void roll() {
        // The next file already exists if the caller checked isNextFileReady(). A new leader's first entry cannot wait
        // for that.
        space.requireNext();
        closedFiles.keepEnd(currentFile, writeBuffer);
        final long oldEnd = appender.roll(watch);

        currentFile++;
        onFileBegun(oldEnd);
    }

    @Override
    public int currentFile() {
        return currentFile;
    }

    @Override
    public void wrap(final long position, final UnsafeBuffer view) {
        if (isInWriteBuffer(position)) {
            final int offset = (int) position;
            view.wrap(buffer, offset, checkedLength(offset));
        } else {
            closedFiles.wrap(position, writtenEnd(position), view);
        }
    }

    @Override
    public void wrapHeader(final long position, final UnsafeBuffer view) {
        if (isInWriteBuffer(position)) {
            final int offset = (int) position;
            checkedLength(offset);
            view.wrap(buffer, offset, LogRecord.HEADER_LENGTH);
        } else {
            closedFiles.wrapHeader(position, writtenEnd(position), view);
        }
    }

    @Override
    public void wrapPart(final long position, final int offset, final int length, final UnsafeBuffer view) {
        if (isInWriteBuffer(position)) {
            RecordStream.super.wrapPart(position, offset, length, view);
        } else {
            closedFiles.wrapPart(position, offset, length, writtenEnd(position), view);
        }
    }

    @Override
    public long diskReads() {
        return closedFiles.fills();
    }

    @Override
    public DiskReads reads() {
        return closedFiles.reads;
    }

    @Override
    public void collectReads() {
        closedFiles.collect();
    }

    /** Sets what a reader thread calls after each read. */
    public void onReadDone(final Runnable wakeUp) {
        closedFiles.threads.onCompletion(wakeUp);
    }

    private long writtenEnd(final long position) {
        return RecordStream.file(position) == currentFile ? writeBuffer.stored() : ClosedFiles.WHOLE;
    }

    /** Bytes read from the files, for tests. */
    long bytesRead() {
        return closedFiles.bytesRead();
    }

    private boolean isInWriteBuffer(final long position) {
        return RecordStream.file(position) == currentFile && writeBuffer.has(RecordStream.offset(position));
    }

    private int checkedLength(final int offset) {
        final long end = writeBuffer.end();
        if (offset >= StoreFormat.FIRST_RECORD && offset + LogRecord.HEADER_LENGTH <= end) {
            final int length =
                    StoreFormat.recordLength(buffer.getInt(offset - StoreFormat.DOCUMENT_HEADER_LENGTH, LITTLE_ENDIAN));
            if (length > 0
                    && offset + length <= end
                    && length == buffer.getInt(offset + LogRecord.LENGTH_OFFSET, LITTLE_ENDIAN)) {
                return length;
            }
        }
        throw ClosedFiles.noRecord(RecordStream.position(currentFile, offset));
    }

    @Override
    public long next(final long position, final int recordLength) {
        final int file = RecordStream.file(position);
        final long document = StoreFormat.align(RecordStream.offset(position) + recordLength);
        final boolean more = file == currentFile
                ? document < writeBuffer.end()
                : closedFiles.hasRecord(RecordStream.position(file, document));
        return more ? RecordStream.position(file, document + StoreFormat.DOCUMENT_HEADER_LENGTH) : NONE;
    }

    @Override
    public void deleteBefore(final int file) {
        closedFiles.closeBefore(file);
        space.deleteBefore(file);
    }

    @Override
    public long bytes() {
        return space.bytes();
    }

    @Override
    public void noteFlushed(final long position) {
        flushMarker.flushed(position);
    }

    @Override
    public void noteHardState(final long position) {
        lastHardState = position;
    }

    /** Position of the last hard state that this process appended, or {@link #NONE}. Any thread. */
    public long lastHardState() {
        return lastHardState;
    }

    public FlushMarker flushMarker() {
        return flushMarker;
    }

    public DirectoryWatch watch() {
        return watch;
    }

    public LogSpace space() {
        return space;
    }

    @Override
    public String fileName(final int file) {
        return FileCycle.fileName(file);
    }

    /** Writes appended records to the page cache and closes the files. Flushing is the flush thread's job. */
    @Override
    public void close() {
        try {
            appender.store();
        } finally {
            CloseHelper.quietCloseAll(appender, closedFiles, watch, writeBuffer, flushMarker, space::abandonDeletion);
        }
    }
}
