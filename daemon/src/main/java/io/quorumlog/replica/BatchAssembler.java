package io.quorumlog.replica;

import io.quorumlog.codec.ProtocolException;
import io.quorumlog.codec.peer.AppendEntries;
import io.quorumlog.codec.peer.BatchPart;
import io.quorumlog.codec.peer.FrameReader;
import io.quorumlog.codec.peer.MessageKind;
import io.quorumlog.codec.peer.PeerLimits;
import io.quorumlog.codec.peer.PeerMessage;
import io.quorumlog.table.NativeMemory;
import org.agrona.concurrent.UnsafeBuffer;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/**
 * Joins {@link BatchPart}s into one {@link AppendEntries}. If a part is missing, Raft gets nothing, as if the whole message
 * were lost. Term and index identify an entry, so parts of different attempts may be mixed.
 */
@NullMarked
final class BatchAssembler {
    private static final long NONE = 0;

    private final NativeMemory memory;
    private final FrameReader reader;
    private long term;
    private long prevIndex;
    private long nextIndex = NONE;
    private int length;

    BatchAssembler(final NativeMemory memory, final PeerLimits limits) {
        this.memory = memory;
        reader = new FrameReader(limits);
    }

    /** Returns the message if this part completes it. It is valid until {@link #release}. */
    @Nullable
    PeerMessage add(final BatchPart part) {
        if (part.firstIndex() == part.prevIndex() + 1) {
            term = part.term();
            prevIndex = part.prevIndex();
            length = AppendEntries.LENGTH;
        } else if (nextIndex == NONE
                || part.term() != term
                || part.prevIndex() != prevIndex
                || part.firstIndex() != nextIndex) {
            return null;
        }
        final int bytes = part.frameLength() - AppendEntries.LENGTH;
        if (length + bytes > AppendEntries.LENGTH + PeerLimits.MAX_LARGE_BATCH_BYTES) {
            throw new ProtocolException(
                    "the batch after entry " + prevIndex + " exceeds " + PeerLimits.MAX_LARGE_BATCH_BYTES + " bytes");
        }
        final UnsafeBuffer whole = memory.resizeTemporary(length + bytes);
        whole.putBytes(length, part.buffer(), part.offset() + AppendEntries.LENGTH, bytes);
        length += bytes;
        nextIndex = part.lastIndex() + 1;
        if (!part.endsBatch()) {
            return null;
        }
        whole.putBytes(0, part.buffer(), part.offset(), AppendEntries.LENGTH);
        whole.putByte(PeerMessage.KIND_OFFSET, MessageKind.APPEND_ENTRIES);
        new AppendEntries().wrapForEntries(whole, 0).entryBytes(length - AppendEntries.LENGTH);
        return reader.message(whole, 0, length);
    }

    /** Drops a batch whose sender no longer leads. */
    void onTerm(final long currentTerm) {
        if (nextIndex != NONE && currentTerm > term) {
            release();
        }
    }

    void release() {
        nextIndex = NONE;
        memory.resizeTemporary(0);
    }
}
