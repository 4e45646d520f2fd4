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
    private final UnsafeBuffer header = new UnsafeBuffer(new byte[AppendEntries.LENGTH]);
    private boolean isComplete;
    private long term;
    private long prevIndex;
    private long nextIndex = NONE;
    private int length;

    BatchAssembler(final NativeMemory memory, final PeerLimits limits) {
        this.memory = memory;
        reader = new FrameReader(limits);
    }

    /** Returns the message if this part completes it. It is valid until {@link #releaseIfComplete}. */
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
        isComplete = true;
        return asAppendEntries(part, whole, length);
    }

    /** A deposed leader may send nothing but parts, and learns of the later term only from Raft's refusal of this message. */
    PeerMessage withoutEntries(final BatchPart part) {
        return asAppendEntries(part, header, AppendEntries.LENGTH);
    }

    private PeerMessage asAppendEntries(final BatchPart part, final UnsafeBuffer whole, final int wholeLength) {
        whole.putBytes(0, part.buffer(), part.offset(), AppendEntries.LENGTH);
        whole.putByte(PeerMessage.KIND_OFFSET, MessageKind.APPEND_ENTRIES);
        new AppendEntries().wrapForEntries(whole, 0).entryBytes(wholeLength - AppendEntries.LENGTH);
        return reader.message(whole, 0, wholeLength);
    }

    void releaseIfComplete() {
        if (isComplete) {
            release();
        }
    }

    /** Drops a batch whose sender no longer leads. */
    void onTerm(final long currentTerm) {
        if (nextIndex != NONE && currentTerm > term) {
            release();
        }
    }

    private void release() {
        isComplete = false;
        nextIndex = NONE;
        memory.resizeTemporary(0);
    }
}
