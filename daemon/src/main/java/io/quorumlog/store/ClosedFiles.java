package io.quorumlog.store;

import static io.quorumlog.store.PageSlots.PAGE_BYTES;
import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.DiskReads;
import io.quorumlog.log.format.RecordStream;
import java.nio.file.Path;
import org.agrona.BitUtil;
import org.agrona.CloseHelper;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Reads immutable records: those in closed files, and those in the current file that precede the {@link WriteBuffer}. Each
 * {@code end} is the offset up to which the file is written. Event-loop thread only.
 */
final class ClosedFiles implements AutoCloseable {
    /** The end of a closed file. */
    static final long WHOLE = 1L << 32;

    private static final int MAX_PAGED_BYTES = 192 * 1024;
    private static final int PREFIX = StoreFormat.DOCUMENT_HEADER_LENGTH;

    final DiskReads reads = new DiskReads();
    final ReaderThreads threads = new ReaderThreads(reads);

    private final OpenFiles files;
    private final ReadCache cache;
    private final LargeRecords large;
    /** For bytes that span pages. */
    private final NativeBuffer joined = new NativeBuffer().ensure(MAX_PAGED_BYTES);

    private UnsafeBuffer found = joined.buffer;

    /** The record whose checked header is in {@link #found}, and its offset there. A sequential reader needs each header three times. */
    private long foundRecord = RecordStream.NONE;

    private int foundAt;

    ClosedFiles(final Path directory, final int cacheBytes) {
        files = new OpenFiles(directory);
        cache = new ReadCache(cacheBytes, files, reads, threads);
        large = new LargeRecords(cacheBytes / 4, files, reads, threads);
    }

    /** See {@link RecordStream#wrap}. */
    void wrap(final long position, final long end, final UnsafeBuffer view) {
        final int length = lengthAt(header(position, end));
        if (length <= MAX_PAGED_BYTES) {
            final int at = remember(position, require(position, 0, length, end));
            view.wrap(found, at, length);
        } else {
            view.wrap(large.get(position, length), 0, length);
        }
    }

    /** See {@link RecordStream#wrapHeader}. */
    void wrapHeader(final long position, final long end, final UnsafeBuffer view) {
        final int at = header(position, end);
        view.wrap(found, at, LogRecord.HEADER_LENGTH);
    }

    /** See {@link RecordStream#wrapPart}. */
    void wrapPart(final long position, final int from, final int length, final long end, final UnsafeBuffer view) {
        if (from == 0) {
            header(position, end);
        }
        final int at = require(position, from, length, end);
        view.wrap(found, at, length);
    }

    /** Whether a record's document starts at this position of a closed file. If not, its written part ends there. */
    boolean hasRecord(final long document) {
        final int at = locate(document, PREFIX, WHOLE);
        final int header = at == PageSlots.NONE ? 0 : found.getInt(at, LITTLE_ENDIAN);
        if (header == 0 || header == StoreFormat.END_OF_FILE) {
            return false;
        }
        if (StoreFormat.recordLength(header) == 0) {
            throw noRecord(document + PREFIX);
        }
        return true;
    }

    /** Checks the record's two lengths, and returns where it starts in {@link #found}. */
    private int header(final long position, final long end) {
        return position == foundRecord ? foundAt : remember(position, readHeader(position, end));
    }

    private int remember(final long record, final int at) {
        foundRecord = record;
        foundAt = at;
        return at;
    }

    private int readHeader(final long position, final long end) {
        if (RecordStream.offset(position) < StoreFormat.FIRST_RECORD) {
            throw noRecord(position);
        }
        final int at = require(position, -PREFIX, PREFIX + LogRecord.HEADER_LENGTH, end) + PREFIX;
        final int length = StoreFormat.recordLength(found.getInt(at - PREFIX, LITTLE_ENDIAN));
        if (length == 0 || length != lengthAt(at)) {
            throw noRecord(position);
        }
        return at;
    }

    private int lengthAt(final int header) {
        return found.getInt(header + LogRecord.LENGTH_OFFSET, LITTLE_ENDIAN);
    }

    private int require(final long record, final int from, final int length, final long end) {
        final int at =
                RecordStream.offset(record) + from + length > end ? PageSlots.NONE : locate(record + from, length, end);
        if (at == PageSlots.NONE) {
            throw noRecord(record);
        }
        return at;
    }

    /** Sets {@link #found}, and returns the offset there. */
    private int locate(final long position, final int length, final long end) {
        foundRecord = RecordStream.NONE;
        if (length <= restOfPage(position)) {
            found = cache.memory();
            return cache.locate(position, length, end);
        }
        found = joined.buffer;
        for (int done = 0; done < length; done += restOfPage(position + done)) {
            final int at = cache.locate(position + done, length - done, end);
            if (at == PageSlots.NONE) {
                return at;
            }
            found.putBytes(done, cache.memory(), at, Math.min(length - done, restOfPage(position + done)));
        }
        return 0;
    }

    private static int restOfPage(final long position) {
        return PAGE_BYTES - (int) (position & (PAGE_BYTES - 1));
    }

    static DamagedLogException noRecord(final long position) {
        return new DamagedLogException(FileCycle.fileName(RecordStream.file(position)) + ": the record at offset "
                + RecordStream.offset(position) + " is missing or damaged");
    }

    /** Opens a file that was just written, so that its first reader needs no thread. */
    void open(final int file) {
        files.get(file).open();
    }

    /** Caches the end of a file that is being closed, unless the page cache serves it. Followers and consumers are about to read it. */
    void keepEnd(final int file, final WriteBuffer records) {
        foundRecord = RecordStream.NONE;
        if (files.get(file).readCached(records.stored() - 1, joined.buffer, 1) > 0) {
            return;
        }
        final int end = (int) records.end();
        final int start = (int) Math.max(records.start(), end - WriteBuffer.KEPT_BYTES);
        for (int page = BitUtil.align(start, PAGE_BYTES); page <= end; page += PAGE_BYTES) {
            cache.put(RecordStream.position(file, page), records.buffer(), Math.min(PAGE_BYTES, end - page));
        }
    }

    void collect() {
        large.onIteration();
        threads.collect();
    }

    long fills() {
        return cache.fills() + large.fills();
    }

    long bytesRead() {
        return cache.bytesRead();
    }

    /** An open file's space cannot be freed. Its pages may stay, because file numbers are not reused. */
    void closeBefore(final int file) {
        files.closeBefore(file);
    }

    @Override
    public void close() {
        closeBefore(Integer.MAX_VALUE);
        if (threads.stop()) {
            CloseHelper.quietCloseAll(cache, large, joined);
        }
    }
}
