package io.quorumlog.stream;

import io.quorumlog.codec.record.TableEntry;
import io.quorumlog.stream.index.StreamRow;
import io.quorumlog.table.RowMap;
import org.agrona.DirectBuffer;

/** Tells which streams have changed, on any member. It knows a stream by the hash of its name, so it does not allocate. */
public abstract class StreamChanges implements RowMap.Listener {
    private final StreamRow stream = new StreamRow();

    protected abstract void onStream(long hash);

    /** Any stream may have changed. */
    @Override
    public abstract void onAllRows();

    /** The name must be valid. */
    public final long hash(final DirectBuffer name) {
        stream.setName(name, 0, name.capacity());
        return hashInKey(stream.buffer, 0);
    }

    @Override
    public final void onRow(final byte operation, final DirectBuffer key, final int offset) {
        if (key.getByte(offset) != StreamRow.TYPE) {
            return;
        }
        if (operation == TableEntry.CLEAR) {
            onAllRows();
        } else {
            onStream(hashInKey(key, offset));
        }
    }

    private static long hashInKey(final DirectBuffer key, final int offset) {
        return (long) key.getInt(offset + 1) << Short.SIZE | key.getChar(offset + 1 + Integer.BYTES);
    }
}
