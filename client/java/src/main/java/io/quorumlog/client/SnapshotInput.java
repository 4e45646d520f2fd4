package io.quorumlog.client;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.zip.CRC32C;
import org.jspecify.annotations.NullMarked;
import org.jspecify.annotations.Nullable;

/** Downloads a snapshot while it is being read. It checks the size and the checksum before it reports the end. */
@NullMarked
final class SnapshotInput extends InputStream {
    private final SnapshotStore store;
    private final SnapshotStore.Snapshot snapshot;
    private final Deque<StreamMessage> downloaded = new ArrayDeque<>();
    private final CRC32C crc = new CRC32C();
    private ByteBuffer chunk = ByteBuffer.allocate(0);
    private long chunks;
    private long bytes;
    private @Nullable QuorumLogException downloadFailure;

    SnapshotInput(final SnapshotStore store, final SnapshotStore.Snapshot snapshot) {
        this.store = store;
        this.snapshot = snapshot;
    }

    /** Throws if a request has failed. The application's {@code restore} may have wrapped that exception, or caught it. */
    void checkDownload() {
        if (downloadFailure != null) {
            throw downloadFailure;
        }
    }

    @Override
    public int read() throws IOException {
        return hasMore() ? Byte.toUnsignedInt(chunk.get()) : -1;
    }

    @Override
    public int read(final byte[] target, final int offset, final int length) throws IOException {
        if (length == 0) {
            return 0;
        }
        if (!hasMore()) {
            return -1;
        }
        final int count = Math.min(length, chunk.remaining());
        chunk.get(target, offset, count);
        return count;
    }

    /** It is exact, because a {@code restore} may loop while bytes are available. */
    @Override
    public int available() {
        return (int) Math.max(0, Math.min(Integer.MAX_VALUE, snapshot.bytes() - bytes + chunk.remaining()));
    }

    private boolean hasMore() throws IOException {
        while (!chunk.hasRemaining() && chunks < snapshot.chunks()) {
            nextChunk();
        }
        if (chunks == snapshot.chunks() && (bytes != snapshot.bytes() || crc.getValue() != snapshot.crc())) {
            throw new IOException("the snapshot's size or checksum is wrong");
        }
        return chunk.hasRemaining();
    }

    private void nextChunk() throws IOException {
        if (downloaded.isEmpty()) {
            try {
                downloaded.addAll(store.chunksFrom(snapshot, chunks + 1));
            } catch (QuorumLogException e) {
                downloadFailure = e;
                throw e;
            }
        }
        final StreamMessage next = downloaded.poll();
        if (next == null || next.id().sequence() != chunks + 1) {
            throw new IOException("the snapshot's chunk " + (chunks + 1) + " is missing");
        }
        final byte[] data = next.bytes("data");
        crc.update(data);
        bytes += data.length;
        chunks++;
        chunk = ByteBuffer.wrap(data);
    }
}
