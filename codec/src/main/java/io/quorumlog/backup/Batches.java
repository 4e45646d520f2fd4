package io.quorumlog.backup;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.LogRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/** Cuts the bytes of consecutive records into atomic batches, and checks each record's length, checksum and index. */
public final class Batches {
    private static final int MAX_BYTES = 3 * LogRecord.MAX_PAYLOAD_BYTES;

    private final CRC32C crc = new CRC32C();
    private ByteBuffer buffer = ByteBuffer.allocate(1 << 20).order(LITTLE_ENDIAN);
    // The current batch, the checked records after it, and the rest.
    private int start;
    private int end;
    private int checked;
    private int filled;
    private int last;
    private long nextIndex;

    /** With 0, it takes any first record. */
    public Batches(final long firstIndex) {
        nextIndex = firstIndex;
    }

    /** Invalidates the current batch. */
    public void add(final byte[] bytes, final int length) throws IOException {
        final byte[] old = array();
        filled -= end;
        checked -= end;
        if (filled + length > MAX_BYTES) {
            throw damaged();
        }
        if (filled + length > old.length) {
            buffer = ByteBuffer.allocate((filled + length) / 4 * 5).order(LITTLE_ENDIAN);
        }
        System.arraycopy(old, end, array(), 0, filled);
        System.arraycopy(bytes, 0, array(), filled, length);
        filled += length;
        end = 0;
    }

    /** Moves to the next batch. Returns false if that needs more bytes. */
    public boolean next() throws IOException {
        while (filled - checked >= LogRecord.HEADER_LENGTH) {
            final int length = buffer.getInt(checked + LogRecord.LENGTH_OFFSET);
            if (length < LogRecord.HEADER_LENGTH || length > MAX_BYTES) {
                throw damaged();
            }
            if (length > filled - checked) {
                break;
            }
            last = checked;
            crc.reset();
            crc.update(array(), last + LogRecord.LENGTH_OFFSET, length - LogRecord.LENGTH_OFFSET);
            if ((int) crc.getValue() != lastChecksum() || (nextIndex != 0 && lastIndex() != nextIndex)) {
                throw damaged();
            }
            nextIndex = lastIndex() + 1;
            checked += length;
            if ((buffer.getShort(last + LogRecord.FLAGS_OFFSET) & LogRecord.MORE) == 0) {
                start = end;
                end = checked;
                return true;
            }
        }
        return false;
    }

    private IOException damaged() {
        return new IOException("entry " + nextIndex + " is damaged");
    }

    /** The first record that is not whole yet. */
    public long nextIndex() {
        return nextIndex;
    }

    /** How many bytes of that record it has. */
    public int nextOffset() {
        return filled - checked;
    }

    @SuppressWarnings("ByteBufferBackingArray") // It is allocated here.
    public byte[] array() {
        return buffer.array();
    }

    public int offset() {
        return start;
    }

    public int length() {
        return end - start;
    }

    public long firstIndex() {
        return buffer.getLong(start + LogRecord.INDEX_OFFSET);
    }

    public long lastIndex() {
        return buffer.getLong(last + LogRecord.INDEX_OFFSET);
    }

    public long timestampMs() {
        return buffer.getLong(last + LogRecord.TIMESTAMP_OFFSET);
    }

    public int lastChecksum() {
        return buffer.getInt(last + LogRecord.CRC_OFFSET);
    }
}
