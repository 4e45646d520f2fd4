package io.quorumlog.codec.peer;

import static java.nio.ByteOrder.LITTLE_ENDIAN;

import io.quorumlog.codec.record.LogRecord;
import org.agrona.DirectBuffer;
import org.agrona.MutableDirectBuffer;
import org.jspecify.annotations.NullMarked;

/**
 * Consecutive entries of an atomic batch that is larger than a frame. It has the layout of {@link AppendEntries}, and its
 * {@code prevIndex} is the entry before the whole batch.
 *
 * <p>A part without entries says that its sender is busy with a long request, and must not be taken for dead.
 */
@NullMarked
public final class BatchPart extends PeerMessage {
    private int lastEntry;

    public BatchPart() {
        super(MessageKind.BATCH_PART, AppendEntries.LENGTH);
    }

    /** Encodes a part without entries. */
    public void wrapAndEncode(
            final MutableDirectBuffer destination, final int offset, final int from, final long term) {
        encode(destination, offset, from, term);
    }

    public boolean isEmpty() {
        return frameLength() == AppendEntries.LENGTH;
    }

    public long prevIndex() {
        return longAt(AppendEntries.PREV_INDEX_OFFSET);
    }

    public long firstIndex() {
        return longAt(AppendEntries.LENGTH + LogRecord.INDEX_OFFSET);
    }

    public long lastIndex() {
        return buffer().getLong(lastEntry + LogRecord.INDEX_OFFSET, LITTLE_ENDIAN);
    }

    public boolean endsBatch() {
        return !LogRecord.hasMore(buffer(), lastEntry);
    }

    /** Checks only the lengths. The rest is checked when the batch is whole. */
    @Override
    String invalid(final DirectBuffer source, final int frameOffset, final int frameLength) {
        final int end = frameOffset + frameLength;
        for (int at = frameOffset + AppendEntries.LENGTH; at < end; ) {
            final int length = LogRecord.lengthAt(source, at, end - at);
            if (length == 0) {
                return "an entry in a part of a batch has an impossible length";
            }
            lastEntry = at;
            at += length;
        }
        return super.invalid(source, frameOffset, frameLength);
    }

    @Override
    public String toString() {
        return "BatchPart term=" + term() + " prev=" + prevIndex() + " bytes=" + (frameLength() - AppendEntries.LENGTH);
    }
}
