package io.quorumlog.store;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.store.os.MappedPages;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.agrona.CloseHelper;
import org.jspecify.annotations.NullUnmarked;

/**
 * Writes batches of documents with system calls. Chronicle only creates and rolls the files, so this class does the
 * little bookkeeping that its appender would do.
 */
@NullUnmarked
final class DirectWritePath implements WritePath {
    private final WriteBuffer source;
    private final ByteBuffer bytes;
    private final ByteBuffer storeHeader = StoreFormat.storeHeader();
    private final ZeroedSpace zeroed;
    private FileChannel channel;

    DirectWritePath(final WriteBuffer source, final ZeroingPolicy zeroing) {
        this.source = source;
        bytes = source.newView().order(LITTLE_ENDIAN);
        zeroed = new ZeroedSpace(zeroing);
    }

    @Override
    public void begin(final Path file, final MappedPages pages) throws IOException {
        CloseHelper.quietClose(channel);
        channel = FileChannel.open(file, StandardOpenOption.WRITE);
        zeroed.begin(file);
        pages.release(0, StoreLayout.BLOCK_BYTES); // Chronicle has read the file to find its end.
    }

    @Override
    public void write(final int from, final int to) throws IOException {
        zeroed.fillLastPage(channel, from, to);
        // The first length comes last, so that a tailer never sees an incomplete record.
        writeRange(from + StoreFormat.DOCUMENT_HEADER_LENGTH, to);
        writeRange(from, from + StoreFormat.DOCUMENT_HEADER_LENGTH);
        if (from == StoreFormat.FIRST_DOCUMENT) {
            write(storeHeader.clear()); // indexes the first record
        }
    }

    /** Chronicle searches for the end of the file from the write position in the store header. */
    @Override
    public void beforeRoll(final int end) throws IOException {
        // Brings the page of the end mark into memory, with an error code if that fails.
        bytes.clear().putLong(end, 0);
        writeRange(end, end + StoreFormat.END_MARK_LENGTH);
        bytes.clear().putLong(StoreFormat.WRITE_POSITION, source.lastDocument());
        writeRange(StoreFormat.WRITE_POSITION, StoreFormat.WRITE_POSITION + Long.BYTES);
    }

    private void writeRange(final int from, final int to) throws IOException {
        write(bytes.limit(to).position(from));
    }

    private void write(final ByteBuffer atFileOffsets) throws IOException {
        while (atFileOffsets.hasRemaining()) {
            channel.write(atFileOffsets, atFileOffsets.position());
        }
    }

    @Override
    public void prepare(final long batchBytes, final long end, final long reservedEnd, final boolean isFlushAwaited) {
        if (isFlushAwaited) {
            zeroed.extend(batchBytes, end, reservedEnd);
        }
    }

    @Override
    public long preparedEnd() {
        return zeroed.end();
    }

    @Override
    public void close() {
        CloseHelper.quietCloseAll(zeroed, channel);
    }
}
