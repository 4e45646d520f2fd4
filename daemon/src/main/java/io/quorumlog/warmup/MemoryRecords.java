package io.quorumlog.warmup;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.log.format.DamagedLogException;
import io.quorumlog.log.format.RecordStream;
import io.quorumlog.log.format.StorageException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;
import org.agrona.BitUtil;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** A log whose files are buffers. As in a real file, there is a gap before each record. */
public class MemoryRecords implements RecordStream {
    /** The offset of a file's first record. */
    public static final int FIRST_OFFSET = 64;

    protected static final int GAP = 8;

    /** For a node's own records after a full file's last entry, while the next file is not ready. */
    private static final int SPARE_BYTES = 4096;

    protected static final class File {
        public final int number;
        public final UnsafeBuffer bytes;
        /** The end of the last record. */
        public int end = FIRST_OFFSET - GAP;

        private File(final int number, final UnsafeBuffer bytes) {
            this.number = number;
            this.bytes = bytes;
        }
    }

    protected final int fileBytes;
    protected final List<File> files = new ArrayList<>();
    protected File current;
    protected long lastSeq;

    private final IntFunction<UnsafeBuffer> allocator;

    /** Starts an empty log with file 1. */
    public MemoryRecords(final int fileBytes, final IntFunction<UnsafeBuffer> allocator) {
        this.fileBytes = BitUtil.align(fileBytes, GAP);
        this.allocator = allocator;
        begin(1);
    }

    protected final void begin(final int number) {
        current = new File(number, allocator.apply(fileBytes + SPARE_BYTES));
        files.add(current);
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
        final int offset = nextOffset(current.end);
        if (offset + length > current.bytes.capacity()) {
            throw new StorageException(
                    fileName(current.number) + ": a record of " + length + " bytes does not fit at offset " + offset);
        }
        current.bytes.putBytes(offset, header, headerOffset, headerLength);
        current.bytes.putBytes(offset + headerLength, payload, payloadOffset, payloadLength);
        current.end = offset + length;
        lastSeq++;
        return RecordStream.position(current.number, offset);
    }

    protected static int nextOffset(final int end) {
        return BitUtil.align(end, GAP) + GAP;
    }

    @Override
    public long lastSeq() {
        return lastSeq;
    }

    @Override
    public boolean fits(final int recordLength, final int reserve) {
        final int offset = nextOffset(current.end);
        return recordLength <= fileBytes - offset && nextOffset(offset + recordLength) + (long) reserve <= fileBytes;
    }

    @Override
    public boolean isSpaceReserved() {
        return true;
    }

    @Override
    public boolean isNextFileReady() {
        return true;
    }

    @Override
    public void roll() {
        begin(current.number + 1);
    }

    @Override
    public int currentFile() {
        return current.number;
    }

    @Override
    public void wrap(final long position, final UnsafeBuffer view) {
        final File file = file(position);
        final int offset = (int) position;
        final int length = offset < FIRST_OFFSET || offset > file.end - LogRecord.HEADER_LENGTH
                ? 0
                : LogRecord.lengthAt(file.bytes, offset, file.end - offset);
        if (length == 0) {
            throw new DamagedLogException(fileName(file.number) + " at offset " + offset + ": no record stands there");
        }
        view.wrap(file.bytes, offset, length);
    }

    @Override
    public void wrapHeader(final long position, final UnsafeBuffer view) {
        wrap(position, view);
        view.wrap(view, 0, LogRecord.HEADER_LENGTH);
    }

    @Override
    public long next(final long position, final int recordLength) {
        final File file = file(position);
        final int next = nextOffset((int) position + recordLength);
        final boolean there = next < file.end && LogRecord.lengthAt(file.bytes, next, file.end - next) > 0;
        return there ? RecordStream.position(file.number, next) : NONE;
    }

    @Override
    public void noteFlushed(final long position) {}

    @Override
    public void deleteBefore(final int file) {
        files.removeIf(old -> old.number < file);
    }

    @Override
    public long bytes() {
        long bytes = 0;
        for (int i = 0; i < files.size(); i++) {
            bytes += files.get(i).end;
        }
        return bytes;
    }

    @Override
    public String fileName(final int file) {
        return "file-" + file;
    }

    protected final File file(final long position) {
        return fileOf(RecordStream.file(position));
    }

    protected final File fileOf(final int number) {
        final int i = number - files.get(0).number;
        if (i < 0 || i >= files.size() || files.get(i).number != number) {
            for (int j = 0; j < files.size(); j++) {
                if (files.get(j).number == number) {
                    return files.get(j);
                }
            }
            throw new StorageException("there is no " + fileName(number));
        }
        return files.get(i);
    }
}
