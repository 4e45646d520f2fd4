package io.quorumlog.stream.index;

import io.quorumlog.codec.record.LogRecord;
import io.quorumlog.codec.record.TableEntry;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.TreeMap;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * The index nodes that a transaction's deletions have changed, and that have no log index yet. They change in place, so each
 * is written once, however many of its messages are deleted. Pointers to them must never reach the log or a snapshot.
 */
public final class DirtyNodes {
    /** Above all log indexes. */
    private static final long FIRST_INDEX = 1L << 55;

    private static final byte[] WRITTEN = {};

    private final List<byte[]> nodes = new ArrayList<>();
    private final UnsafeBuffer scratch = new UnsafeBuffer(new byte[TableEntry.MAX_ROW_BYTES]);
    private final Varints input = new Varints();
    /** The heights of the streams that have such nodes, by stream number. */
    final TreeMap<Long, Integer> streams = new TreeMap<>();

    private long bytes;

    static boolean isDirty(final long index) {
        return index >= FIRST_INDEX;
    }

    /** Stores a new version of the node with this index, and returns its own index. */
    long put(final long replaced, final Pointers node) {
        final long index = isDirty(replaced) ? replaced : FIRST_INDEX + nodes.size();
        if (index != replaced) {
            nodes.add(WRITTEN);
        }
        set(index, Arrays.copyOf(scratch.byteArray(), node.encode(scratch, 0)));
        return index;
    }

    void remove(final long index) {
        set(index, WRITTEN);
    }

    private void set(final long index, final byte[] node) {
        bytes += entryBytes(node) - entryBytes(nodes.set((int) (index - FIRST_INDEX), node));
    }

    private static int entryBytes(final byte[] node) {
        return node.length == 0 ? 0 : LogRecord.HEADER_LENGTH + Long.BYTES + node.length;
    }

    Pointers get(final long index, final Pointers into) {
        final byte[] node = nodes.get((int) (index - FIRST_INDEX));
        scratch.putBytes(0, node);
        return into.clear().addEncoded(input.wrap(scratch, 0, node.length));
    }

    public long bytes() {
        return bytes;
    }

    public void clear() {
        nodes.clear();
        streams.clear();
        bytes = 0;
    }
}
