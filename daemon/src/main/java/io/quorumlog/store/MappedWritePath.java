package io.quorumlog.store;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.store.os.FileSpace;
import io.quorumlog.store.os.FreezeGate;
import io.quorumlog.store.os.MappedPages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import net.openhft.chronicle.bytes.BytesStore;
import net.openhft.chronicle.bytes.PointerBytesStore;
import net.openhft.chronicle.queue.ExcerptAppender;
import org.agrona.CloseHelper;
import org.agrona.UnsafeApi;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullUnmarked;

/**
 * Appends records through Chronicle's {@link ExcerptAppender}, and verifies that each one landed at the offset that the
 * event loop computed.
 *
 * <p>A store to a mapping has no error code; it raises SIGBUS. Pages are therefore made writable with a system call
 * first, which does report errors. If a store faults all the same, the JVM skips it and throws an {@link InternalError}
 * some time later, possibly after the acknowledgement. The verification therefore compares every byte.
 */
@NullUnmarked
final class MappedWritePath implements WritePath {
    /** The pages that hold only the store header and the index, which Chronicle updates as it appends. */
    private static final int HEAD_BYTES = StoreFormat.FIRST_DOCUMENT / FileSpace.PAGE_BYTES * FileSpace.PAGE_BYTES;

    /**
     * Full pages leave the process's resident memory once they add up to this size. Doing that before a flush takes one
     * TLB shootdown, where the flush would take one per page.
     */
    private static final int RELEASE_BYTES = 16 * 1024;

    /** Larger batches are written in portions of about this size, because mapped pages count as resident memory. */
    private static final int MAPPED_BYTES = StoreLayout.MIB;

    /** A page fault also maps neighboring pages, so each release goes back this far over earlier ones. */
    private static final int FAULT_AROUND_BYTES = 2 * StoreLayout.MIB;

    private final MappedPages table;
    private final UnsafeBuffer buffer;
    private final ExcerptAppender appender;
    private final PagePreparer preparer;
    private final PointerBytesStore record = BytesStore.nativePointer();
    private final UnsafeBuffer mapping = new UnsafeBuffer(0, 0);
    private Path file;
    private MappedPages pages;
    private FreezeGate gate;
    private long releasedEnd;

    /** Offset of the last document, whose length Chronicle reads to find the end; 0 if it will read all of them. */
    private int lastDocument;

    /** @param table the mapping in which Chronicle takes its write lock */
    MappedWritePath(
            final UnsafeBuffer buffer,
            final ExcerptAppender appender,
            final MappedPages table,
            final ZeroingPolicy zeroing) {
        this.table = table;
        this.buffer = buffer;
        this.appender = appender;
        preparer = new PagePreparer(zeroing);
        record.singleThreadedCheckDisabled(true);
    }

    @Override
    public void begin(final Path newFile, final MappedPages newPages) throws IOException {
        CloseHelper.close(gate);
        gate = new FreezeGate(newFile);
        file = newFile;
        pages = newPages;
        mapping.wrap(pages.address(), StoreLayout.BLOCK_BYTES);
        releasedEnd = StoreFormat.FIRST_DOCUMENT;
        lastDocument = 0;
        preparer.begin(file, pages, gate);
    }

    @Override
    public void write(final int from, final int to) throws IOException {
        for (int start = from; start < to; ) {
            final int end = to - start <= MAPPED_BYTES ? to : nextDocumentFrom(start, start + MAPPED_BYTES);
            writePortion(start, end);
            start = end;
        }
    }

    /** Follows the documents from {@code first} to the first boundary at or after {@code offset}. */
    private int nextDocumentFrom(final int first, final int offset) {
        long document = first;
        while (document < offset) {
            final int length = buffer.getInt((int) document, LITTLE_ENDIAN);
            document = StoreFormat.align(document + StoreFormat.DOCUMENT_HEADER_LENGTH + length);
        }
        return (int) document;
    }

    private void writePortion(final int from, final int to) throws IOException {
        makeWritable(from, to);
        final long firstRead = lastDocument;
        for (int document = from; document < to; ) {
            final int length = buffer.getInt(document, LITTLE_ENDIAN);
            final int offset = document + StoreFormat.DOCUMENT_HEADER_LENGTH;
            record.set(buffer.addressOffset() + offset, length);
            appender.writeBytes(record);
            lastDocument = document;
            document = (int) StoreFormat.align((long) offset + length);
        }
        if (!isStored(from, to)) {
            throw new IOException("the file does not hold what was appended");
        }
        if (to - releasedEnd >= RELEASE_BYTES) {
            pages.release(Math.max(HEAD_BYTES, Math.min(releasedEnd, firstRead) - FAULT_AROUND_BYTES), to);
            releasedEnd = to;
        }
    }

    private boolean isStored(final int from, final int to) {
        final long stored = mapping.addressOffset();
        final long expected = buffer.addressOffset();
        // This read checks the bounds for the whole loop.
        long difference = mapping.getInt(to - Integer.BYTES) ^ buffer.getInt(to - Integer.BYTES);
        for (int offset = from; offset <= to - Long.BYTES; offset += Long.BYTES) {
            difference |= UnsafeApi.getLong(stored + offset) ^ UnsafeApi.getLong(expected + offset);
        }
        return difference == 0;
    }

    @Override
    public void beforeRoll(final int end) throws IOException {
        makeWritable(end, end);
    }

    /** Covers all that Chronicle touches, including a few bytes after the records. */
    private void makeWritable(final int from, final int to) throws IOException {
        final int touchedEnd = to + StoreFormat.END_MARK_LENGTH;
        final int readEnd = lastDocument == 0 ? from : lastDocument + StoreFormat.DOCUMENT_HEADER_LENGTH;
        final boolean isOnFirstPage = lastDocument / FileSpace.PAGE_BYTES == from / FileSpace.PAGE_BYTES;
        gate.pass();
        if (table.makeWritable(0, FileSpace.PAGE_BYTES)
                && pages.makeWritable(0, HEAD_BYTES)
                && pages.makeWritable(from, touchedEnd)
                && (isOnFirstPage || pages.makeReadable(lastDocument, readEnd))) {
            return;
        }
        // A page fault does not say why it failed, but a system call that rewrites a zero after the records does.
        try (FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE)) {
            if (channel.size() < touchedEnd) {
                throw new IOException("another process has truncated it");
            }
            channel.write(ByteBuffer.allocate(1), from);
        }
        throw new IOException(FileAppender.FAULT);
    }

    @Override
    public void prepare(final long batchBytes, final long end, final long reservedEnd, final boolean isFlushAwaited) {
        preparer.extend(batchBytes, end, reservedEnd, isFlushAwaited);
    }

    @Override
    public long preparedEnd() {
        return preparer.end();
    }

    @Override
    public void close() {
        CloseHelper.closeAll(preparer, gate);
    }
}
