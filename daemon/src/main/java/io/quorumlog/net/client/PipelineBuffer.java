package io.quorumlog.net.client;

import io.quorumlog.net.io.BufferPool;
import io.quorumlog.net.io.Chunk;
import io.quorumlog.net.io.Connection;
import io.quorumlog.net.io.NetLimits;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import org.jspecify.annotations.NullMarked;

/**
 * The requests of a client whose replies are stuck, read ahead of their turn. Libraries write a whole pipeline before they read,
 * so both sides would otherwise wait for each other.
 */
@NullMarked
final class PipelineBuffer {
    private static final int CHUNK_BYTES = 64 * 1024;

    private record Piece(Chunk chunk, BufferPool pool) {}

    private final ArrayDeque<Piece> pieces = new ArrayDeque<>();
    private final BufferPool own;
    private final BufferPool outputs;
    private boolean hasEnded;

    PipelineBuffer(final BufferPool own, final BufferPool outputs) {
        this.own = own;
        this.outputs = outputs;
    }

    /** Whether {@link #read} has nothing to return, not even the end of the input. */
    boolean isEmpty() {
        return pieces.isEmpty() && !hasEnded;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    long bytes() {
        return (long) pieces.size() * CHUNK_BYTES;
    }

    /** Reads up to about {@code budget} bytes. Returns false if there is no room for any. */
    boolean fill(final Connection connection, final int budget) throws IOException {
        for (int done = 0; done < budget; ) {
            if ((pieces.isEmpty() || pieces.getLast().chunk().room() == 0) && !grow()) {
                return done > 0;
            }
            final Chunk chunk = pieces.getLast().chunk();
            final int count = connection.read(chunk.space());
            if (count <= 0) {
                hasEnded = count < 0;
                break;
            }
            chunk.tail += count;
            done += count;
        }
        return true;
    }

    /** A small node has no memory of its own for this, so it borrows most of that for replies. */
    private boolean grow() {
        final boolean borrows = !own.hasRoomFor(CHUNK_BYTES);
        if (bytes() >= NetLimits.PIPELINE_BYTES
                || (borrows && outputs.takenBytes() >= outputs.maxTakenBytes() / 4 * 3)) {
            return false;
        }
        final BufferPool pool = borrows ? outputs : own;
        pieces.add(new Piece(pool.take(CHUNK_BYTES), pool));
        return true;
    }

    /** Like a socket's. */
    int read(final ByteBuffer target) {
        final int start = target.position();
        while (target.hasRemaining() && !pieces.isEmpty()) {
            final Chunk chunk = pieces.getFirst().chunk();
            final int count = Math.min(chunk.length(), target.remaining());
            chunk.buffer.getBytes(chunk.head, target, count);
            chunk.head += count;
            if (chunk.length() == 0) {
                pieces.removeFirst().pool().release(chunk);
            }
        }
        return target.position() == start && pieces.isEmpty() && hasEnded ? -1 : target.position() - start;
    }

    void releaseUnused() {
        if (!pieces.isEmpty() && pieces.getLast().chunk().length() == 0) {
            final Piece last = pieces.removeLast();
            last.pool().release(last.chunk());
        }
    }

    void release() {
        pieces.forEach(piece -> piece.pool().release(piece.chunk()));
        pieces.clear();
    }
}
